using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.Executor;

/// <summary>Enforces overlap policies on an executor. A job is busy while an attempt is running or about to start,
/// while a retryable failure awaits the scheduler's response, and while a retry is armed.</summary>
internal sealed class OverlapEnforcer(LedgerItems items, Action<LedgerItem> onAllowedToStart)
{
    private readonly PriorityQueue<LedgerItem, (DateTimeOffset At, long Number)> undecidedAttempts = new();
    private readonly HashSet<JobId> changedJobs = [];
    private readonly List<OverlapTermination> attemptsToEnd = [];
    private long lastSequenceNumber;

    public int WaitingAttemptCount { get; private set; }

    public DateTimeOffset? NextDecisionAt
    {
        get
        {
            if (changedJobs.Count > 0)
                return DateTimeOffset.MinValue;
            while (undecidedAttempts.TryPeek(out var item, out var order))
            {
                if (item is { Phase: LedgerPhase.Armed, OverlapState: OverlapState.Undecided })
                    return order.At;
                undecidedAttempts.Dequeue();
            }

            return null;
        }
    }

    public void Add(LedgerItem item)
    {
        if (item.Attempt.Overlap != OverlapPolicy.Allow)
            undecidedAttempts.Enqueue(item, (item.Attempt.StartAt, ++lastSequenceNumber));
        // A retry either blocks the waiting attempts or is replaced by them, so re-evaluate the job.
        if (WaitingAttemptCount > 0 && IsRetry(item))
            changedJobs.Add(item.Attempt.Id.Execution.Job);
    }

    /// <summary>Called when an attempt's state changes, so that attempts waiting for it are re-evaluated.</summary>
    public void OnItemChanged(LedgerItem item)
    {
        if (item.OverlapState == OverlapState.WaitingForOtherAttempt)
            StopWaiting(item, OverlapState.SkippingOrCancelling);
        if (WaitingAttemptCount > 0)
            changedJobs.Add(item.Attempt.Id.Execution.Job);
    }

    public IReadOnlyList<OverlapTermination> ApplyPoliciesToDueAttempts(DateTimeOffset now)
    {
        if (changedJobs.Count == 0 && (NextDecisionAt is not { } next || next > now))
            return [];
        attemptsToEnd.Clear();
        foreach (var job in changedJobs)
            if (FindFirstWaitingAttempt(job) is { } item)
                ApplyPolicy(item, now);
        changedJobs.Clear();
        while (NextDecisionAt is { } at && at <= now)
            ApplyPolicy(undecidedAttempts.Dequeue(), now);
        return [.. attemptsToEnd];
    }

    private void ApplyPolicy(LedgerItem item, DateTimeOffset now)
    {
        var policy = IsRetry(item) ? OverlapPolicy.Queue : item.Attempt.Overlap;
        if (policy == OverlapPolicy.Replace)
            CancelReplacedAttempts(item, now);
        if (FindBlocker(item, now) is not { } blocker)
        {
            if (item.OverlapState == OverlapState.WaitingForOtherAttempt)
            {
                StopWaiting(item, OverlapState.AllowedToStart);
                item.MarkOverlapWaitEnded(now);
            }

            item.OverlapState = OverlapState.AllowedToStart;
            onAllowedToStart(item);
        }
        else if (policy == OverlapPolicy.Skip)
        {
            MarkAttemptToEnd(item, Outcome.Skipped, $"overlap: {blocker.Attempt.Id.Execution} was still open");
        }
        else if (item.OverlapState == OverlapState.Undecided)
        {
            item.OverlapState = OverlapState.WaitingForOtherAttempt;
            WaitingAttemptCount++;
        }
    }

    private void CancelReplacedAttempts(LedgerItem item, DateTimeOffset now)
    {
        for (var other = FindLastOfSameJob(item); other is not null; other = other.PreviousOfSameJob)
        {
            var isEnding = other.OverlapState == OverlapState.SkippingOrCancelling;
            if (other != item && !isEnding && IsReplacedBy(other, item, now))
                MarkAttemptToEnd(other, Outcome.Cancelled, $"replaced by {item.Attempt.Id.Execution}");
        }
    }

