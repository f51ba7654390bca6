namespace Dcron.Core.Executor;

/// <summary>
/// The running attempts that started less than <see cref="Period"/> ago. Limiting these lets only slow requests use many slots. Fast ones
/// would gain nothing from them, and each would open a connection of its own.
/// </summary>
internal sealed class RecentStarts
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    // Oldest first. It may still contain attempts that have ended.
    private readonly Queue<LedgerItem> items = new();

    public int Count { get; private set; }

    /// <summary>When <see cref="Expire"/> is to be called again.</summary>
    public DateTimeOffset? NextExpiry => items.TryPeek(out var oldest) ? oldest.StartedAt + Period : null;

    /// <summary>The ledger sets the item's start time before the next call of another member.</summary>
    public void Add(LedgerItem item)
    {
        items.Enqueue(item);
        item.IsRecent = true;
        Count++;
    }

    public void Remove(LedgerItem item)
    {
        if (item.IsRecent) Count--;
        item.IsRecent = false;
    }

    public void Expire(DateTimeOffset now)
    {
        // A start in the future means that the clock was set back.
        while (items.TryPeek(out var oldest) && (!oldest.IsRecent || oldest.StartedAt + Period <= now || oldest.StartedAt > now)) Remove(items.Dequeue());
    }
}
