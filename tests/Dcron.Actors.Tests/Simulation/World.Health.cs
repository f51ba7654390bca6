using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Health;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Simulation;

// Guarantee P10: no start is missed in silence, and a healthy cluster has no problem.
internal sealed partial class World
{
    private static StallTimes Times => new(SimulatedScheduler.Settings.StallAfter);

    private int? ordersUntilDrop;
    private ArmedAttempt? dropped;
    private DateTimeOffset expectedStart;

    /// <summary>Whether this start order is the one that is lost.</summary>
    public bool Drops(ArmedAttempt attempt)
    {
        if (ordersUntilDrop-- != 0) return false;
        dropped = attempt;
        expectedStart = Instants.Later(attempt.StartAt, Now);
        return true;
    }

    /// <summary>Call it when the world has settled. It takes long steps, since nothing but the one fault happens.</summary>
    /// <param name="which">How many start orders arrive before the one that is dropped.</param>
    /// <returns>Whether the dropped attempt had to be found, because nothing else ended it.</returns>
    public bool CheckHealth(int which)
    {
        var partition = scheduler.Partition;
        // A backlog under a limit is a real problem.
        var free = partition.Jobs.All.Where(job => !partition.Slots.IsLimited(job.Definition)).Select(job => job.Name).ToHashSet();
        var misses = partition.SampleWork(Now).Misses.RemoveAll(miss => !free.Contains(miss.Job));
        Promises.Require(misses.IsEmpty, $"A healthy cluster has problems: {string.Join(", ", misses)}\n{SimulatedScheduler.Describe(partition)}");

        ordersUntilDrop = which;
        for (var until = Now + SimulatedScheduler.Settings.ArmAhead + TimeSpan.FromMinutes(1); Now < until;)
        {
            Pass(Times.Interval, 100);
            Persist();
            Exchange(100);
            partition.SampleWork(Now);
            if (dropped is null) continue;
            var job = partition.Jobs.Find(dropped.Id.Execution.Job);
            if (job?.Find(dropped.Id.Execution)?.Find(dropped.Id) is not { IsOver: false } || job.Pause is not null) return false;
            if (partition.Outcomes.ProblemOf(job, Now) is not null) return true;
            // In a backlog, its turn has not come.
            var ahead = job.Open.Where(open => open.Due < dropped.Id.Execution.Due || open.Attempts.Any(one => !one.IsOver && one.StartAt < dropped.StartAt));
            if (job.Definition.Overlap == OverlapPolicy.Queue && ahead.Any(open => open.Due < Now - Times.Late)) return false;
            until = expectedStart + TimeSpan.FromMinutes(1);
        }

        Promises.Require(dropped is null, $"Nothing noticed that {dropped?.Id} never started:\n{SimulatedScheduler.Describe(partition)}");
        return false;
    }
}
