using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee: the running attempts of the pool never exceed its concurrency limit.
internal sealed partial class GuaranteeChecker
{
    private void CheckLimit(ArmedAttempt attempt, DateTimeOffset now)
    {
        if (!IsInPool(attempt))
            return;
        var others = running
            .Values.Where(o => o.Id != attempt.Id && IsInPool(o) && !HasFinished(o.Id))
            .Select(o => o.Id)
            .ToList();
        Require(
            others.Count < SimulatedScheduler.Slots,
            $"{attempt.Id} started at {now:O} beside {string.Join(" and ", others)}, and {SimulatedScheduler.Slots} may run at once:\n{DescribeEvents(attempt.Id.Execution)}"
        );
    }

    // The limit applies only if the job has been in the pool since the execution was planned; earlier executions and
    // their retries stay unlimited. Multi-node jobs are exempt, because one that needs more slots than exist takes all
    // of them and still runs.
    private bool IsInPool(ArmedAttempt attempt)
    {
        var events = Events().Where(e => e.Job == attempt.Id.Execution.Job).ToList();
        var planned = events.FindLastIndex(e =>
            e is JobEvent.ExecutionPlanned p && p.Execution == attempt.Id.Execution
        );
        var lastPutBeforePlan = events.FindLastIndex(planned, e => e is JobEvent.Put);
        var definitions = events.Skip(lastPutBeforePlan).OfType<JobEvent.Put>().Select(put => put.Definition);
        return definitions.All(definition =>
            SimulatedScheduler.Pool.IsSetOn(definition) && definition.Target.Nodes == 1
        );
    }

    private bool AreInPool(params JobId[] jobs) =>
        jobs.All(job =>
            SimulatedScheduler.Pool.IsSetOn(Events().OfType<JobEvent.Put>().Last(e => e.Job == job).Definition)
        );
}
