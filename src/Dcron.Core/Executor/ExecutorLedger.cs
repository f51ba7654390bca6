using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.Executor;

/// <summary>The attempts of one executor process: armed, running, or finished but unacknowledged. An attempt is removed
/// only after both the scheduler and the history acknowledge it. The ledger is not thread-safe and does no I/O. Its
/// actor supplies the time.</summary>
public sealed class ExecutorLedger
{
    private readonly LedgerItems items = new();
    private readonly RecentRuns recentRuns = new();

    // Most attempts start on the same whole seconds, so this queues distinct start times, each with its attempts in
    // arming order.
    private readonly PriorityQueue<DateTimeOffset, DateTimeOffset> startTimes = new();
    private readonly Dictionary<DateTimeOffset, Queue<LedgerItem>> itemsByStartTime = [];

    // In order of completion. Items that the scheduler has acknowledged are removed lazily.
    private readonly List<LedgerItem> finishedItems = [];
    private readonly OverlapEnforcer overlapEnforcer;
    private readonly ExecutorSlots commandSlots = new("slot"),
        requestSlots = new("request slot");
    private int unacknowledgedResultCount;
    private Queue<LedgerItem>? reusableQueue;

    public ExecutorLedger() => overlapEnforcer = new OverlapEnforcer(items, EnqueueByStartTime);

    /// <summary>The highest term seen. Orders with a lower term are rejected.</summary>
    public long Term { get; private set; }

    /// <summary>The highest term seen before <see cref="Term"/>, or 0. A repeated hello does not change it, because the
    /// answer to the first one may have been discarded.</summary>
    public long PreviousTerm { get; private set; }

    public int ArmedCount { get; private set; }

    public int RunningCount { get; private set; }

    /// <summary>Unlimited by default. Lowering it does not stop running attempts.</summary>
    public ExecutorCapacity Capacity
    {
        get => commandSlots.Capacity;
        set
        {
            commandSlots.Capacity = value;
            requestSlots.Capacity = value.RequestPoolCapacity ?? value;
        }
    }

    /// <summary>No-ops and unsupervised orphans hold no slot.</summary>
    public int SlotsInUse => commandSlots.SlotsInUse + requestSlots.SlotsInUse;

    /// <summary>The part of <see cref="SlotsInUse"/> that is in
    /// <see cref="ExecutorCapacity.RequestPoolCapacity"/>.</summary>
    public int RequestSlotsInUse => requestSlots.SlotsInUse;

    public int QueuedRequestCount => requestSlots.WaitingCount;

    public int AwaitingSlotCount => commandSlots.WaitingCount + requestSlots.WaitingCount;

    /// <summary>Armed attempts that were to start after the given instant and have passed their start
    /// deadline.</summary>
    public IReadOnlyList<ArmedAttempt> FindAttemptsPastStartDeadline(DateTimeOffset after, DateTimeOffset now) =>
        [
            .. items
                .All.Where(e => e.Phase == LedgerPhase.Armed && e.Attempt.StartAt > after && e.Attempt.StartBy < now)
                .Select(e => e.Attempt),
        ];

    /// <summary>The number of due attempts that are waiting for another attempt of their job to end.</summary>
    public int BlockedByOverlapCount => overlapEnforcer.WaitingAttemptCount;

    /// <summary>Records the term. Returns false if it is stale, in which case the message must be ignored.</summary>
    public bool TryAcceptTerm(long term)
    {
        if (term < Term)
            return false;
        if (term > Term)
            (PreviousTerm, Term) = (Term, term);
        return true;
    }

    /// <summary>Holds an attempt until its start time. Returns false if the attempt is already known, in any
    /// phase.</summary>
    public bool Arm(ArmedAttempt attempt)
    {
        if (items.Find(attempt.Id) is not null)
            return false;
        var item = new LedgerItem(attempt);
        items.Add(item);
        overlapEnforcer.Add(item);
        if (attempt.Overlap == OverlapPolicy.Allow)
            EnqueueByStartTime(item);
        ArmedCount++;
        return true;
    }

    /// <summary>
    /// Takes over an attempt that an earlier process of this node started. It counts as running until it is finished.
    /// </summary>
    /// <param name="supervised">Whether a shim still supervises the attempt. If so, it is reported as adopted and holds
    /// a slot, even beyond the capacity.</param>
    public void Adopt(ArmedAttempt attempt, DateTimeOffset startedAt, bool supervised = false)
    {
        var item = new LedgerItem(attempt)
        {
            Phase = LedgerPhase.Running,
            StartedAt = startedAt,
            IsAdopted = supervised,
        };
        items.Add(item);
        if (supervised)
            commandSlots.ForceAcquire(item);
        overlapEnforcer.Add(item);
        RunningCount++;
    }

