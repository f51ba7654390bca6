using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: each dependent job records each upstream result once, and its due time ran once, was skipped or
/// is waiting.</summary>
internal sealed class DependencyChecker(JournalReader journal)
{
    public void CheckDependents(JobTable jobs)
    {
        var events = journal.Events.ToList();
        var replacedSuffixes = events
            .OfType<JobEvent.ExecutionPlanned>()
            .Where(e => e.ReplacedSuffix is not null)
            .ToDictionary(e => e.Execution, e => e.ReplacedSuffix!);
        foreach (var end in events.OfType<JobEvent.ExecutionEnded>())
        {
            // A manual rerun is reported to dependent jobs as the execution that it replaces.
            if (replacedSuffixes.TryGetValue(end.Execution, out var suffix))
            {
                foreach (var dependent in end.Dependents)
                    CheckRunsOnce(events, end.Execution with { Job = dependent, Suffix = suffix });
                continue;
            }

            foreach (var dependent in end.Dependents)
            {
                // A dependent job does not receive results from before its creation.
                if (jobs.Find(dependent) is not { } job || GetEffectiveTime(events, end) < job.CreatedAt)
                    continue;
                var isUndelivered =
                    jobs.Find(end.Job)
                        ?.ParentOutbox.Undelivered.Any(u =>
                            u.Due == end.Execution.Due
                            && u.Suffix == end.Execution.Suffix
                            && u.Dependents.Contains(dependent)
                        ) == true;
                // A record without an epoch stands in for a paused parent, whose result may still follow by catch-up.
                var receipts = events
                    .OfType<JobEvent.ParentEnded>()
                    .Count(e => e.Job == dependent && e.Parent == end.Execution && e is { Again: false, Epoch: not 0 });
                Require(
                    isUndelivered ? receipts <= 1 : receipts == 1,
                    $"{dependent} heard {receipts} times of {end.Execution}, owed: {isUndelivered}:\n{journal.DescribeEvents(end.Execution)}\nand\n{journal.DescribeEvents(end.Execution with { Job = dependent })}"
                );
                if (receipts == 1)
                    CheckSettled(events, job, end.Execution);
            }
        }
    }

    // A run that never started counts from its due time, unless it followed an upstream run.
    private static DateTimeOffset GetEffectiveTime(List<JobEvent> events, JobEvent.ExecutionEnded end) =>
        end.Outcome == Outcome.Skipped
        && !events.Exists(e =>
            e is JobEvent.ExecutionPlanned { Trigger: Trigger.After } p && p.Execution == end.Execution
        )
            ? Instants.Earlier(end.At, end.Execution.Due)
            : end.At;

    private void CheckRunsOnce(List<JobEvent> events, ExecutionId id)
    {
        var runs = events.OfType<JobEvent.ExecutionPlanned>().Count(e => e.Execution == id);
        Require(runs <= 1, $"{id} ran {runs} times:\n{journal.DescribeEvents(id)}");
    }

    private void CheckSettled(List<JobEvent> events, JobState job, ExecutionId parent)
    {
        var id = parent with { Job = job.Name };
        var runs = events.OfType<JobEvent.ExecutionPlanned>().Count(e => e.Execution == id);
        var skips = events
            .OfType<JobEvent.JoinSkipped>()
            .Count(e => e.Job == job.Name && e.Due == id.Due && e.Suffix == id.Suffix);
        var waits = job.DependentInbox.FindJoin(id.Due, id.Suffix) is { Settled: false };
        var isSettled = runs + skips > 0;
        Require(
            runs <= 1 && isSettled != waits,
            $"{id} ran {runs} times, was skipped {skips} times, waits: {waits}:\n{journal.DescribeEvents(id)}"
        );
    }
}
