using Akka.Event;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Tests.Simulation;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Crontabs;

/// <summary>Due times between cron's stop and the node's start run once, also on a slow machine. cron stops one second
/// before the daily line is due.</summary>
public sealed class CronSwapSpec : IDisposable
{
    private static readonly Line Daily = new("daily", "1 10 * * *"),
        Minutely = new("minutely", "* * * * *");

    private readonly CrontabWorld world = new();

    private IEnumerable<string> SkipReasons =>
        world.Events.OfType<JobEvent.DueTimesSkipped>().Select(skip => skip.Reason).Distinct();

    public void Dispose() => world.Dispose();

    [Theory]
    [InlineData(false, 10, new[] { 60 })]
    [InlineData(false, 67, new[] { 60, 120 })]
    [InlineData(false, 170, new[] { 60, 120, 180 })]
    [InlineData(true, 10, new[] { 60 })]
    [InlineData(true, 67, new[] { 60, 120 })]
    [InlineData(true, 170, new[] { 60, 120, 180 })]
    public void Every_due_time_of_the_swap_runs_and_is_recorded(bool isOnce, int swapSeconds, int[] minutes)
    {
        var (daily, minutely) = (Daily with { IsOnce = isOnce }, Minutely with { IsOnce = isOnce });
        Swap(swapSeconds, daily, minutely);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(daily.IdOn("a")));
        Assert.Equal(minutes, world.GetStartedSeconds(minutely.IdOn("a")).Order());
        Assert.Empty(SkipReasons);
        Assert.Equal(
            Enumerable.Repeat(Outcome.Succeeded, minutes.Length + 1),
            world.Events.OfType<JobEvent.ExecutionEnded>().Select(end => end.Outcome)
        );
        world.CheckRecovery();
    }

    [Fact]
    public void A_due_time_of_the_swap_waits_for_an_executor_that_starts_slowly()
    {
        StopCron(secondsUntilStart: 50);
        var scan = new WatchedCrontabs([Daily.ToWatchedLine("a")], []) { CronStoppedAt = world.CronStoppedAt };
        var planner = new LocalPlanner(SimulatedScheduler.Settings, saved: null, "boot", world.Now, NoLogger.Instance);
        planner.RunRound([scan], world.Now);

        planner.RunRound([], world.Now.AddSeconds(27));

        Assert.Equal(CrontabWorld.Origin.AddMinutes(1), Assert.Single(planner.UnfinishedRuns).Execution.Due);
    }

    [Fact]
    public void After_three_minutes_the_due_time_is_skipped_and_the_reason_names_the_node()
    {
        Swap(181, Daily);
        world.Run(5);

        Assert.Empty(world.Starts);
        Assert.Equal(["misfire: its node was not running; the policy is skip"], SkipReasons);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_line_that_forbids_overlap_runs_one_due_time(bool isOnce)
    {
        var line = Minutely with { IsOnce = isOnce, Overlap = OverlapPolicy.Skip };
        Swap(130, line);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Theory]
    [InlineData(false, "restart")]
    [InlineData(true, "restart")]
    [InlineData(true, "failover")]
    [InlineData(true, "rollback")]
    [InlineData(true, "empty store")]
    public void The_catch_up_is_not_repeated(bool isOnce, string fault)
    {
        var line = Daily with { IsOnce = isOnce };
        var a = Swap(67, line);
        world.Run(5);
        if (fault == "restart")
        {
            a.Crash();
            a.Start();
        }
        else if (fault == "rollback")
            world.RollBack(seconds: 10);
        else
            world.FailOver(restored: fault == "empty store");
        world.Run(15);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Fact]
    public void A_second_swap_catches_up_only_saved_lines_that_are_unchanged_and_not_paused()
    {
        var (paused, edited) = (Daily with { Name = "paused" }, Daily with { Name = "edited" });
        var a = world.AddMachine("a", Daily, paused, edited, Daily with { Name = "removed" });
        world.Run(2);
        world.Ask(new JobCommand.Pause(paused.IdOn("a"), "audit"));
        a.Crash();
        a.WriteCrontab(Daily, paused, edited with { Schedule = "0 12 * * *" });
        StopCron(secondsUntilStart: 67);
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.Equal(Daily.IdOn("a"), Assert.Single(world.Starts).Id.Execution.Job);
    }

    private Machine Swap(int seconds, params Line[] lines)
    {
        StopCron(seconds);
        var machine = world.AddMachine("a", lines);
        world.CronStoppedAt = null;
        return machine;
    }

    private void StopCron(int secondsUntilStart)
    {
        var stop = CrontabWorld.Origin.AddSeconds(59);
        world.CronStoppedAt = stop;
        world.Run((stop - world.Now).TotalSeconds + secondsUntilStart);
    }
}
