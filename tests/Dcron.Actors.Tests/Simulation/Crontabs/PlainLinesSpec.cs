using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Simulation.Crontabs;

public sealed class PlainLinesSpec : IDisposable
{
    private static readonly Line Tick = new("tick", "*/10 * * * * *");
    private static readonly JobId Id = Tick.IdOn("a");

    private readonly CrontabWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public void Lines_run_after_an_offline_boot_and_upload_their_history_on_reconnect()
    {
        var vpn = new Line("vpn", "@reboot");
        var a = world.AddMachine("a", isOnline: false, Tick, vpn);
        world.Run(202);
        a.SetOnline(true);
        world.Run(5);

        Assert.Equal(20, world.GetStartedSeconds(Id).Length);
        Assert.Equal(20, world.FindJob(Id)!.Counters.Succeeded);
        Assert.True(world.FindJob(Id)!.CreatedAt < CrontabWorld.Origin.AddSeconds(10));
        Assert.Null(((ShellWork)world.FindJob(Id)!.Definition.Work).Stdin);

        world.Scheduler.Tell(new ClusterStarted());
        world.Run(2);
        Assert.Equal([0], world.GetStartedSeconds(vpn.IdOn("a")));
        Assert.Equal(
            (1, 0),
            (world.FindJob(vpn.IdOn("a"))!.Counters.Succeeded, world.FindJob(vpn.IdOn("a"))!.Open.Length)
        );
    }

    [Fact]
    public void No_due_time_repeats_when_a_reboot_sets_the_clock_back_even_if_the_line_is_renamed()
    {
        var a = world.AddMachine("a", Tick);
        var renamed = Tick with { Name = "renamed" };
        world.Run(30);
        a.LosePower();
        a.ClockError = TimeSpan.FromSeconds(-25);
        a.WriteCrontab(Tick, renamed);
        a.Start();
        world.Run(38);

        Assert.Equal([10, 20, 30, 40], world.GetStartedSeconds(Id));
        Assert.Equal([40], world.GetStartedSeconds(renamed.IdOn("a")));
        Assert.Equal(Outcome.Lost, world.FindJob(Id)!.Last[1].Outcome);
    }

    [Theory]
    [InlineData("restart", 70, new[] { 20, 30, 40, 50, 60, 70 })]
    [InlineData("reboot", 10, new int[0])]
    [InlineData("cron", 10, new int[0])]
    [InlineData("no state", 10, new int[0])]
    public void Due_times_under_a_minute_old_are_caught_up_after_a_process_restart_but_not_a_reboot(
        string outage,
        int seconds,
        int[] expected
    )
    {
        var a = world.AddMachine("a", Tick);
        world.Run(5);
        if (outage == "reboot")
            a.LosePower();
        else
            a.Crash();
        if (outage == "no state")
            a.SavedState = null;
        world.Run(seconds);
        a.Start(cronHasRun: outage == "cron");
        world.Run(3);

        Assert.Equal(expected, world.GetStartedSeconds(Id));
    }

    [Theory]
    [InlineData("20,40 10 * * *", 50, new[] { 2400 })]
    [InlineData("20,40 * * * *", 50, new int[0])]
    [InlineData("20,40 10 * * *", 190, new int[0])]
    public void A_clock_jump_of_up_to_three_hours_runs_a_fixed_time_line_once(
        string schedule,
        int minutes,
        int[] expected
    )
    {
        world.AddMachine("a", Tick with { Schedule = schedule });
        world.Run(2);
        world.Now = world.Now.AddMinutes(minutes);
        world.Run(3);

        Assert.Equal(expected, world.GetStartedSeconds(Id));
    }

    [Fact]
    public void A_pause_is_pending_while_offline_and_survives_a_reboot_once_acknowledged()
    {
        var a = world.AddMachine("a", Tick);
        world.Run(2);
        a.SetOnline(false);
        Assert.Equal(["a"], Assert.IsType<JobReply.Accepted>(world.Ask(new JobCommand.Pause(Id, ""))).Unreached);
        world.Run(5);
        a.SetOnline(true);
        Assert.Empty(Assert.IsType<JobReply.Accepted>(world.Ask(new JobCommand.Pause(Id, ""))).Unreached);

        a.SetOnline(false);
        a.LosePower();
        a.Start();
        world.Run(30);
        a.SetOnline(true);
        world.Ask(new JobCommand.Resume(Id));
        world.Run(10);

        Assert.Equal([10, 50], world.GetStartedSeconds(Id));
    }