    /// <summary>Revokes an attempt unless it has started. An unknown attempt counts as not started.</summary>
    public Report Disarm(AttemptId id, long revocation)
    {
        if (items.Find(id) is { } given)
        {
            if (given.Phase != LedgerPhase.Armed)
                return new Report.DisarmRefused(id);
            given.SlotHostShare?.Pool.Release(given);
            given.Phase = null;
            ArmedCount--;
            Remove(given);
        }

        return new Report.Disarmed(id, revocation);
    }

    /// <summary>When to call <see cref="StartNextDue"/> again. Null if nothing can start until an attempt is armed or
    /// ends.</summary>
    public DateTimeOffset? NextStartAt =>
        Instants.Earliest(EarliestQueuedStartTime, commandSlots.NextStartAt, requestSlots.NextStartAt);

    private DateTimeOffset? EarliestQueuedStartTime
    {
        get
        {
            while (startTimes.TryPeek(out var instant, out _))
            {
                var queue = itemsByStartTime[instant];
                while (queue.TryPeek(out var item) && item.Phase != LedgerPhase.Armed)
                    queue.Dequeue();
                if (queue.Count > 0)
                    return instant;
                itemsByStartTime.Remove(startTimes.Dequeue(), out reusableQueue);
            }

            return null;
        }
    }

    /// <summary>When to call <see cref="ApplyOverlapPolicies"/> again. Null if no decision is pending.</summary>
    public DateTimeOffset? NextOverlapDecisionAt => overlapEnforcer.NextDecisionAt;

    /// <summary>Applies the overlap policy to due and waiting attempts. Those that may start become available from
    /// <see cref="StartNextDue"/>. The caller must end the returned attempts, whether running or armed.</summary>
    public IReadOnlyList<OverlapTermination> ApplyOverlapPolicies(DateTimeOffset now) =>
        overlapEnforcer.ApplyPoliciesToDueAttempts(now);

    /// <summary>The number of due attempts that are waiting for an execution lease, a slot or another
    /// execution.</summary>
    public int CountWaitingAttempts(DateTimeOffset now) =>
        EarliestQueuedStartTime <= now || BlockedByOverlapCount > 0
            ? items.All.Count(e => e.Phase == LedgerPhase.Armed && e.Attempt.StartAt <= now)
            : AwaitingSlotCount;

    /// <summary>Marks the next due attempt that gets a slot as running, and returns it. Null if there is none. Call
    /// <see cref="TakeSkippedAttempts"/> afterwards.</summary>
    public DueAttemptStart? StartNextDue(DateTimeOffset now)
    {
        while (EarliestQueuedStartTime is { } next && next <= now)
        {
            var item = itemsByStartTime[next].Dequeue();
            if (GetSlotPool(item).AcquireOrEnqueue(item))
                return MarkRunning(item, now);
        }

        var waited = commandSlots.GrantNextWaiting(now) ?? requestSlots.GrantNextWaiting(now);
        return waited is null ? null : MarkRunning(waited, now);
    }

    /// <summary>Applies the misfire policy to jobs that are blocked. Call <see cref="TakeSkippedAttempts"/>
    /// afterwards.</summary>
    public void TrimBacklogs(DateTimeOffset now)
    {
        commandSlots.TrimBacklogs(now);
        requestSlots.TrimBacklogs(now);
    }

    /// <summary>Attempts that have left the queue for slots without starting. They stay armed until the caller finishes
    /// them.</summary>
    public IReadOnlyList<SkippedAttempt> TakeSkippedAttempts() =>
        requestSlots.TakeSkippedAttempts() is { Count: > 0 } some
            ? [.. commandSlots.TakeSkippedAttempts(), .. some]
            : commandSlots.TakeSkippedAttempts();

    /// <summary>Why the job's due attempts get no slot, or null if none is waiting for one.</summary>
    public string? GetWaitReason(JobId job, string node) =>
        commandSlots.GetWaitReason(job, node) ?? requestSlots.GetWaitReason(job, node);

    private ExecutorSlots GetSlotPool(LedgerItem item) =>
        Capacity.RequestPoolCapacity is not null && SlotPools.ForWork(item.Attempt.Work) == SlotPool.Requests
            ? requestSlots
            : commandSlots;

    private DueAttemptStart MarkRunning(LedgerItem item, DateTimeOffset now)
    {
        item.Phase = LedgerPhase.Running;
        item.StartedAt = now;
        ArmedCount--;
        RunningCount++;
        return new DueAttemptStart(item.Attempt, now);
    }

    public DateTimeOffset GetStartTime(AttemptId id) => GetRequiredItem(id).StartedAt!.Value;

    /// <summary>Records an attempt's result, whether or not it ran.</summary>
    public void RecordResult(AttemptId id, AttemptResult result)
    {
        var item = GetRequiredItem(id);
        if (item.Phase == LedgerPhase.Running)
            RunningCount--;
        else if (item.Phase == LedgerPhase.Armed)
            ArmedCount--;
        else
            throw new InvalidOperationException($"Attempt {id} has ended already.");
        item.SlotHostShare?.Pool.Release(item);
        item.Phase = LedgerPhase.Finished;
        item.Result = result;
        finishedItems.Add(item);
        unacknowledgedResultCount++;
        overlapEnforcer.OnItemChanged(item);
    }