    private static bool IsReplacedBy(LedgerItem other, LedgerItem item, DateTimeOffset now) =>
        other.Phase switch
        {
            LedgerPhase.Running => true,
            LedgerPhase.Armed => IsRetry(other) || IsAboutToStart(other, now) || WaitsAheadOf(other, item),
            _ => false,
        };

    private void MarkAttemptToEnd(LedgerItem item, Outcome outcome, string reason)
    {
        if (item.OverlapState == OverlapState.WaitingForOtherAttempt)
            StopWaiting(item, OverlapState.SkippingOrCancelling);
        item.OverlapState = OverlapState.SkippingOrCancelling;
        attemptsToEnd.Add(new OverlapTermination(item.Attempt, outcome, reason));
    }

    private void StopWaiting(LedgerItem item, OverlapState turn)
    {
        item.OverlapState = turn;
        WaitingAttemptCount--;
    }

    private LedgerItem? FindBlocker(LedgerItem item, DateTimeOffset now)
    {
        for (var other = FindLastOfSameJob(item); other is not null; other = other.PreviousOfSameJob)
            if (other != item && IsBlocking(other, item, now))
                return other;
        return null;
    }

    private static bool IsBlocking(LedgerItem other, LedgerItem item, DateTimeOffset now)
    {
        switch (other.Phase)
        {
            case LedgerPhase.Running:
                return true;
            case LedgerPhase.Finished:
                return other is { IsAckedByScheduler: false, Attempt.RetryPossible: true }
                    && other.Result?.Outcome is Outcome.Failed or Outcome.TimedOut
                    && other.Attempt.Id.Execution != item.Attempt.Id.Execution;
            case LedgerPhase.Armed when other.OverlapState != OverlapState.SkippingOrCancelling:
                return IsAboutToStart(other, now) || (IsRetry(other) && !IsRetry(item)) || WaitsAheadOf(other, item);
            default:
                return false;
        }
    }

    // Attempts that allow overlap, such as forced runs, never leave the state Undecided, so they count as about to
    // start once they are due.
    private static bool IsAboutToStart(LedgerItem other, DateTimeOffset now) =>
        other.OverlapState == OverlapState.AllowedToStart
        || (
            other.Attempt.Overlap == OverlapPolicy.Allow
            && other.OverlapState == OverlapState.Undecided
            && other.Attempt.StartAt <= now
        );

    private LedgerItem? FindFirstWaitingAttempt(JobId job)
    {
        LedgerItem? first = null;
        for (var item = items.FindLast(job); item is not null; item = item.PreviousOfSameJob)
            if (WaitsAheadOf(item, first))
                first = item;
        return first;
    }

    private static bool WaitsAheadOf(LedgerItem item, LedgerItem? rival) =>
        item.OverlapState == OverlapState.WaitingForOtherAttempt && (rival is null || HasPriorityOver(item, rival));

    private static bool HasPriorityOver(LedgerItem a, LedgerItem b)
    {
        if (IsRetry(a) != IsRetry(b))
            return IsRetry(a);
        return a.Attempt.StartAt != b.Attempt.StartAt ? a.Attempt.StartAt < b.Attempt.StartAt : WasArmedBefore(a, b);
    }

    private static bool WasArmedBefore(LedgerItem a, LedgerItem b)
    {
        for (var item = b.PreviousOfSameJob; item is not null; item = item.PreviousOfSameJob)
            if (item == a)
                return true;
        return false;
    }

    private static bool IsRetry(LedgerItem item) => item.Attempt.Id.Number > 1;

    private LedgerItem? FindLastOfSameJob(LedgerItem item) => items.FindLast(item.Attempt.Id.Execution.Job);
}
