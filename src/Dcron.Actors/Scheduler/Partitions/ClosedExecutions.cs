using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// A bounded cache of the latest ended executions with all their attempts, which are complete only here until the
/// history has recorded them. An execution with one attempt is recorded atomically, and is kept for a minute. One with
/// several may be recorded in parts, and is kept until the history is confirmed to have all of it. Rebuilt during
/// recovery from the snapshot and later events.
/// </summary>
internal sealed class ClosedExecutions
{
    public const int Max = 2000;

    /// <summary>Maximum number of history checks per second.</summary>
    public const int MaxChecksPerBatch = 10;

    // Nearly every record reaches the history within this time.
    private static readonly TimeSpan FirstCheckDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BatchInterval = TimeSpan.FromSeconds(1);

    // A record that is still missing after this time will never arrive.
    private static readonly TimeSpan MaxWait = TimeSpan.FromDays(1);

    private readonly Dictionary<ExecutionId, EndedExecution> executions = [];
    private readonly Queue<ExecutionId> oldest = new();
    private readonly Dictionary<ExecutionId, DateTimeOffset> unrecorded = [];

    // Fast-path results far outnumber queries, so they are converted to executions only when a query matches them.
    private Queue<SteadyEnd> steady = new();
    private DateTimeOffset nextCheckAt = DateTimeOffset.MinValue;

    /// <summary>Executions whose history record may be incomplete.</summary>
    public IReadOnlyCollection<ExecutionId> Unrecorded => unrecorded.Keys;

    /// <summary>Null if no check is pending.</summary>
    public DateTimeOffset? Next => unrecorded.Count == 0 ? null : Instants.Later(unrecorded.Values.Min(), nextCheckAt);

    /// <param name="before">The job before the event.</param>
    public void Apply(JobState before, JobEvent e)
    {
        if (e is JobEvent.CountersReset)
            Forget(before.Name);
        if (e is JobEvent.MarkedSucceeded mark)
            Add(FromMark(mark, before), mark.At);
        if (e is JobEvent.ExecutionEnded end && before.Find(end.Execution) is { } open)
            Add(NeedsNoCompletion(before, open) ? open : WithFinalResults(before, open, end), end.At);
    }

    /// <summary>Stored as a rerun whose only attempt was skipped, so that success counts and durations exclude
    /// it.</summary>
    public static OpenExecution FromMark(JobEvent.MarkedSucceeded mark, JobState job)
    {
        var result = new AttemptResult(Outcome.Skipped, null, mark.Reason, null, mark.At);
        var attempt = new OpenAttempt(
            new AttemptId(mark.Execution, "", 1),
            default,
            mark.At,
            AttemptPhase.Ended,
            result
        )
        {
            PlannedAt = mark.At,
        };
        return new OpenExecution(mark.Execution, Trigger.Backfill, job.Revision, [attempt])
        {
            By = mark.By,
            InPlaceOf = mark.InPlaceOf,
        };
    }

    public void Add(OpenExecution ended, DateTimeOffset at)
    {
        if (executions.TryAdd(ended.Id, new EndedExecution(ended, at)))
            oldest.Enqueue(ended.Id);
        else
            executions[ended.Id] = new EndedExecution(ended, at);
        if (ended.Attempts.Length > 1)
            unrecorded[ended.Id] = at + FirstCheckDelay;
        for (var left = oldest.Count; oldest.Count > Max; left--)
        {
            var id = oldest.Dequeue();
            // Evict fully recorded executions before unrecorded ones.
            if (left > 0 && unrecorded.ContainsKey(id) && unrecorded.Count < Max)
                oldest.Enqueue(id);
            else
                Remove(id);
        }
    }

    public void Add(in SteadyEnd end)
    {
        if (steady.Count == Max)
            steady.Dequeue();
        steady.Enqueue(end);
    }

