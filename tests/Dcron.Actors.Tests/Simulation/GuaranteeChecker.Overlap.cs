using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee: a job that forbids overlap never runs two executions at once, and a killed execution is not retried.
internal sealed partial class GuaranteeChecker
{
    private readonly Dictionary<AttemptId, ArmedAttempt> running = [];

    public void RecordStopped(AttemptId id) => running.Remove(id);

    /// <summary>
    /// Whether the queue of a waiting attempt is moving: since the given time, an execution of its job or an earlier
    /// one under the same limit has ended. An execution takes at most three attempts plus their retry delays.
    /// </summary>
    public bool IsQueueMoving(OpenAttempt waiting, DateTimeOffset since) =>
        Events()
            .OfType<JobEvent.ExecutionEnded>()
            .Where(end => end.At > since)
            .Any(end =>
            {
                var job = waiting.Id.Execution.Job;
                if (end.Job == job)
                    return true;
                return end.Execution.Due <= waiting.StartAt && AreInPool(end.Job, job);
            });

    private void CheckOverlapAndRecord(ArmedAttempt attempt, DateTimeOffset now)
    {
        var id = attempt.Id;
        var others = running
            .Keys.Where(o => o.Execution.Job == id.Execution.Job && o.Execution != id.Execution)
            .ToList();
        if (others.Count > 0 && ForbidsOverlap(attempt) && !IsForced(id.Execution))
        {
            foreach (var other in others)
                Require(
                    IsForced(other.Execution) || (!fenced.Contains(other) && HasFinished(other)),
                    $"{id} started at {now:O} while {other} ran, and the job forbids overlap:\n{DescribeEvents(id.Execution)}\nand\n{DescribeEvents(other.Execution)}"
                );
        }

        running[id] = attempt;
    }

    // Includes lost attempts, which may still run on an unreachable node without the scheduler being able to know.
    private bool HasFinished(AttemptId id) => Events().Any(e => e is JobEvent.AttemptFinished x && x.Attempt == id);

    private bool IsForced(ExecutionId id) =>
        Events().Any(e => e is JobEvent.ExecutionPlanned { Forced: true } x && x.Execution == id);

    // An edit that allows overlap also allows it with attempts that have not been revoked yet.
    private bool ForbidsOverlap(ArmedAttempt attempt)
    {
        var puts = Events().OfType<JobEvent.Put>().Where(e => e.Job == attempt.Id.Execution.Job).ToList();
        return puts.Skip(puts.FindLastIndex(e => e.Revision == attempt.Revision))
            .All(e => e.Definition.Overlap != OverlapPolicy.Allow);
    }

    private JobDefinition GetDefinition(ArmedAttempt attempt) =>
        Events()
            .OfType<JobEvent.Put>()
            .Last(e => e.Job == attempt.Id.Execution.Job && e.Revision == attempt.Revision)
            .Definition;

    private void CheckKills()
    {
        var killed = new HashSet<ExecutionId>();
        foreach (var e in Events())
        {
            switch (e)
            {
                case JobEvent.ExecutionKilled x:
                    killed.Add(x.Execution);
                    break;
                case JobEvent.AttemptPlanned x:
                    Require(
                        !killed.Contains(x.Execution),
                        $"{x.Execution} was killed and is tried again:\n{DescribeEvents(x.Execution)}"
                    );
                    break;
                case JobEvent.AttemptMoved { To: not null } x:
                    Require(
                        !killed.Contains(x.From.Execution),
                        $"{x.From} was killed and moves on:\n{DescribeEvents(x.From.Execution)}"
                    );
                    break;
            }
        }
    }
}
