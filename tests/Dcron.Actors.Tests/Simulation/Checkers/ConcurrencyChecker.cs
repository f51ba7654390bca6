using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantees: a job that forbids overlap never runs two executions at once, and the running attempts of the
/// pool never exceed its concurrency limit.</summary>
internal sealed class ConcurrencyChecker(JournalReader journal, AdoptionChecker adoption)
{
    private readonly Dictionary<AttemptId, ArmedAttempt> runningAttempts = [];

    public void CheckAndRecordStart(ArmedAttempt attempt, DateTimeOffset now)
    {
        CheckLimit(attempt, now);
        CheckOverlap(attempt, now);
        runningAttempts[attempt.Id] = attempt;
    }

    public void RecordStopped(AttemptId id) => runningAttempts.Remove(id);

    /// <summary>Whether the queue of a waiting attempt is moving: since the given time, an execution of its job or an
    /// earlier execution under the same limit has ended, or an execution ahead of it has planned a retry. The
    /// caller must allow enough time for one attempt and its retry delay.</summary>
    public bool IsQueueMoving(OpenAttempt waiting, DateTimeOffset since)
    {
        var job = waiting.Id.Execution.Job;
        bool IsAhead(ExecutionId id) => id.Due <= waiting.StartAt && (id.Job == job || AreInPool(id.Job, job));
        return journal
            .Events.Where(e => e.At > since)
            .Any(e =>
                e switch
                {
                    JobEvent.ExecutionEnded end => end.Job == job || IsAhead(end.Execution),
                    // An execution with retries can outlast the period without being stuck.
                    JobEvent.AttemptPlanned retry => retry.Execution != waiting.Id.Execution
                        && IsAhead(retry.Execution),
                    _ => false,
                }
            );
    }

    private void CheckLimit(ArmedAttempt attempt, DateTimeOffset now)
    {
        if (!IsInPool(attempt))
            return;
        var others = runningAttempts
            .Values.Where(o => o.Id != attempt.Id && IsInPool(o) && !journal.HasFinished(o.Id))
            .Select(o => o.Id)
            .ToList();
        Require(
            others.Count < SimulatedScheduler.Slots,
            $"{attempt.Id} started at {now:O} beside {string.Join(" and ", others)}, and {SimulatedScheduler.Slots} may run at once:\n{journal.DescribeEvents(attempt.Id.Execution)}"
        );
    }

    private void CheckOverlap(ArmedAttempt attempt, DateTimeOffset now)
    {
        var id = attempt.Id;
        var others = runningAttempts
            .Keys.Where(o => o.Execution.Job == id.Execution.Job && o.Execution != id.Execution)
            .ToList();
        if (others.Count > 0 && ForbidsOverlap(attempt) && !IsForced(id.Execution))
        {
            var isPerNode = journal.GetDefinitionsSincePlanning(id.Execution).Any(d => d.Target.Independent);
            foreach (var other in others.Where(other => !isPerNode || other.Node == id.Node))
                Require(
                    IsForced(other.Execution) || (!adoption.IsFenced(other) && journal.HasFinished(other)),
                    $"{id} started at {now:O} while {other} ran, and the job forbids overlap:\n{journal.DescribeEvents(id.Execution)}\nand\n{journal.DescribeEvents(other.Execution)}"
                );
        }
    }

    // The limit applies only if the job has been in the pool since the execution was planned; earlier executions and
    // their retries stay unlimited.
    private bool IsInPool(ArmedAttempt attempt)
    {
        var events = journal.Events.Where(e => e.Job == attempt.Id.Execution.Job).ToList();
        var planned = events.FindLastIndex(e =>
            e is JobEvent.ExecutionPlanned p && p.Execution == attempt.Id.Execution
        );
        var lastPutBeforePlan = events.FindLastIndex(planned, e => e is JobEvent.Put);
        var definitions = events.Skip(lastPutBeforePlan).OfType<JobEvent.Put>().Select(put => put.Definition);
        return definitions.All(definition => SimulatedScheduler.Pool.IsSetOn(definition));
    }

    private bool AreInPool(params JobId[] jobs) =>
        jobs.All(job =>
            SimulatedScheduler.Pool.IsSetOn(journal.Events.OfType<JobEvent.Put>().Last(e => e.Job == job).Definition)
        );

    private bool IsForced(ExecutionId id) =>
        journal.Events.Any(e => e is JobEvent.ExecutionPlanned { IgnoresOverlapPolicy: true } x && x.Execution == id);

    // Whether the attempt's revision and all later ones forbid overlap. An edit that allows overlap also applies to
    // older attempts that have not been revoked yet.
    private bool ForbidsOverlap(ArmedAttempt attempt)
    {
        var puts = journal.Events.OfType<JobEvent.Put>().Where(e => e.Job == attempt.Id.Execution.Job).ToList();
        return puts.Skip(puts.FindLastIndex(e => e.Revision == attempt.Revision))
            .All(e => e.Definition.Overlap != OverlapPolicy.Allow);
    }
}