    public OpenExecution? Find(ExecutionId id, DateTimeOffset now) =>
        executions.TryGetValue(id, out var closed) && IsKept(closed, now)
            ? closed.Execution
            : FindSteadyEnds(now, end => end.Job == id.Job && end.Attempt.Execution == id).FirstOrDefault()?.Execution;

    public IEnumerable<OpenExecution> ForJob(JobId job, DateTimeOffset now) =>
        executions
            .Values.Where(c => c.Execution.Id.Job == job && IsKept(c, now))
            .Concat(FindSteadyEnds(now, end => end.Job == job))
            .Select(c => c.Execution);

    public ImmutableArray<EndedExecution> Snapshot(DateTimeOffset now) =>
        [.. FindSteadyEnds(now, _ => true), .. executions.Values.Where(c => IsKept(c, now))];

    public IReadOnlyList<ExecutionId> TakeDueChecks(DateTimeOffset now)
    {
        if (Next is not { } next || next > now)
            return [];
        var due = unrecorded
            .Where(u => u.Value <= now)
            .OrderBy(u => u.Value)
            .Take(MaxChecksPerBatch)
            .Select(u => u.Key)
            .ToList();
        foreach (var id in due)
            unrecorded[id] = now + RecheckInterval;
        nextCheckAt = now + BatchInterval;
        return due;
    }

    /// <summary>Compares the history's records with the execution.</summary>
    /// <returns>True if the execution is no longer tracked as unrecorded.</returns>
    public bool ConfirmRecorded(ExecutionId id, RecordedRange recorded, DateTimeOffset now)
    {
        if (!unrecorded.ContainsKey(id) || !executions.TryGetValue(id, out var closed))
            return false;
        var found = recorded.Executions.FirstOrDefault(e => e.Id == id);
        var isComplete = found is not null && closed.Execution.Attempts.All(a => found.Attempts.Any(r => r.Id == a.Id));
        return (isComplete || recorded.TrimmedThrough >= id.Due || now - closed.At > MaxWait) && unrecorded.Remove(id);
    }

    private IEnumerable<EndedExecution> FindSteadyEnds(DateTimeOffset now, Func<SteadyEnd, bool> wanted) =>
        steady
            .Where(wanted)
            .Select(end => new EndedExecution(end.ToExecution(), end.At))
            .Where(closed => IsKept(closed, now));

    private bool IsKept(EndedExecution closed, DateTimeOffset now) =>
        now - closed.At <= ExecutionFacts.RecordingGrace || unrecorded.ContainsKey(closed.Execution.Id);

    // Executions that were deleted from the history must not reappear from this cache.
    private void Forget(JobId job)
    {
        foreach (var id in executions.Keys.Where(id => id.Job == job).ToList())
            Remove(id);
        steady = new Queue<SteadyEnd>(steady.Where(end => end.Job != job));
    }

    private void Remove(ExecutionId id)
    {
        executions.Remove(id);
        unrecorded.Remove(id);
    }

    private static bool NeedsNoCompletion(JobState job, OpenExecution open) =>
        open.Attempts is [{ Phase: AttemptPhase.Ended, Result: not null } only]
        && PendingPlacement.GetUnblockedTime(job.Definition, job.Last, asked: null, only.StartAt) is null;

    // Matches what the history receives: attempts with a result and, for a cancelled execution, also those that never
    // started.
    private static OpenExecution WithFinalResults(JobState job, OpenExecution open, JobEvent.ExecutionEnded end) =>
        open with
        {
            Attempts =
            [
                .. open
                    .Attempts.Where(a => a.Result is not null || end.Outcome == Outcome.Cancelled)
                    .Select(a =>
                        a with
                        {
                            StartAt = PendingPlacement.GetUnblockedTime(
                                job.Definition,
                                job.Last,
                                asked: null,
                                a.StartAt
                            ) ?? a.StartAt,
                            Phase = AttemptPhase.Ended,
                            Result = a.Result ?? new AttemptResult(Outcome.Cancelled, null, end.Reason, null, end.At),
                        }
                    ),
            ],
        };
}
