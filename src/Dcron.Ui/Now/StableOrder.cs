namespace Dcron.Ui.Now;

/// <summary>Keeps the rows of a live list in the order in which the viewer first saw them.</summary>
internal sealed class StableOrder<T>(Func<T, object> getKey)
{
    public List<(T Item, bool IsGone)> Rows { get; private set; } = [];

    /// <summary>The new items that wait for the hold to end.</summary>
    public List<T> Deferred { get; private set; } = [];

    /// <param name="isHeld">Updates the rows in place, but neither adds nor removes one.</param>
    public void Update(IReadOnlyList<T> items, bool isHeld)
    {
        var current = items.ToLookup(getKey);
        var added = items.ExceptBy(Rows.Select(row => getKey(row.Item)), getKey).Select(item => (item, false)).ToList();
        var kept = Rows.Select(row =>
            (Item: current[getKey(row.Item)].FirstOrDefault(row.Item), IsGone: !current.Contains(getKey(row.Item)))
        );
        Rows = isHeld ? [.. kept] : [.. kept.Where(row => !row.IsGone), .. added];
        Deferred = isHeld ? added.ConvertAll(row => row.item) : [];
    }
}
