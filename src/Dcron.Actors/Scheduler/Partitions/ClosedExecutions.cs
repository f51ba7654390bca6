using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// Executions that have ended, each with all its attempts: until the history has recorded them, nobody else knows them whole. One that had a
/// single attempt is recorded whole or not at all, and is kept for a minute. Of one that had several a part may be recorded long before the
/// rest: it is kept until the history has been seen to have all of it.
/// Made anew in recovery from the snapshot and the events after it. Holds a bounded number, the latest.
/// </summary>
internal sealed class ClosedExecutions
{
    public const int Max = 2000;

    /// <summary>The history is asked about so many at once, and about the next ones a second later.</summary>
    public const int MaxAsked = 10;

    // By then nearly every record has arrived.
    private static readonly TimeSpan AskAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BetweenAsks = TimeSpan.FromSeconds(1);

    // What the history does not have by now it will never have.
    private static readonly TimeSpan Longest = TimeSpan.FromDays(1);

    private readonly Dictionary<ExecutionId, EndedExecution> executions = [];
    private readonly Queue<ExecutionId> oldest = new();
    private readonly Dictionary<ExecutionId, DateTimeOffset> unrecorded = [];

    // Thousands of these come for each question, so they are only searched, and made executions when they are found.
    private Queue<SteadyEnd> steady = new();
    private DateTimeOffset nextAsk = DateTimeOffset.MinValue;

    /// <summary>Those of which the history may have only a part.</summary>
    public IReadOnlyCollection<ExecutionId> Unrecorded => unrecorded.Keys;

    /// <summary>When the history is to be asked whether it has all of one; null: there is none.</summary>
    public DateTimeOffset? Next => unrecorded.Count == 0 ? null : Instants.Later(unrecorded.Values.Min(), nextAsk);

    /// <param name="before">The job before the event.</param>
    public void Note(JobState before, JobEvent e)
    {
        if (e is JobEvent.TallyRestarted) Forget(before.Name);
        if (e is JobEvent.MarkedSucceeded mark) Add(OfMark(mark, before), mark.At);
        if (e is JobEvent.ExecutionEnded end && before.Find(end.Execution) is { } open)
            Add(NeedsNoCompletion(before, open) ? open : WithEnds(before, open, end), end.At);
    }

    /// <summary>A mark is a rerun whose only attempt was skipped, so no count of successes or durations includes it.</summary>
    public static OpenExecution OfMark(JobEvent.MarkedSucceeded mark, JobState job)
    {
        var result = new AttemptResult(Outcome.Skipped, null, mark.Reason, null, mark.At);
        var attempt = new OpenAttempt(new AttemptId(mark.Execution, "", 1), default, mark.At, AttemptPhase.Ended, result) { PlannedAt = mark.At };
        return new OpenExecution(mark.Execution, Trigger.Backfill, job.Revision, [attempt]) { By = mark.By, InPlaceOf = mark.InPlaceOf };
    }

    public void Add(OpenExecution ended, DateTimeOffset at)
    {
        if (executions.TryAdd(ended.Id, new EndedExecution(ended, at))) oldest.Enqueue(ended.Id);
        else executions[ended.Id] = new EndedExecution(ended, at);
        if (ended.Attempts.Length > 1) unrecorded[ended.Id] = at + AskAfter;
        for (var left = oldest.Count; oldest.Count > Max; left--)
        {
            var id = oldest.Dequeue();
            // What is still needed outlasts what is not.
            if (left > 0 && unrecorded.ContainsKey(id) && unrecorded.Count < Max) oldest.Enqueue(id);
            else Remove(id);
        }
    }

    public void Add(in SteadyEnd end)
    {
        if (steady.Count == Max) steady.Dequeue();
        steady.Enqueue(end);
    }

    public OpenExecution? Find(ExecutionId id, DateTimeOffset now) => executions.TryGetValue(id, out var closed) && IsKept(closed, now)
        ? closed.Execution
        : Steady(now, end => end.Job == id.Job && end.Attempt.Execution == id).FirstOrDefault()?.Execution;

    public IEnumerable<OpenExecution> Of(JobId job, DateTimeOffset now) =>
        executions.Values.Where(c => c.Execution.Id.Job == job && IsKept(c, now)).Concat(Steady(now, end => end.Job == job)).Select(c => c.Execution);

    /// <summary>What a snapshot has to keep.</summary>
    public ImmutableArray<EndedExecution> Snapshot(DateTimeOffset now) => [.. Steady(now, _ => true), .. executions.Values.Where(c => IsKept(c, now))];

    /// <summary>Executions of which it is time to ask the history what it has.</summary>
    public IReadOnlyList<ExecutionId> TakeAsks(DateTimeOffset now)
    {
        if (Next is not { } next || next > now) return [];
        var due = unrecorded.Where(u => u.Value <= now).OrderBy(u => u.Value).Take(MaxAsked).Select(u => u.Key).ToList();
        foreach (var id in due) unrecorded[id] = now + AskAgainAfter;
        nextAsk = now + BetweenAsks;
        return due;
    }

    /// <summary>The history has this of the execution's due time.</summary>
    /// <returns>Whether nothing of it is missing any more.</returns>
    public bool Take(ExecutionId id, RecordedRange recorded, DateTimeOffset now)
    {
        if (!unrecorded.ContainsKey(id) || !executions.TryGetValue(id, out var closed)) return false;
        var found = recorded.Executions.FirstOrDefault(e => e.Id == id);
        var isWhole = found is not null && closed.Execution.Attempts.All(a => found.Attempts.Any(r => r.Id == a.Id));
        return (isWhole || recorded.TrimmedThrough >= id.Due || now - closed.At > Longest) && unrecorded.Remove(id);
    }

    private IEnumerable<EndedExecution> Steady(DateTimeOffset now, Func<SteadyEnd, bool> wanted) =>
        steady.Where(wanted).Select(end => new EndedExecution(end.ToExecution(), end.At)).Where(closed => IsKept(closed, now));

    private bool IsKept(EndedExecution closed, DateTimeOffset now) =>
        now - closed.At <= ExecutionFacts.RecordUnderWay || unrecorded.ContainsKey(closed.Execution.Id);

    // What is deleted from the history must not come back from here.
    private void Forget(JobId job)
    {
        foreach (var id in executions.Keys.Where(id => id.Job == job).ToList()) Remove(id);
        steady = new Queue<SteadyEnd>(steady.Where(end => end.Job != job));
    }

    private void Remove(ExecutionId id)
    {
        executions.Remove(id);
        unrecorded.Remove(id);
    }

    private static bool NeedsNoCompletion(JobState job, OpenExecution open) =>
        open.Attempts is [{ Phase: AttemptPhase.Ended, Result: not null } only]
        && PendingPlacement.TurnAt(job.Definition, job.Last, asked: null, only.StartAt) is null;

    // The history is told of the attempts that have a result, and of those that were not to start where the execution was cancelled.
    private static OpenExecution WithEnds(JobState job, OpenExecution open, JobEvent.ExecutionEnded end) => open with
    {
        Attempts =
        [
            .. open.Attempts.Where(a => a.Result is not null || end.Outcome == Outcome.Cancelled)
                .Select(a => a with
                {
                    StartAt = PendingPlacement.TurnAt(job.Definition, job.Last, asked: null, a.StartAt) ?? a.StartAt,
                    Phase = AttemptPhase.Ended,
                    Result = a.Result ?? new AttemptResult(Outcome.Cancelled, null, end.Reason, null, end.At),
                }),
        ],
    };
}
