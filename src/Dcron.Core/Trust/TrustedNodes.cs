using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Dcron.Core.Trust;

/// <summary>A cluster's keys, oldest first, indexed by key, name and role.</summary>
[CollectionBuilder(typeof(TrustedNodes), nameof(Create))]
[JsonConverter(typeof(ArrayConverter))]
public sealed class TrustedNodes : IReadOnlyCollection<TrustedNode>
{
    private static readonly TrustedNodes Empty = new([], [], []);

    private readonly ImmutableDictionary<string, ImmutableArray<string>> keysByName;

    private TrustedNodes(
        KeyedList<TrustedNode> byKey,
        ImmutableDictionary<string, ImmutableArray<string>> keysByName,
        KeyedList<TrustedNode> schedulerAndApiNodes
    )
    {
        ByKey = byKey;
        this.keysByName = keysByName;
        SchedulerAndApiNodes = schedulerAndApiNodes;
    }

    public KeyedList<TrustedNode> ByKey { get; }

    public KeyedList<TrustedNode> SchedulerAndApiNodes { get; }

    public int Count => ByKey.Count;

    public static TrustedNodes Create(ReadOnlySpan<TrustedNode> nodes) => Empty.Apply(nodes.ToArray(), []);

    public IEnumerable<TrustedNode> FindAllByName(string name) => ByKey.FindAll(keysByName.GetValueOrDefault(name, []));

    /// <inheritdoc cref="KeyedList{T}.SetItem"/>
    public TrustedNodes SetItem(TrustedNode node)
    {
        var names = RemoveFromNames(node.Key);
        return new(
            ByKey.SetItem(node),
            names.SetItem(node.Name, names.GetValueOrDefault(node.Name, []).Add(node.Key)),
            node.IsOnlyExecutor() ? SchedulerAndApiNodes.Remove(node.Key) : SchedulerAndApiNodes.SetItem(node)
        );
    }

    public TrustedNodes Remove(string key) =>
        new(ByKey.Remove(key), RemoveFromNames(key), SchedulerAndApiNodes.Remove(key));

    public TrustedNodes Apply(IEnumerable<TrustedNode> changed, IEnumerable<string> dropped) =>
        changed.Aggregate(dropped.Aggregate(this, (nodes, key) => nodes.Remove(key)), (nodes, node) =>
            nodes.SetItem(node)
        );

    public IEnumerator<TrustedNode> GetEnumerator() => ByKey.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private ImmutableDictionary<string, ImmutableArray<string>> RemoveFromNames(string key)
    {
        if (ByKey.Find(key)?.Name is not { } name)
            return keysByName;
        var others = keysByName[name].Remove(key);
        return others.IsEmpty ? keysByName.Remove(name) : keysByName.SetItem(name, others);
    }

    private sealed class ArrayConverter : JsonConverter<TrustedNodes>
    {
        public override TrustedNodes Read(
            ref Utf8JsonReader reader,
            Type typeToConvert,
            JsonSerializerOptions options
        ) =>
            [
                .. JsonSerializer
                    .Deserialize<TrustedNode?[]>(ref reader, options)!
                    .Select(node => node ?? throw new JsonException("A node is null.")),
            ];

        public override void Write(Utf8JsonWriter writer, TrustedNodes value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, value.AsEnumerable(), options);
    }
}
