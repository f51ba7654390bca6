using Akka.Event;
using Dcron.Actors.Crontabs;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Tests.Simulation;
using Dcron.Actors.Tests.Simulation.Crontabs;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Crontabs;

/// <summary>Across a node restart, every due time of a per-node line either runs once or is skipped with a
/// reason.</summary>
public sealed class LocalDowntimeSpec : IDisposable
{
    private static readonly Line Tick = new("tick", "*/10 * * * * *");

    private readonly CrontabWorld world = new();

    private IEnumerable<string> SkipReasons =>
        world.Events.OfType<JobEvent.DueTimesSkipped>().Select(skip => skip.Reason).Distinct();

    public void Dispose() => world.Dispose();

    [Fact]
    public void A_restart_from_an_outdated_saved_state_does_not_rerun_due_times()
    {
        var a = world.AddMachine("a", Tick);
        world.Run(10.25);
        var outdated = a.SavedState! with { Boot = LocalState.OutdatedBootId };
        Assert.Single(Assert.Single(outdated.Jobs).Open);
        world.Run(15);
        a.Crash();
        world.Run(10);
        a.SavedState = outdated;
        a.Start();
        world.Run(10);

        Assert.Equal([10, 20, 40], world.GetStartedSeconds(Tick.IdOn("a")));
        Assert.Equal(["node a has no record of this due time; it may have run"], SkipReasons);
    }

