using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>A bounded cache of the latest ended executions with all their attempts, which are complete only here until
/// the history has recorded them. An execution with one attempt is recorded atomically, and is kept for a minute. One
/// with several may be recorded in parts, and is kept until the history is confirmed to have all of it. Rebuilt during
/// recovery from the snapshot and later events.</summary>
internal sealed class ClosedExecutions
{
    public const int MaxCachedExecutions = 2000;

    /// <summary>Maximum number of history checks per second.</summary>
    public const int MaxChecksPerBatch = 10;

    // Nearly every record reaches the history within this time.
    private static readonly TimeSpan FirstCheckDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BatchInterval = TimeSpan.FromSeconds(1);

    // A record that is still missing after this time will never arrive.
    private static readonly TimeSpan MaxHistoryWait = TimeSpan.FromDays(1);

    // Covers a reader whose history query began before the record was complete.
    private static readonly TimeSpan LargeExecutionRetention = TimeSpan.FromSeconds(10);

    private readonly Dictionary<ExecutionId, EndedExecution> executions = [];
    private readonly Queue<ExecutionId> evictionQueue = new();
    private readonly Dictionary<ExecutionId, DateTimeOffset> historyCheckTimes = [];

    // Large executions go soon after they are recorded, because every query for the job copies all their attempts.
    private readonly Dictionary<ExecutionId, DateTimeOffset> releaseTimes = [];

    // Fast-path results far outnumber queries, so they are converted to executions only when a query matches them.
    private Queue<SteadyEnd> fastPathResults = new();
    private DateTimeOffset nextBatchAllowedAt = DateTimeOffset.MinValue;

    /// <summary>Executions whose history record may be incomplete.</summary>
    public IReadOnlyCollection<ExecutionId> NotYetInHistory => historyCheckTimes.Keys;

    /// <summary>Null if no check is pending.</summary>
    public DateTimeOffset? NextHistoryCheckAt =>
        historyCheckTimes.Count == 0 ? null : Instants.Later(historyCheckTimes.Values.Min(), nextBatchAllowedAt);

    /// <param name="before">The job before the event.</param>
    /// <param name="turns">Null during recovery.</param>
    public void Apply(JobState before, JobEvent e, AttemptTurns? turns = null)
    {
        if (e is JobEvent.CountersReset)
            RemoveExecutionsOfJob(before.Name);
        if (e is JobEvent.MarkedSucceeded mark)
            Add(CreateFromMarkedSucceeded(mark, before), mark.At);
        if (e is JobEvent.ExecutionEnded end && before.FindOpenExecution(end.Execution) is { } open)
            Add(
                HasSingleFinalizedAttempt(before, open, turns) ? open : WithFinalResults(before, open, end, turns),
                end.At
            );
    }

    /// <summary>Stored as a rerun with one skipped attempt, so that success counts and durations exclude it.</summary>
    public static OpenExecution CreateFromMarkedSucceeded(JobEvent.MarkedSucceeded mark, JobState job)
    {
        var result = new AttemptResult(Outcome.Skipped, null, mark.Reason, null, mark.At);
        var id = new AttemptId(mark.Execution, "", 1);
        var attempt = new OpenAttempt(id, default, mark.At, AttemptPhase.Ended, result) { PlannedAt = mark.At };
        return new OpenExecution(mark.Execution, Trigger.Backfill, job.Revision, [attempt])
        {
            By = mark.RequestedBy,
            InPlaceOf = mark.ReplacedSuffix,
        };
    }

    public void Add(OpenExecution ended, DateTimeOffset at)
    {
        RemoveExpired(at);
        if (executions.TryAdd(ended.Id, new EndedExecution(ended, at)))
            evictionQueue.Enqueue(ended.Id);
        else
            executions[ended.Id] = new EndedExecution(ended, at);
        releaseTimes.Remove(ended.Id);
        if (ended.Attempts.Length > 1)
            historyCheckTimes[ended.Id] = at + FirstCheckDelay;
        for (var left = evictionQueue.Count; evictionQueue.Count > MaxCachedExecutions; left--)
        {
            var id = evictionQueue.Dequeue();
            // Evict fully recorded executions before unrecorded ones.
            if (left > 0 && historyCheckTimes.ContainsKey(id) && historyCheckTimes.Count < MaxCachedExecutions)
                evictionQueue.Enqueue(id);
            else
                Remove(id);
        }
    }

    public void Add(in SteadyEnd end)
    {
        if (fastPathResults.Count == MaxCachedExecutions)
            fastPathResults.Dequeue();
        fastPathResults.Enqueue(end);
    }

    public void MaskOverrides(JobId job)
    {
        foreach (var (id, (ended, at)) in executions.Where(one => one.Key.Job == job).ToList())
            executions[id] = new(
                ended with
                {
                    Overrides = ended.Overrides?.WithAllValuesMasked(),
                    ChainInputs = ended.ChainInputs?.WithAllValuesMasked(),
                },
                at
            );
    }

