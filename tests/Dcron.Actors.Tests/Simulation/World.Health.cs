using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee P10: no start is missed silently, and a healthy cluster reports no problem.
internal sealed partial class World
{
    private static StallTimes Times => new(SimulatedScheduler.Settings.StallAfter);

    private int? ordersUntilDrop;
    private ArmedAttempt? dropped;
    private DateTimeOffset expectedStart;

    /// <summary>Whether this arm order is the one to drop.</summary>
    public bool ShouldDropOrder(ArmedAttempt attempt)
    {
        if (ordersUntilDrop-- != 0)
            return false;
        dropped = attempt;
        expectedStart = Instants.Later(attempt.StartAt, Now);
        return true;
    }

    /// <summary>
    /// Drops one arm order in a settled cluster and checks that this is detected. Time advances in long steps, because
    /// no other fault occurs.
    /// </summary>
    /// <param name="ordersBeforeDrop">The number of arm orders that are delivered before the dropped one.</param>
    /// <returns>True if the health check detected the dropped attempt, and false if it ended or was held back for
    /// another reason.</returns>
    public bool CheckHealth(int ordersBeforeDrop)
    {
        var partition = scheduler.Partition;
        // A backlog under a limit is a real problem.
        var free = partition
            .Jobs.All.Where(job => !partition.Slots.IsLimited(job.Definition))
            .Select(job => job.Name)
            .ToHashSet();
        var misses = partition.SampleWork(Now).Misses.RemoveAll(miss => !free.Contains(miss.Job));
        GuaranteeChecker.Require(
            misses.IsEmpty,
            $"A healthy cluster has problems: {string.Join(", ", misses)}\n{SimulatedScheduler.Describe(partition)}"
        );

        ordersUntilDrop = ordersBeforeDrop;
        for (var until = Now + SimulatedScheduler.Settings.ArmAhead + TimeSpan.FromMinutes(1); Now < until; )
        {
            Advance(Times.SampleInterval, 100);
            Persist();
            ExchangeMessages(100);
            partition.SampleWork(Now);
            if (dropped is null)
                continue;
            var job = partition.Jobs.Find(dropped.Id.Execution.Job);
            if (job?.Find(dropped.Id.Execution)?.Find(dropped.Id) is not { IsFinished: false } || job.Pause is not null)
                return false;
            if (partition.Outcomes.ProblemOf(job, Now) is not null)
                return true;
            // The attempt is queued behind a backlog, so it is not expected to start yet.
            var ahead = job.Open.Where(open =>
                open.Due < dropped.Id.Execution.Due
                || open.Attempts.Any(one => !one.IsFinished && one.StartAt < dropped.StartAt)
            );
            if (
                job.Definition.Overlap == OverlapPolicy.Queue
                && ahead.Any(open => open.Due < Now - Times.LateThreshold)
            )
                return false;
            until = expectedStart + TimeSpan.FromMinutes(1);
        }

        GuaranteeChecker.Require(
            dropped is null,
            $"Nothing noticed that {dropped?.Id} never started:\n{SimulatedScheduler.Describe(partition)}"
        );
        return false;
    }
}