    [Theory]
    [InlineData(10.25, 12, false)]
    [InlineData(10.25, 82, false)]
    [InlineData(10.25, 82, true)]
    [InlineData(15, 7, true)]
    public void A_restored_state_does_not_turn_recorded_successes_into_failures(
        double copiedAt,
        double secondsUntilRestore,
        bool reboots
    )
    {
        var a = world.AddMachine("a", Tick);
        world.Run(copiedAt);
        var outdated = a.SavedState! with { Boot = LocalState.OutdatedBootId };
        world.Run(secondsUntilRestore);
        if (reboots)
            a.LosePower();
        else
            a.Crash();
        a.SavedState = outdated;
        a.Start();
        world.Run(12);

        Assert.Empty(SkipReasons);
        Assert.Equal(
            world.Starts.Select(start => (start.Id.Execution, Outcome.Succeeded)),
            world.Events.OfType<JobEvent.ExecutionEnded>().Select(end => (end.Execution, end.Outcome))
        );
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_of_a_restored_state_is_lost_if_the_scheduler_has_no_result(bool wasOnline)
    {
        var a = world.AddMachine("a", Tick with { Command = "hang" });
        world.Run(5);
        a.SetOnline(wasOnline);
        world.Run(7);
        a.LosePower();
        a.SavedState = a.SavedState! with { Boot = LocalState.OutdatedBootId };
        a.SetOnline(true);
        a.Start();
        world.Run(5);

        var end = Assert.Single(world.Events.OfType<JobEvent.ExecutionEnded>());
        Assert.Equal((Assert.Single(world.Starts).Id.Execution, Outcome.Lost), (end.Execution, end.Outcome));
    }

    [Fact]
    public void A_restart_from_an_outdated_saved_state_keeps_tracking_a_running_command()
    {
        var a = world.AddMachine("a", Tick with { Command = "hang", Overlap = OverlapPolicy.Skip });
        world.Run(15);
        a.Crash();
        a.SavedState = a.SavedState! with { Boot = LocalState.OutdatedBootId };
        a.Start();
        world.Run(20);

        Assert.Equal(Assert.Single(world.Starts).Id.Execution, Assert.Single(world.FindJob(Tick.IdOn("a"))!.Open).Id);
    }

    [Theory]
    [InlineData(false, "slow", new[] { 60, 120 })]
    [InlineData(true, "slow", new[] { 60, 120 })]
    [InlineData(false, "hang", new[] { 60 })]
    [InlineData(true, "hang", new[] { 60 })]
    public void Only_a_run_that_outlasts_a_restart_makes_the_next_due_time_overlap(
        bool isOnce,
        string command,
        int[] started
    )
    {
        var line = new Line("exclusive", "1,2 10 * * *", command) { IsOnce = isOnce, Overlap = OverlapPolicy.Skip };
        var a = world.AddMachine("a", line);
        world.Run(75);
        a.Crash();
        // The scheduler is on the same machine, so it decides nothing meanwhile.
        world.Now += TimeSpan.FromSeconds(51);
        world.FailOver();
        a.Start();
        world.Run(8);

        Assert.Equal(started, world.GetStartedSeconds(line.IdOn("a")));
        Assert.Equal(
            started.Length == 1,
            SkipReasons.Any(reason => reason.StartsWith("overlap:", StringComparison.Ordinal))
        );
    }

    [Fact]
    public void A_reboot_line_waits_indefinitely_for_the_executor()
    {
        var vpn = new Line("vpn", "@reboot").ToWatchedLine("a");
        var planner = new LocalPlanner(SimulatedScheduler.Settings, saved: null, "boot", world.Now, NoLogger.Instance);
        planner.RunRound([new WatchedCrontabs([vpn], []) { RebootJobsToStart = [vpn.Job.Name] }], world.Now);

        planner.RunRound([], world.Now.AddYears(1));

        Assert.Equal(vpn.Job.Name, Assert.Single(planner.UnfinishedRuns).Job);
    }

    [Theory]
    [InlineData(null, 30)]
    [InlineData("boot", 30)]
    [InlineData(LocalState.OutdatedBootId, 40)]
    public void Only_due_times_after_cron_stopped_remain_to_be_run(string? savedBoot, int firstDueSecond)
    {
        var start = DateTimeOffset.UnixEpoch.AddYears(50);
        var scan = new WatchedCrontabs([Tick.ToWatchedLine("a")], []) { HasCronDaemonRunSinceLastLock = true };
        var earlier = new LocalPlanner(SimulatedScheduler.Settings, saved: null, "boot", start, NoLogger.Instance);
        earlier.RunRound([scan], start);
        var saved = savedBoot is null ? null : earlier.State with { Boot = savedBoot };
        var now = start.AddSeconds(35);
        var planner = new LocalPlanner(SimulatedScheduler.Settings, saved, "boot", now, NoLogger.Instance);

        planner.RunRound([scan with { CronStoppedAt = start.AddSeconds(21) }], now);

        var job = Assert.Single(planner.State.Jobs);
        Assert.Equal(start.AddSeconds(firstDueSecond), job.Open.IsEmpty ? job.NextDue : job.Open[0].Id.Due);
    }

    [Fact]
    public void Due_times_that_a_drain_skipped_name_the_drain()
    {
        world.AddMachine("a", Tick);
        world.Run(2);
        world.Scheduler.Tell(Drains.None.With(new Drain("a", "", "", world.Now)));
        world.Run(100);
        world.Scheduler.Tell(Drains.None);
        world.Run(5);

        Assert.NotEmpty(SkipReasons);
        Assert.All(SkipReasons, reason => Assert.Contains("had been drained", StoredReason.ToDisplayText(reason)));
    }

    [Fact]
    public void After_a_long_drain_only_the_last_minutes_due_times_run()
    {
        var a = world.AddMachine("a", Tick);
        world.Run(10.25);
        var executor = Assert.Single(Assert.Single(a.SavedState!.Jobs).Open).Attempts[0].On;
        world.Run(5);
        a.Tell(new NodeLeaving(executor));
        world.Run(80);
        a.Crash();
        a.Start();
        world.Run(3);

        Assert.Equal([10, 40, 50, 60, 70, 80, 90], world.GetStartedSeconds(Tick.IdOn("a")));
        Assert.Equal(["misfire: its node was stopping; the policy is skip"], SkipReasons);
    }

    [Theory]
    [InlineData("tick")]
    [InlineData("renamed")]
    public void The_saved_state_has_no_command_that_was_removed_from_the_crontab(string name)
    {
        var typed = (Tick with { Command = "login Quince" }).ToWatchedLine("a");
        var planner = new LocalPlanner(SimulatedScheduler.Settings, saved: null, "boot", world.Now, NoLogger.Instance);
        planner.RunRound([new WatchedCrontabs([typed], [])], world.Now);

        planner.RunRound([new WatchedCrontabs([new Line(name, "*/10 * * * * *").ToWatchedLine("a")], [])], world.Now);

        var job = Assert.Single(planner.State.Jobs);
        Assert.NotEqual(typed.Job.Work, job.Definition.Work);
        Assert.Empty(job.EarlierDefinitions);
        Assert.Empty(planner.State.Removed);
    }
}
