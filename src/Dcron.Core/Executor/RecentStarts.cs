namespace Dcron.Core.Executor;

/// <summary>The running attempts that started less than <see cref="WindowLength"/> ago. Limiting their number lets only
/// slow requests use many slots. Fast requests would gain nothing, and each would open its own connection.</summary>
internal sealed class RecentStarts
{
    // Oldest first. It may still contain attempts that have ended.
    private readonly Queue<LedgerItem> items = new();

    public TimeSpan WindowLength { get; set; }

    public int Count { get; private set; }

    /// <summary>When to call <see cref="RemoveExpired"/> again.</summary>
    public DateTimeOffset? NextExpiry => items.TryPeek(out var oldest) ? oldest.StartedAt + WindowLength : null;

    /// <summary>The ledger must set the item's start time before any other member is called.</summary>
    public void Add(LedgerItem item)
    {
        items.Enqueue(item);
        item.IsCountedAsRecentStart = true;
        Count++;
    }

    public void Remove(LedgerItem item)
    {
        if (item.IsCountedAsRecentStart)
            Count--;
        item.IsCountedAsRecentStart = false;
    }

    public void RemoveExpired(DateTimeOffset now)
    {
        // A start in the future means that the clock was set back.
        while (
            items.TryPeek(out var oldest)
            && (!oldest.IsCountedAsRecentStart || oldest.StartedAt + WindowLength <= now || oldest.StartedAt > now)
        )
            Remove(items.Dequeue());
    }
}
