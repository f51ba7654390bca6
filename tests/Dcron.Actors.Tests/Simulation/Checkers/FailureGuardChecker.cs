using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee: a job with pauseAfterFailures never places more executions than it has failures left, and is
/// paused at the last failure.</summary>
internal sealed class FailureGuardChecker(JournalReader journal)
{
    /// <returns>How often the guard paused a job.</returns>
    public int CheckFailureGuard()
    {
        var pauses = 0;
        foreach (var events in journal.Events.GroupBy(e => e.Job))
        {
            var job = (JobState?)null;
            var mustPause = false;
            foreach (var e in events)
            {
                Require(
                    mustPause == e is JobEvent.Paused { By: Pause.FailureGuardAuthor },
                    $"{e} follows {job?.ConsecutiveFailures} failures"
                );
                if (mustPause)
                    pauses++;
                var before = job;
                job = JobState.Apply(job, e);
                mustPause = false;
                if (job is not { Deleted: false, Definition.PauseAfterFailures: > 0 and var limit })
                    continue;

                mustPause =
                    e is JobEvent.ExecutionEnded
                    && job.ConsecutiveFailures > before!.ConsecutiveFailures
                    && job.ConsecutiveFailures >= limit
                    && job.Pause is not { Rule: null, Until: null };
                var placed = ListPlaced(job);
                if (
                    placed.Find(open => !open.Forced && !ListPlaced(before).Exists(old => old.Id == open.Id))
                    is not { } added
                )
                    continue;

                var isAllowed =
                    placed.Count <= Math.Max(1, limit - job.ConsecutiveFailures)
                    && (added.IsManual || (job.Pause is null && added.Due <= e.At));
                Require(
                    isAllowed,
                    $"{added.Id} got a node as one of {placed.Count}, after {job.ConsecutiveFailures} of {limit} failures:\n{journal.DescribeEvents(added.Id)}"
                );
            }
        }

        return pauses;

        static List<OpenExecution> ListPlaced(JobState? job) =>
            [
                .. (job?.Open ?? []).Where(open =>
                    !job!.BelongsToDeletedJob(open.Id) && open.Attempts.Any(attempt => attempt.Id.Node.Length > 0)
                ),
            ];
    }
}
