namespace Dcron.Ui.Now;

/// <summary>Keeps the rows of a live list in the order in which the viewer first saw them.</summary>
internal sealed class StableOrder<TKey>
    where TKey : notnull
{
    private Dictionary<TKey, int> positions = [];

    public void Update(IEnumerable<TKey> keys) =>
        positions = Arrange(keys, key => key).Index().ToDictionary(row => row.Item, row => row.Index);

    public IEnumerable<T> Arrange<T>(IEnumerable<T> rows, Func<T, TKey> getKey) =>
        rows.OrderBy(row => positions.GetValueOrDefault(getKey(row), int.MaxValue));
}
