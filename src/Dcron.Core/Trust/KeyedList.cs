using System.Collections;
using System.Runtime.CompilerServices;

namespace Dcron.Core.Trust;

public interface IKeyed
{
    string Key { get; }
}

/// <summary>An immutable list with unique keys. Finding or changing an item does not visit the others, and neither does
/// comparing the list with a recent version of itself.</summary>
[CollectionBuilder(typeof(KeyedList), nameof(KeyedList.Create))]
public sealed class KeyedList<T> : IReadOnlyCollection<T>
    where T : class, IKeyed
{
    private const int MinRememberedEdits = 100;

    private readonly ImmutableDictionary<string, long> positions;
    private readonly ImmutableSortedDictionary<long, T> items;
    private readonly Edit lastEdit;

    internal KeyedList()
        : this([], ImmutableSortedDictionary<long, T>.Empty, new("", 0, null)) { }

    private KeyedList(
        ImmutableDictionary<string, long> positions,
        ImmutableSortedDictionary<long, T> items,
        Edit lastEdit
    )
    {
        this.positions = positions;
        this.items = items;
        this.lastEdit = lastEdit;
    }

    public int Count => items.Count;

    public T? Find(string key) => positions.TryGetValue(key, out var position) ? items[position] : null;

    /// <summary>Replaces the item with the same key in place, or appends it.</summary>
    public KeyedList<T> SetItem(T item)
    {
        var position = positions.GetValueOrDefault(item.Key, lastEdit.Number);
        return new(positions.SetItem(item.Key, position), items.SetItem(position, item), RecordEdit(item.Key));
    }

    public KeyedList<T> Remove(string key) =>
        positions.TryGetValue(key, out var position)
            ? new(positions.Remove(key), items.Remove(position), RecordEdit(key))
            : this;

    public KeyedList<T> Apply(IEnumerable<T> changed, IEnumerable<string> dropped) =>
        changed.Aggregate(dropped.Aggregate(this, (list, key) => list.Remove(key)), (list, item) => list.SetItem(item));

    /// <summary>The items with these keys, in the list's order.</summary>
    public IEnumerable<T> FindAll(IEnumerable<string> keys) =>
        keys.Where(positions.ContainsKey)
            .Select(key => positions[key])
            .Distinct()
            .Order()
            .Select(position => items[position]);

    public (ImmutableArray<T> Changed, ImmutableArray<string> Dropped) GetChangesSince(KeyedList<T> before)
    {
        HashSet<string> keys = [];
        var edit = lastEdit;
        for (; edit is not null && edit != before.lastEdit; edit = edit.Previous)
            keys.Add(edit.Key);
        if (edit is null)
            keys = [.. before.Concat(this).Select(item => item.Key)];
        return (
            [.. FindAll(keys).Where(item => !item.Equals(before.Find(item.Key)))],
            [.. keys.Where(key => before.positions.ContainsKey(key) && !positions.ContainsKey(key))]
        );
    }

    public IEnumerator<T> GetEnumerator() => items.Values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // Forgetting the edits costs one full comparison, so the interval grows with the list.
    private Edit RecordEdit(string key) =>
        new(key, lastEdit.Number + 1, lastEdit.Depth < MinRememberedEdits + (2 * Count) ? lastEdit : null);

    private sealed class Edit(string key, long number, Edit? previous)
    {
        public string Key { get; } = key;

        public long Number { get; } = number;

        public Edit? Previous { get; } = previous;

        public int Depth { get; } = previous?.Depth + 1 ?? 0;
    }
}

public static class KeyedList
{
    public static KeyedList<T> Create<T>(ReadOnlySpan<T> items)
        where T : class, IKeyed => new KeyedList<T>().Apply(items.ToArray(), []);
}
