using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Simulation.Guarantee;

namespace Dcron.Actors.Tests.Simulation.Checkers;

/// <summary>Guarantee P10: no start is missed silently, and a healthy cluster reports no problem.</summary>
internal sealed class DroppedStartChecker(World world)
{
    private static readonly StallThresholds Times = new(SimulatedScheduler.Settings.StallThreshold);

    private int ordersUntilDrop;
    private ArmedAttempt? droppedAttempt;
    private DateTimeOffset expectedStart;

    /// <summary>
    /// Drops one arm order in a settled cluster and checks that this is detected. Time advances in long steps, because
    /// no other fault occurs.
    /// </summary>
    /// <param name="ordersBeforeDrop">The number of arm orders that are delivered before the dropped one.</param>
    /// <returns>True if the health check detected the dropped attempt, and false if it ended or was held back for
    /// another reason.</returns>
    public bool DropOrderAndCheckDetection(int ordersBeforeDrop)
    {
        var partition = world.Partition;
        // Exclude jobs under a concurrency limit, because their backlog is rightly reported as a problem.
        var unlimitedJobs = partition
            .Jobs.AllJobs.Where(job => !partition.SlotState.HasConcurrencyLimit(job.Definition))
            .Select(job => job.Name)
            .ToHashSet();
        var misses = partition.SampleWork(world.Now).MissedRuns.RemoveAll(miss => !unlimitedJobs.Contains(miss.Job));
        // So is the queue of a job whose commands take longer than its interval.
        misses = misses.RemoveAll(miss =>
            miss.Reason is MissReason.QueueFull or MissReason.Hung
            && partition.Jobs.Find(miss.Job)!.Open.Count(open => open.Due < world.Now - Times.LateThreshold) >= 3
        );
        Require(
            misses.IsEmpty,
            $"A healthy cluster has problems: {string.Join(", ", misses)}\n{SimulatedScheduler.Describe(partition)}"
        );

        ordersUntilDrop = ordersBeforeDrop;
        world.ShouldDropOrder = ShouldDropOrder;
        var until = world.Now + SimulatedScheduler.Settings.ArmAhead + TimeSpan.FromMinutes(1);
        while (world.Now < until)
        {
            world.Advance(Times.SampleInterval, 100);
            world.PersistRound();
            world.ExchangeMessages(100);
            partition.SampleWork(world.Now);
            if (droppedAttempt is null)
                continue;
            var job = partition.Jobs.Find(droppedAttempt.Id.Execution.Job);
            if (
                job?.FindOpenExecution(droppedAttempt.Id.Execution)?.FindAttempt(droppedAttempt.Id)
                    is not { IsFinished: false }
                || job.Pause is not null
            )
                return false;
            if (partition.OutcomeMonitor.GetCurrentProblem(job, world.Now) is not null)
                return true;
            // The attempt is queued behind a backlog, so it is not expected to start yet.
            var ahead = job.Open.Where(open =>
                open.Due < droppedAttempt.Id.Execution.Due
                || open.Attempts.Any(one => !one.IsFinished && one.StartAt < droppedAttempt.StartAt)
            );
            var backlog = ahead.Count(open => open.Due < world.Now - Times.LateThreshold);
            // An edit to another overlap policy leaves the existing queue in place.
            if (
                job.Definition.Overlap != OverlapPolicy.Allow
                && backlog >= (job.Definition.Overlap == OverlapPolicy.Queue ? 1 : 3)
            )
                return false;
            until = expectedStart + TimeSpan.FromMinutes(1);
        }

        Require(
            droppedAttempt is null,
            $"Nothing noticed that {droppedAttempt?.Id} never started:\n{SimulatedScheduler.Describe(partition)}"
        );
        return false;
    }

    private bool ShouldDropOrder(ArmedAttempt attempt)
    {
        if (ordersUntilDrop-- != 0)
            return false;
        droppedAttempt = attempt;
        expectedStart = Instants.Later(attempt.StartAt, world.Now);
        return true;
    }
}
