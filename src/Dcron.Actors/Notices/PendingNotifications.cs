using Dcron.Actors.Protocol;

namespace Dcron.Actors.Notices;

/// <summary>
/// Execution results that await delivery to an external recipient. Recovered from the journal, where each entry records
/// whether its results need notification and which earlier ones were delivered. The next scheduler therefore resumes
/// where the last one stopped.
/// </summary>
internal sealed class PendingNotifications
{
    /// <summary>Beyond this limit the oldest are dropped, because the recipient has long been unavailable.</summary>
    public const int Max = 10_000;

    // Results are resent because a restarted notifier has lost its queue.
    private static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(1);

    private readonly OrderedDictionary<ExecutionId, OwedEnd> pending = [];
    private readonly List<OwedEnd> unsent = [];

    /// <summary>Oldest first.</summary>
    public ImmutableArray<OwedEnd> All => [.. pending.Values];

    /// <summary>Null if all results are acknowledged.</summary>
    public DateTimeOffset? RepeatAt { get; private set; }

    public void Recover(ImmutableArray<OwedEnd> ends)
    {
        foreach (var end in ends)
            Add(end);
    }

    /// <summary>Applies an entry that has been persisted.</summary>
    public void Apply(PartitionEvents entry)
    {
        if (entry.NeedsNotification)
            foreach (var e in entry.Events.OfType<JobEvent.ExecutionEnded>())
                Add(new OwedEnd(e.Execution, e.Outcome, e.At));
        foreach (var id in entry.SettledNotifications)
            pending.Remove(id);
        if (pending.Count == 0)
            RepeatAt = null;
    }

    /// <summary>Returns the unsent results, or all pending ones if a resend is due.</summary>
    public ImmutableArray<OwedEnd> TakeDue(DateTimeOffset now)
    {
        if (pending.Count == 0)
            return [];
        ImmutableArray<OwedEnd> due =
            RepeatAt is { } at && now.HasReached(at, RepeatAfter)
                ? All
                : [.. unsent.Where(end => pending.ContainsKey(end.Id))];
        if (!due.IsEmpty)
            RepeatAt = now + RepeatAfter;
        unsent.Clear();
        return due;
    }

    private void Add(OwedEnd end)
    {
        if (!pending.TryAdd(end.Id, end))
            return;
        unsent.Add(end);
        if (pending.Count > Max)
            pending.RemoveAt(0);
    }
}
