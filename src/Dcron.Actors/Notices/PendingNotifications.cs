using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Notices;

/// <summary>Execution results that await delivery to an external recipient. Recovered from the journal, where each
/// entry records whether its results need notification and which earlier ones were delivered. The next scheduler
/// therefore resumes where the last one stopped.</summary>
internal sealed class PendingNotifications
{
    /// <summary>Beyond this limit the oldest are dropped, because the recipient has long been unavailable.</summary>
    public const int MaxPendingResults = 10_000;

    // Results are resent because a restarted notifier has lost its queue.
    private static readonly TimeSpan ResendInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxResendInterval = TimeSpan.FromMinutes(4);

    private readonly OrderedDictionary<ExecutionId, PendingNotification> pendingResults = [];
    private readonly List<PendingNotification> unsentResults = [];
    private readonly ResendBackoff backoff = new(ResendInterval, MaxResendInterval, Random.Shared);

    /// <summary>Oldest first.</summary>
    public ImmutableArray<PendingNotification> AllPendingResults => [.. pendingResults.Values];

    /// <summary>Null if all results are acknowledged.</summary>
    public DateTimeOffset? NextResendAt { get; private set; }

    public void Recover(ImmutableArray<PendingNotification> ends)
    {
        foreach (var end in ends)
            Add(end);
    }

    /// <summary>Applies an entry that has been persisted.</summary>
    public void Apply(PartitionEvents entry)
    {
        if (entry.NeedsNotification)
            foreach (var e in entry.Events.OfType<JobEvent.ExecutionEnded>())
                Add(new PendingNotification(e.Execution, e.Outcome, e.At));
        foreach (var id in entry.CompletedNotifications)
            pendingResults.Remove(id);
        if (pendingResults.Count == 0)
            NextResendAt = null;
    }

    /// <summary>Returns the unsent results, or all pending ones if a resend is due.</summary>
    public ImmutableArray<PendingNotification> TakeResultsToSend(DateTimeOffset now)
    {
        if (pendingResults.Count == 0)
            return [];
        var isResend = NextResendAt is not null && backoff.IsDue(now);
        ImmutableArray<PendingNotification> due = isResend
            ? AllPendingResults
            : [.. unsentResults.Where(end => pendingResults.ContainsKey(end.Id))];
        if (!due.IsEmpty)
        {
            backoff.ScheduleNext(isResend, now);
            NextResendAt = backoff.NextResendAt;
        }

        unsentResults.Clear();
        return due;
    }

    private void Add(PendingNotification end)
    {
        if (!pendingResults.TryAdd(end.Id, end))
            return;
        unsentResults.Add(end);
        if (pendingResults.Count > MaxPendingResults)
            pendingResults.RemoveAt(0);
    }
}