    [Fact]
    public void A_line_that_is_put_back_keeps_its_pause_despite_the_answer_to_an_earlier_report()
    {
        var a = world.AddMachine("a", Tick);
        world.Run(2);
        world.Ask(new JobCommand.Pause(Id, ""));
        world.Run(2);

        a.WriteCrontab();
        world.Run(0.25);
        a.WriteCrontab(Tick);
        world.Run(0.25);
        a.SetOnline(false);
        world.Run(20);
        Assert.Empty(world.Starts);

        a.SetOnline(true);
        world.Ask(new JobCommand.Resume(Id));
        world.Run(10);
        Assert.Equal([30], world.GetStartedSeconds(Id));
    }

    [Fact]
    public void A_pause_that_the_node_cannot_save_takes_effect_but_is_not_acknowledged()
    {
        world.AddMachine("a", Tick).IsDiskFull = true;
        world.Run(12);

        Assert.Equal(["a"], Assert.IsType<JobReply.Accepted>(world.Ask(new JobCommand.Pause(Id, ""))).Unreached);
        world.Run(20);
        Assert.Equal([10], world.GetStartedSeconds(Id));
    }

    [Fact]
    public void A_cluster_wide_pause_waits_for_the_nodes_and_names_unreachable_ones()
    {
        world.AddMachine("a", Tick);
        var b = world.AddMachine("b", Tick);
        world.Run(2);
        b.SetOnline(false);
        List<object> answers = [];

        world.Scheduler.Tell(
            new ApplyPauses(
                PauseRules.None.With(new PauseRule(null, "", "", world.Now, null)),
                new CallbackActorRef("pauses", answers.Add)
            )
        );
        world.Run(12);

        Assert.Equal(["b"], Assert.IsType<PausesApplied>(Assert.Single(answers)).UnresponsiveNodes);
        Assert.Equal("b", Assert.Single(world.Starts).Id.Node);
    }

    [Fact]
    public void A_drain_stops_all_lines_except_reboot_lines()
    {
        var a = world.AddMachine("a", Tick, new Line("vpn", "@reboot", "vpn"));
        world.Run(2);
        world.Scheduler.Tell(Drains.None.With(new Drain("a", "", "", world.Now)));
        world.Run(2);
        a.LosePower();
        a.Start();
        world.Run(30);

        Assert.Equal(["vpn", "vpn"], world.Starts.Select(start => start.Command));
    }

    [Fact]
    public void A_manual_run_counts_for_the_overlap_policy_and_can_be_killed_after_a_failover()
    {
        world.AddMachine("a", Tick with { Command = "hang", Overlap = OverlapPolicy.Skip });
        world.Run(2);
        var run = Assert.IsType<JobReply.RunAccepted>(world.Ask(new JobCommand.Run(Id, "m1"))).Execution;
        world.FailOver();
        world.Run(10);
        Assert.True(world.Scheduler.Partition.IsAttemptStarted(new AttemptId(run, "a", 1)));

        world.Ask(new JobCommand.Kill(run, "enough"));
        world.Run(3);

        Assert.Equal(run, Assert.Single(world.Starts).Id.Execution);
        Assert.Equal(
            (run, Outcome.Cancelled),
            (world.FindJob(Id)!.Last[0].Execution, world.FindJob(Id)!.Last[0].Outcome)
        );
    }