    /// <summary>The attempt if it is armed and has not started; null otherwise.</summary>
    public ArmedAttempt? FindArmed(AttemptId id) =>
        items.Find(id) is { Phase: LedgerPhase.Armed } item ? item.Attempt : null;

    /// <summary>Whether the attempt has run here and was acknowledged, so that it must not start again.</summary>
    public bool HasRunRecently(AttemptId id, DateTimeOffset now) => recentRuns.Contains(id, now);

    public bool IsRunning(AttemptId id) => items.Find(id) is { Phase: LedgerPhase.Running };

    /// <summary>Records the acknowledgement. Returns true if both the scheduler and the history have now acknowledged,
    /// which removes the attempt.</summary>
    public bool RecordSchedulerAck(AttemptId id) =>
        items.Find(id) is { Phase: LedgerPhase.Finished } item && RecordAck(item, scheduler: true, history: false);

    /// <inheritdoc cref="RecordSchedulerAck"/>
    public bool RecordHistoryAck(AttemptId id) =>
        items.Find(id) is { Phase: LedgerPhase.Finished } item && RecordAck(item, scheduler: false, history: true);

    /// <summary>Attempts that ended before an instant and that the scheduler has not acknowledged, to be reported
    /// again.</summary>
    public IReadOnlyList<Report.Finished> GetUnacknowledgedResults(DateTimeOffset endedBefore)
    {
        finishedItems.RemoveAll(item => item.IsAckedByScheduler);
        var overdue = finishedItems.Where(item => item.Result!.FinishedAt < endedBefore);
        return [.. overdue.Select(item => new Report.Finished(item.Attempt.Id, item.Result!))];
    }

    /// <summary>Whether nothing is running and all results have been acknowledged.</summary>
    public bool IsIdle => RunningCount == 0 && items.Count == ArmedCount;

    public IEnumerable<LedgerEntry> GetEntries() =>
        items.All.Select(e => new LedgerEntry(e.Attempt.Id, e.Phase!.Value, e.StartedAt) { Adopted = e.IsAdopted });

    /// <summary>The unfinished attempts: running ones first, then the rest by start time.</summary>
    /// <param name="job">Null for all jobs.</param>
    public IEnumerable<AttemptView> GetUnfinishedAttempts(DateTimeOffset now, JobId? job = null) =>
        (job is { } one ? items.GetByJob(one) : items.All)
            .Where(e => e.Phase is LedgerPhase.Running or LedgerPhase.Armed)
            .Select(e => new AttemptView(e.Attempt.Id, GetState(e, now), e.Attempt.StartAt, e.StartedAt, Result: null))
            .OrderBy(a => a.StartedAt is null)
            .ThenBy(a => a.ActualOrPlannedStart);

    private static AttemptState GetState(LedgerItem item, DateTimeOffset now)
    {
        if (item.Phase == LedgerPhase.Running)
            return AttemptState.Running;

        return item.Attempt.StartAt <= now ? AttemptState.Queued : AttemptState.Armed;
    }

    private void EnqueueByStartTime(LedgerItem item)
    {
        var startAt = item.Attempt.StartAt;
        if (!itemsByStartTime.TryGetValue(startAt, out var queue))
        {
            itemsByStartTime[startAt] = queue = reusableQueue ?? new Queue<LedgerItem>();
            reusableQueue = null;
            startTimes.Enqueue(startAt, startAt);
        }

        queue.Enqueue(item);
    }

    private bool RecordAck(LedgerItem item, bool scheduler, bool history)
    {
        if (scheduler && !item.IsAckedByScheduler && --unacknowledgedResultCount == 0)
            finishedItems.Clear();
        item.IsAckedByScheduler |= scheduler;
        item.IsAckedByHistory |= history;
        if (scheduler)
            overlapEnforcer.OnItemChanged(item);
        if (item is not { IsAckedByScheduler: true, IsAckedByHistory: true })
            return false;
        Remove(item);
        if (item.StartedAt is not null)
            recentRuns.Add(item.Attempt.Id, item.Result!.FinishedAt);
        // Clear the reference: the item is in an old GC generation by now, and would keep the newer result object alive
        // until that generation is collected.
        item.Result = null;
        return true;
    }

    private void Remove(LedgerItem item)
    {
        overlapEnforcer.OnItemChanged(item);
        items.Remove(item);
    }

    private LedgerItem GetRequiredItem(AttemptId id) =>
        items.Find(id) ?? throw new KeyNotFoundException($"Attempt {id} is not in the ledger.");
}

/// <summary>An attempt that starts now.</summary>
public readonly record struct DueAttemptStart(ArmedAttempt Attempt, DateTimeOffset StartedAt);

/// <summary>An attempt that its job's overlap policy skips or replaces.</summary>
public readonly record struct OverlapTermination(ArmedAttempt Attempt, Outcome Outcome, string Reason);