    public OpenExecution? Find(ExecutionId id, DateTimeOffset now) =>
        executions.TryGetValue(id, out var closed) && IsRetained(closed, now)
            ? closed.Execution
            : FindFastPathExecutions(now, end => end.Job == id.Job && end.Attempt.Execution == id)
                .FirstOrDefault()
                ?.Execution;

    public IEnumerable<OpenExecution> GetForJob(JobId job, DateTimeOffset now) =>
        executions
            .Values.Where(c => c.Execution.Id.Job == job && IsRetained(c, now))
            .Concat(FindFastPathExecutions(now, end => end.Job == job))
            .Select(c => c.Execution);

    public ImmutableArray<EndedExecution> Snapshot(DateTimeOffset now) =>
        [.. FindFastPathExecutions(now, _ => true), .. executions.Values.Where(c => IsRetained(c, now))];

    public IReadOnlyList<ExecutionId> TakeDueHistoryChecks(DateTimeOffset now)
    {
        if (NextHistoryCheckAt is not { } next || next > now)
            return [];
        var due = historyCheckTimes
            .Where(u => u.Value <= now)
            .OrderBy(u => u.Value)
            .Take(MaxChecksPerBatch)
            .Select(u => u.Key)
            .ToList();
        foreach (var id in due)
            historyCheckTimes[id] = now + RecheckInterval;
        nextBatchAllowedAt = now + BatchInterval;
        return due;
    }

    /// <summary>Compares the history's records with the execution.</summary>
    /// <returns>True if the execution is no longer tracked as unrecorded.</returns>
    public bool ConfirmRecorded(ExecutionId id, RecordedRange recorded, DateTimeOffset now)
    {
        if (!historyCheckTimes.ContainsKey(id) || !executions.TryGetValue(id, out var closed))
            return false;
        var found = recorded.Executions.FirstOrDefault(e => e.Id == id);
        var isComplete = found is not null && found.HasAttempts(closed.Execution.Attempts.Select(a => a.Id));
        if (!(isComplete || recorded.TrimmedThrough >= id.Due || now - closed.EndedAt > MaxHistoryWait))
            return false;
        foreach (var (released, _) in releaseTimes.Where(one => one.Value <= now).ToList())
            Remove(released);
        if (closed.Execution.Attempts.Length > ExecutionSummaries.MaxListedAttempts)
            releaseTimes[id] = now + LargeExecutionRetention;
        return historyCheckTimes.Remove(id);
    }

    private IEnumerable<EndedExecution> FindFastPathExecutions(DateTimeOffset now, Func<SteadyEnd, bool> wanted) =>
        fastPathResults
            .Where(wanted)
            .Select(end => new EndedExecution(end.ToExecution(), end.EndedAt))
            .Where(closed => IsRetained(closed, now));

    private bool IsRetained(EndedExecution closed, DateTimeOffset now) =>
        releaseTimes.TryGetValue(closed.Execution.Id, out var release)
            ? now < release
            : now - closed.EndedAt <= ExecutionMerger.RecordingGracePeriod
                || historyCheckTimes.ContainsKey(closed.Execution.Id);

    // Executions that were deleted from the history must not reappear from this cache.
    private void RemoveExecutionsOfJob(JobId job)
    {
        foreach (var id in executions.Keys.Where(id => id.Job == job).ToList())
            Remove(id);
        fastPathResults = new Queue<SteadyEnd>(fastPathResults.Where(end => end.Job != job));
    }

    private void RemoveExpired(DateTimeOffset now)
    {
        while (
            evictionQueue.TryPeek(out var oldest)
            && !(executions.TryGetValue(oldest, out var closed) && IsRetained(closed, now))
        )
            Remove(evictionQueue.Dequeue());
    }

    private void Remove(ExecutionId id)
    {
        executions.Remove(id);
        releaseTimes.Remove(id);
        historyCheckTimes.Remove(id);
    }

    private static bool HasSingleFinalizedAttempt(JobState job, OpenExecution open, AttemptTurns? turns) =>
        open.Attempts is [{ Phase: AttemptPhase.Ended, Result: not null } only]
        && GetExpectedStart(job, only, turns) == only.StartAt;

    // A wait that the executor enforced has no turn here.
    private static DateTimeOffset GetExpectedStart(JobState job, OpenAttempt attempt, AttemptTurns? turns) =>
        turns?.FindTurn(attempt.Id)
        ?? PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, attempt.StartAt)
        ?? attempt.StartAt;

    // Matches what the history receives: attempts with a result and, for a cancelled execution, also those that never
    // started.
    private static OpenExecution WithFinalResults(
        JobState job,
        OpenExecution open,
        JobEvent.ExecutionEnded end,
        AttemptTurns? turns
    )
    {
        var recorded = open.Attempts.Where(a => a.Result is not null || end.Outcome == Outcome.Cancelled);
        return open with { Attempts = [.. recorded.Select(WithFinalResult)] };

        OpenAttempt WithFinalResult(OpenAttempt a) =>
            a with
            {
                StartAt = GetExpectedStart(job, a, turns),
                Phase = AttemptPhase.Ended,
                Result = a.Result ?? new AttemptResult(Outcome.Cancelled, null, end.Reason, null, end.At),
            };
    }
}
