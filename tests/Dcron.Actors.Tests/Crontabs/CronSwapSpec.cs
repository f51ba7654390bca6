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

    [Theory]
    [InlineData("boot", 20, true)]
    [InlineData("boot", 3600, false)]
    [InlineData("next boot", 20, false)]
    public void A_waiting_catch_up_survives_only_a_short_restart(string boot, int downSeconds, bool survives)
    {
        StopCron(secondsUntilStart: 67);
        var scan = new WatchedCrontabs([Daily.ToWatchedLine("a")], []);
        var first = new LocalPlanner(SimulatedScheduler.Settings, saved: null, "boot", world.Now, NoLogger.Instance);
        first.RunRound([scan with { CronStoppedAt = world.CronStoppedAt }], world.Now);
        var later = world.Now.AddSeconds(downSeconds);
        var second = new LocalPlanner(SimulatedScheduler.Settings, first.State, boot, later, NoLogger.Instance);

        var results = second.RunRound([scan], later).Results;

        Assert.Equal(survives, second.UnfinishedRuns.Any());
        Assert.Equal(survives ? [] : [Outcome.Skipped], results.Runs.Select(run => run.FinalOutcome!.Outcome));
    }

    [Theory]
    [InlineData(false, "its node was not running")]
    [InlineData(true, "no scheduler or no store was there to start it")]
    public void After_three_minutes_the_due_time_is_skipped_with_its_cause(bool isOnce, string cause)
    {
        Swap(181, Daily with { IsOnce = isOnce });
        world.Run(5);

        Assert.Empty(world.Starts);
        Assert.Equal([$"misfire: {cause}; the policy is skip"], SkipReasons);
    }

    [Fact]
    public void A_queue_of_catch_ups_keeps_its_limit()
    {
        var line = new Line("frequent", "* * * * * *", "hang") { Overlap = OverlapPolicy.Queue };
        Swap(170, line);
        world.Run(1);

        Assert.InRange(Assert.Single(world.Machines[0].SavedState!.Jobs).Open.Length, 100, 101);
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

    [Theory]
    [InlineData(10)]
    [InlineData(67)]
    public void A_second_swap_catches_up_the_lines_as_they_are_now_unless_they_are_paused(int swapSeconds)
    {
        var (paused, later) = (Daily with { Name = "paused" }, Daily with { Name = "later" });
        var (earlier, retried) = (Daily with { Name = "earlier" }, Daily with { Name = "retried" });
        const string noon = "0 12 * * *";
        var a = world.AddMachine(
            "a",
            Daily,
            paused,
            later,
            earlier with
            {
                Schedule = noon,
            },
            retried,
            Daily with
            {
                Name = "removed",
            }
        );
        world.Run(2);
        world.Ask(new JobCommand.Pause(paused.IdOn("a"), "audit"));
        a.Crash();
        a.WriteCrontab(Daily, paused, later with { Schedule = noon }, earlier, retried with { Attempts = 2 });
        StopCron(swapSeconds);
        a.Start(cronHasRun: true);
        world.Run(5);

        var caughtUp = new[] { Daily, earlier, retried }.Select(line => line.IdOn("a")).ToHashSet();
        Assert.Equal(caughtUp, world.Starts.Select(start => start.Id.Execution.Job).ToHashSet());
        Assert.Equal(caughtUp, world.Events.OfType<JobEvent.ExecutionEnded>().Select(end => end.Job).ToHashSet());
        Assert.DoesNotContain(world.Events.OfType<JobEvent.DueTimesSkipped>(), skip => caughtUp.Contains(skip.Job));
        world.CheckRecovery();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_second_swap_does_not_repeat_what_cron_has_just_run(bool isOnce)
    {
        var line = Minutely with { IsOnce = isOnce };
        var a = world.AddMachine("a", line);
        world.Run(2);
        a.Crash();
        world.Run(61);
        a.CronRanUntil = world.CronStoppedAt = world.Now;
        world.Run(2);
        a.Start(cronHasRun: true);
        world.Run(60);

        Assert.Equal([120], world.GetStartedSeconds(line.IdOn("a")));
        Assert.Contains(
            SkipReasons.Concat(world.Events.OfType<JobEvent.ExecutionEnded>().Select(end => end.Reason)),
            reason =>
                reason.Contains("cron was in charge", StringComparison.Ordinal)
                && StoredReason.Classify(reason) == MissReason.NoRecord
        );
    }

    [Fact]
    public void A_once_line_forgets_a_swap_when_cron_has_run_again()
    {
        var line = Daily with { IsOnce = true };
        StopCron(secondsUntilStart: 0.5);
        var a = world.AddMachine("a", isOnline: false, line);
        world.CronStoppedAt = null;
        world.Run(0.25);
        a.Crash();
        world.Run(30);
        a.SetOnline(true);
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.NotNull(world.FindJob(line.IdOn("a")));
        Assert.Empty(world.Starts);
        Assert.Empty(SkipReasons);
    }

    [Fact]
    public void A_second_swap_catches_up_a_once_line_whose_job_was_removed()
    {
        var line = Daily with { IsOnce = true };
        var a = world.AddMachine("a", line);
        world.Run(2);
        a.Crash();
        a.WatchesCrontabs = false;
        a.Start();
        world.Run(15);
        Assert.Null(world.FindJob(line.IdOn("a")));
        a.Crash();
        a.WatchesCrontabs = true;
        StopCron(secondsUntilStart: 67);
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_once_line_does_not_repeat_what_another_node_ran_during_the_swap(bool hasTrash)
    {
        if (!hasTrash)
            world.SchedulerSettings = SimulatedScheduler.Settings with { DeletedJobRetention = TimeSpan.Zero };
        world.FailOver();
        var line = Daily with { IsOnce = true };
        var b = world.AddMachine("b", line);
        StopCron(secondsUntilStart: 20);
        b.WriteCrontab();
        world.Run(20);
        Assert.Null(world.FindJob(line.IdOn("a")));
        world.FailOver();

        world.AddMachine("a", line);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
        Assert.Empty(SkipReasons);
    }

    [Fact]
    public void A_deletion_by_a_clock_that_was_ahead_does_not_stop_a_once_line()
    {
        var line = Minutely with { IsOnce = true };
        var start = world.Now;
        world.Now = start.AddYears(1);
        world.FailOver();
        var b = world.AddMachine("b", line);
        world.Run(15);
        b.WriteCrontab();
        world.Run(5);
        Assert.Null(world.FindJob(line.IdOn("a")));
        b.Crash();
        world.Now = start;
        world.FailOver();

        Swap(10, line);
        world.Run(55);

        Assert.Equal([120], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Fact]
    public void A_once_line_keeps_its_catch_up_after_an_edit_that_keeps_its_schedule()
    {
        var line = Daily with { IsOnce = true };
        StopCron(secondsUntilStart: 10);
        var a = world.AddMachine("a", isOnline: false, line);
        world.CronStoppedAt = null;
        world.Run(20);
        a.WriteCrontab(line with { Attempts = 2 });
        a.SetOnline(true);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Fact]
    public void A_once_line_that_is_rescheduled_before_it_reaches_a_scheduler_starts_from_then()
    {
        StopCron(secondsUntilStart: 10);
        var a = world.AddMachine("a", isOnline: false, Daily with { IsOnce = true });
        world.CronStoppedAt = null;
        world.Run(200);
        var edited = Daily with { IsOnce = true, Schedule = "2 10 * * *" };
        a.WriteCrontab(edited);
        a.SetOnline(true);
        world.Run(5);

        Assert.NotNull(world.FindJob(edited.IdOn("a")));
        Assert.Empty(world.Starts);
        Assert.Empty(SkipReasons);
    }

    [Theory]
    [InlineData(OverlapPolicy.Allow, "boot")]
    [InlineData(OverlapPolicy.Queue, "next boot")]
    public void A_run_from_before_the_return_to_cron_does_not_keep_a_catch_up_alive(OverlapPolicy overlap, string boot)
    {
        var line = new Line("slow", "0,1 10 * * *", "hang") { Overlap = overlap };
        world.Now = CrontabWorld.Origin.AddSeconds(-2);
        var a = world.AddMachine("a", line);
        world.Run(5);
        a.Crash();
        StopCron(secondsUntilStart: 67);
        var scan = new WatchedCrontabs([line.ToWatchedLine("a")], []) { HasCronDaemonRunSinceLastLock = true };
        var first = new LocalPlanner(SimulatedScheduler.Settings, a.SavedState, "boot", world.Now, NoLogger.Instance);
        first.RunRound([scan with { CronStoppedAt = world.CronStoppedAt }], world.Now);
        Assert.Equal(2, first.UnfinishedRuns.Count());
        var later = world.Now.AddHours(1);
        var second = new LocalPlanner(SimulatedScheduler.Settings, first.State, boot, later, NoLogger.Instance);

        second.RunRound([scan], later);

        Assert.Equal(CrontabWorld.Origin, Assert.Single(second.UnfinishedRuns).Execution.Due);
    }

    [Theory]
    [InlineData("slow", false, new[] { 0, 60 })]
    [InlineData("hang", true, new[] { 0, 60 })]
    [InlineData("hang", false, new[] { 0 })]
    public void A_run_from_before_the_return_to_cron_blocks_a_catch_up_only_while_it_lasts(
        string command,
        bool reboots,
        int[] started
    )
    {
        var line = new Line("exclusive", "0,1 10 * * *", command) { Overlap = OverlapPolicy.Skip };
        world.Now = CrontabWorld.Origin.AddSeconds(-2);
        var a = world.AddMachine("a", line);
        world.Run(5);
        if (reboots)
            a.LosePower();
        else
            a.Crash();
        StopCron(secondsUntilStart: 67);
        a.Start(cronHasRun: true);
        world.Run(30);

        Assert.Equal(started, world.GetStartedSeconds(line.IdOn("a")));
        Assert.DoesNotContain(world.FindJob(line.IdOn("a"))!.Open, open => open.Attempts[0].Id.Node == "");
    }

    [Fact]
    public void A_swap_by_a_clock_that_was_ahead_does_not_stop_a_once_line()
    {
        var line = Daily with { IsOnce = true };
        var a = world.AddMachine("a", line);
        a.CronRanUntil = world.Now.AddHours(2);
        a.WriteCrontab(line);
        world.Run(65);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Fact]
    public void An_edit_does_not_repeat_what_the_node_itself_ran_after_cron_stopped()
    {
        var a = world.AddMachine("a", Daily);
        world.Run(70);
        a.Crash();
        world.CronStoppedAt = CrontabWorld.Origin.AddSeconds(59);
        a.WriteCrontab(Daily with { Command = "edited" });
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(Daily.IdOn("a")));
    }

    [Fact]
    public void A_once_line_catches_up_although_the_trash_is_disabled()
    {
        world.SchedulerSettings = SimulatedScheduler.Settings with { DeletedJobRetention = TimeSpan.Zero };
        world.FailOver();
        var line = Daily with { IsOnce = true };
        Swap(10, line);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_line_that_cron_does_not_read_catches_up_as_after_any_restart(bool isOnce)
    {
        var line = Daily with { IsOnce = isOnce };
        var a = world.AddMachine("a", line);
        a.IsCrontabReadByCron = false;
        world.Run(2);
        a.Crash();
        world.Run(61);
        a.CronRanUntil = world.CronStoppedAt = world.Now;
        world.Run(2);
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.Equal([60], world.GetStartedSeconds(line.IdOn("a")));
    }

    [Fact]
    public void A_reboot_is_not_blamed_on_a_cron_that_stopped_earlier()
    {
        var a = world.AddMachine("a", Daily);
        a.CronRanUntil = world.Now.AddDays(-1);
        world.Run(2);
        a.LosePower();
        world.Run(65);
        a.Start(cronHasRun: true);
        world.Run(5);

        Assert.Equal(["misfire: its node was not running; the policy is skip"], SkipReasons);
    }

    private Machine Swap(int seconds, params Line[] lines)
    {
        StopCron(seconds);
        var machine = world.AddMachine("a", lines);
        world.CronStoppedAt = null;
        return machine;
    }

    private void StopCron(double secondsUntilStart)
    {
        var stop = CrontabWorld.Origin.AddSeconds(59);
        world.CronStoppedAt = stop;
        world.Run((stop - world.Now).TotalSeconds + secondsUntilStart);
    }
}