    [Fact]
    public void A_manual_run_that_does_not_reach_its_node_within_a_minute_never_starts()
    {
        var a = world.AddMachine("a", Tick with { Schedule = "@daily" });
        world.Run(2);
        world.SendCommand(new JobCommand.Run(Id, "m1"));
        a.SetOnline(false);
        world.Run(70);
        a.SetOnline(true);
        world.Run(3);

        Assert.Empty(world.Starts);
        Assert.Equal(Outcome.Lost, Assert.Single(world.FindJob(Id)!.Last).Outcome);
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(20, true)]
    [InlineData(30, false)]
    [InlineData(30, true)]
    public void A_manual_run_is_not_repeated_when_its_line_is_removed_and_put_back(int removedAfter, bool restarts)
    {
        var daily = Tick with { Schedule = "@daily", Command = "slow" };
        var busy = new Line("busy", "* * * * * *");
        var a = world.AddMachine("a", daily, busy);
        world.Run(2);
        world.Ask(new JobCommand.Run(Id, "m1"));
        world.Run(1);

        // The result waits behind those of the busy line, so the scheduler asks for the run again.
        a.SetOnline(false);
        world.Run(removedAfter);
        a.WriteCrontab(busy);
        world.Run(31 - removedAfter);
        if (restarts)
        {
            a.Crash();
            a.Start();
        }
        a.WriteCrontab(daily, busy);
        world.Run(1);
        a.SetOnline(true);
        world.Run(5);

        Assert.Single(world.GetStartedSeconds(Id));
        Assert.Equal(Outcome.Succeeded, Assert.Single(world.FindJob(Id)!.Last).Outcome);

        world.Run(60);
        var next = Assert.IsType<JobReply.RunAccepted>(world.Ask(new JobCommand.Run(Id, "m2"))).Execution;
        world.Run(2);

        Assert.Equal(2, world.GetStartedSeconds(Id).Length);
        Assert.Equal([next], a.SavedState!.ManualRuns);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_manual_run_is_not_repeated_when_its_node_loses_its_state(bool restoresOutdatedState)
    {
        var a = world.AddMachine("a", Tick with { Schedule = "@daily", Command = "hang" });
        world.Run(2);
        var outdated = a.SavedState! with { Boot = LocalState.OutdatedBootId };
        world.Ask(new JobCommand.Run(Id, "m1"));
        world.Run(3);

        a.LosePower();
        a.SavedState = restoresOutdatedState ? outdated : null;
        a.Start();
        world.Run(5);
        var next = Assert.IsType<JobReply.RunAccepted>(world.Ask(new JobCommand.Run(Id, "m2"))).Execution;
        world.Run(70);

        Assert.Equal(["m1", "m2"], world.Starts.Select(start => start.Id.Execution.Suffix));
        Assert.Equal(Outcome.Lost, Assert.Single(world.FindJob(Id)!.Last).Outcome);
        Assert.Equal(next, Assert.Single(world.FindJob(Id)!.Open).Id);
    }

    [Fact]
    public void A_node_that_starts_without_state_and_with_a_fast_clock_takes_manual_runs_after_a_minute()
    {
        var a = world.AddMachine("a", Tick with { Schedule = "@daily" });
        a.LosePower();
        (a.SavedState, a.ClockError) = (null, TimeSpan.FromMinutes(10));
        a.Start();
        world.Run(61);

        world.Ask(new JobCommand.Run(Id, "m1"));
        world.Run(3);

        Assert.Equal("m1", Assert.Single(world.Starts).Id.Execution.Suffix);
    }

    [Fact]
    public void Clients_cannot_change_what_a_line_runs()
    {
        world.AddMachine("a", Tick);
        world.Run(2);
        JobCommand[] commands =
        [
            new JobCommand.Put(world.FindJob(Id)!.Definition with { Crontab = null }),
            new JobCommand.Delete(Id),
            new JobCommand.Run(Id, "m1") { Overrides = RunOverrides.None with { Arguments = ["x"] } },
            new JobCommand.Backfill(Id, "b1", 1, world.Now, world.Now, [CrontabWorld.Origin], 1),
        ];

        Assert.All(commands, command =>
            Assert.Contains("/etc/cron.d/app:1 on a", Assert.IsType<JobReply.Refused>(world.Ask(command)).Reason)
        );
        Assert.IsType<JobReply.Refused>(world.Ask(new JobCommand.Put(Tick.ToWatchedLine("b").Job)));
    }

    [Fact]
    public void Nodes_redeclare_their_lines_after_a_restore_and_keep_their_pauses()
    {
        var paused = Tick with { Name = "paused" };
        world.AddMachine("a", Tick, paused);
        world.Run(12);
        world.Ask(new JobCommand.Pause(paused.IdOn("a"), "audit"));
        world.FailOver(restored: true);
        world.Run(10);

        Assert.Equal("audit", world.FindJob(paused.IdOn("a"))!.Pause?.Reason);
        Assert.Equal([10, 20], world.GetStartedSeconds(Id));
        Assert.Equal(1, world.FindJob(Id)!.Counters.Succeeded);
    }

    [Theory]
    [InlineData("it was absent for 7d", true)]
    [InlineData("sold", false)]
    public void A_node_without_a_record_gets_one_and_its_lines_return_after_its_retirement(
        string why,
        bool keepsOutcomes
    )
    {
        var once = new Line("shared") { IsOnce = true };
        var a = world.AddMachine("a", Tick);
        var b = world.AddMachine("b", once);
        world.AddMachine("c", once);
        world.Run(15);
        a.LosePower();
        b.LosePower();
        world.FailOver();
        world.Run(3);
        var records = ImmutableDictionary<string, NodeRecord>.Empty;
        world.Scheduler.Tell(new NodeRecordsChanged(records, []));
        world.Run(2);
        Assert.Equal(["a"], world.Scheduler.ImportedNodes);
        Assert.NotEmpty(world.FindJob(Id)!.Last);

        var retired = NodeRecord.CreateAbsent("a", world.Now, why) with { State = NodeState.Retired };
        world.Scheduler.Tell(new NodeRecordsChanged(records.Add("a", retired), [retired]));
        world.Run(1);
        Assert.Null(world.FindJob(Id));

        world.FailOver();
        Assert.Equal(
            keepsOutcomes,
            world.Scheduler.Partition.DeletedJobs.Find(Id, world.Now)!.RunStatistics is not null
        );

        // The node reports its last result again, which must not count twice.
        a.Start();
        world.Run(3);
        Assert.Equal(1, world.FindJob(Id)!.Counters.Succeeded);
    }

    [Fact]
    public void Retiring_a_node_deletes_its_lines_until_it_returns()
    {
        var once = new Line("shared") { IsOnce = true };
        var a = world.AddMachine("a", Tick, once);
        world.AddMachine("b", once);
        world.Run(15);
        var record = new NodeRecord(
            "a",
            world.Scheduler.Partition.Crontabs.FindNode("a")!.Node.Incarnation,
            "",
            [],
            NodeRoles.DecodeTags([])
        )
        {
            State = NodeState.Retired,
        };
        var retired = new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("a", record), [record]);
        a.LosePower();
        world.Scheduler.Tell(retired);
        world.Run(30);

        Assert.Equal(
            "b",
            Assert.Single(Assert.Single(world.Scheduler.Partition.Jobs.AllJobs).Definition.Crontab!.Nodes)
        );

        a.Start();
        world.Run(3);
        world.Scheduler.Tell(retired);
        world.Run(1);
        Assert.NotNull(world.FindJob(Id));
    }

    [Fact]
    public void The_jobs_of_a_node_are_deleted_when_it_stops_watching_crontabs()
    {
        var a = world.AddMachine("a", Tick, new Line("shared") { IsOnce = true });
        world.Run(11);
        a.Crash();
        a.WatchesCrontabs = false;
        a.Start();
        world.Run(3);

        Assert.Empty(world.Scheduler.Partition.Jobs.AllJobs);
    }

    [Fact]
    public void A_line_cannot_replace_an_ordinary_job_with_the_same_name()
    {
        world.Ask(
            new JobCommand.Put((Tick with { Schedule = "@daily" }).ToWatchedLine("a").Job with { Crontab = null })
        );
        var a = world.AddMachine("a", Tick);
        world.Run(12);

        Assert.Equal((null, 0), (world.FindJob(Id)!.Definition.Crontab, world.FindJob(Id)!.Counters.Succeeded));
        Assert.Contains("another job has this line's name", Assert.Single(a.Problems));
    }
}
