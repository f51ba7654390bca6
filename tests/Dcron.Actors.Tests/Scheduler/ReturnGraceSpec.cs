using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Findings;
using Dcron.Core.Health;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.Scheduler.ReturnGraceScenario;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>The attempts of a node that supports adoption stay open for its return grace. Other attempts in doubt are
/// lost after 15 s.</summary>
public sealed class ReturnGraceSpec
{
    [Theory]
    [InlineData("started", 60, 60)]
    [InlineData("started", 5, 15)]
    [InlineData("started", 0, 0)]
    [InlineData("unconfirmed", 60, 60)]
    [InlineData("unconfirmed", 0, 15)]
    [InlineData("revoking", 60, 60)]
    [InlineData("revoking", 0, 0)]
    [InlineData("rerun", 60, 60)]
    [InlineData("rerun", 0, 0)]
    public void An_attempt_is_lost_only_when_the_wait_for_its_node_is_over(string state, int grace, int lostAt)
    {
        var story = new ReturnGraceScenario(grace, change: job =>
            job with
            {
                OnLost = state == "rerun" ? OnLost.Rerun : OnLost.Mark,
            }
        );
        if (state == "started")
            story.ReportStarted();
        if (state == "revoking")
            story.SendCommand(new JobCommand.Pause(Job, ""));

        story.RemoveProcess(A);

        AssertLostAt(story, lostAt);
        Assert.Equal(
            state == "rerun" ? [Due.AddSeconds(lostAt)] : [],
            story.Events.OfType<JobEvent.AttemptPlanned>().Select(e => e.At)
        );
    }

    [Fact]
    public void An_attempt_that_is_not_yet_due_moves_to_another_node_immediately()
    {
        var story = new ReturnGraceScenario(schedule: "0,9 0 12 * * *");

        story.RemoveProcess(A);

        Assert.Equal([Idle], story.Events.OfType<JobEvent.AttemptMoved>().Select(e => e.Replacement!.On));
        Assert.Null(story.Outcome);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_scheduler_waits_for_a_node_process_that_it_never_saw(bool fromSnapshot)
    {
        var story = CrashDuringAttempt();
        story.AdvanceTo(20);

        story.FailOver(fromSnapshot);

        AssertLostAt(story, 80);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restarted_node_that_adopts_the_command_ends_the_wait_and_reports_the_real_outcome(bool failsOver)
    {
        var story = CrashDuringAttempt();
        if (failsOver)
            story.FailOver(fromSnapshot: false, B);
        story.AdvanceTo(59);

        story.ConnectProcess(B, 60, [A], Adopted);
        story.AdvanceTo(300);

        Assert.Equal((AttemptState.Running, null), (story.View.State, story.View.NodeRestartDeadline));
        story.ReportFinished(B, Outcome.Failed);
        Assert.Equal(Outcome.Failed, story.Outcome);
        Assert.DoesNotContain(story.Orders, sent => sent.Order is Order.CutOff);
    }

    // A successor with a shorter or zero return grace does not shorten the wait, because the first process's shim may
    // still use the original value.
    [Theory]
    [InlineData(60, "", 160)]
    [InlineData(90, "", 190)]
    [InlineData(20, "", 160)]
    [InlineData(0, "", 160)]
    [InlineData(90, "journal", 190)]
    [InlineData(90, "snapshot", 190)]
    public void The_return_grace_restarts_when_the_nodes_next_process_also_stops(
        int successorsGrace,
        string recoversFrom,
        int lostAt
    )
    {
        var story = CrashDuringAttempt();
        story.ConnectProcess(B, successorsGrace, [A], Adopted);
        // The new scheduler knows that B is a member, but never receives its ledger.
        if (recoversFrom != "")
            story.FailOver(recoversFrom == "snapshot", B);
        story.AdvanceTo(100);

        story.RemoveProcess(B);

        AssertLostAt(story, lostAt);
    }

    [Fact]
    public void A_kill_goes_to_the_nodes_latest_process_even_if_ledgers_arrive_out_of_order()
    {
        var story = CrashDuringAttempt();
        story.ConnectProcess(C, 60, [A, B], Adopted);
        story.ConnectProcess(B, 60, [A], Adopted);
        story.RemoveProcess(B);
        story.AdvanceTo(200);

        story.SendCommand(new JobCommand.Kill(Attempt.Execution, "enough"));

        Assert.Equal((C, new Order.Kill(Attempt, "enough")), story.Orders[^1]);
    }

    [Theory]
    [InlineData("kill", true)]
    [InlineData("replace", true)]
    [InlineData("delete", false)]
    public void Commands_issued_while_the_node_is_down_apply_on_its_return_without_a_retry(
        string command,
        bool isKilled
    )
    {
        var story = CrashDuringAttempt(
            command == "replace" ? "0,20 0 12 * * *" : "0 0 12 * * *",
            OverlapPolicy.Replace
        );
        if (command == "kill")
            story.SendCommand(new JobCommand.Kill(Attempt.Execution, "enough"));
        if (command == "delete")
            story.SendCommand(new JobCommand.Delete(Job));
        story.AdvanceTo(30);
        Assert.Null(story.Outcome);

        story.ConnectProcess(B, 60, [A], Adopted);
        story.ReportFinished(B, Outcome.Failed);

        Assert.Equal(isKilled, story.Orders.Exists(sent => sent.To == B && sent.Order is Order.Kill));
        Assert.Equal(Outcome.Failed, story.Outcome);
        Assert.Empty(story.Events.OfType<JobEvent.AttemptPlanned>());
    }

    [Theory]
    [InlineData(OverlapPolicy.Allow, true, true)]
    [InlineData(OverlapPolicy.Skip, false, false)]
    [InlineData(OverlapPolicy.Queue, false, true)]
    [InlineData(OverlapPolicy.Replace, false, true)]
    public void A_due_time_while_the_node_is_down_follows_the_overlap_policy(
        OverlapPolicy policy,
        bool duringGap,
        bool inTheEnd
    )
    {
        var story = CrashDuringAttempt("0,20 0 12 * * *", policy);

        story.AdvanceTo(30);
        Assert.Equal(duringGap, IsArmed());
        story.ConnectProcess(B, 60, [A], Adopted);
        story.ReportFinished(B, Outcome.Succeeded);

        Assert.Equal(inTheEnd, IsArmed());

        bool IsArmed() =>
            story.Orders.Exists(sent =>
                sent.Order is Order.Arm arm && arm.Attempt.Id.Execution.Due == Due.AddSeconds(20)
            );
    }

    [Theory]
    [InlineData(59, true, true, false)]
    [InlineData(60, true, true, true)]
    [InlineData(10, false, true, true)]
    [InlineData(60, true, false, false)]
    public void Terminates_an_adopted_command_if_its_attempt_has_ended_or_an_unrelated_process_reports_it(
        int returnsAt,
        bool answers,
        bool adopted,
        bool isCutOff
    )
    {
        var story = CrashDuringAttempt();
        story.AdvanceTo(returnsAt);

        story.ConnectProcess(B, 60, answers ? [A] : [], Adopted with { Adopted = adopted });

        Assert.Equal(isCutOff, story.Orders.Contains((B, new Order.CutOff(Attempt))));
    }

    // A matching node name proves neither that the new process is on the same machine nor that the old commands have
    // stopped.
    [Fact]
    public void A_node_that_returns_without_its_start_ledger_does_not_end_the_wait()
    {
        var story = CrashDuringAttempt();

        story.ConnectProcess(B, 60);

        Assert.StartsWith("an earlier process of node n1 is offline", story.View.Reason, StringComparison.Ordinal);
        AssertLostAt(story, 60);
    }

    [Theory]
    [InlineData("removed", "n1", 10)]
    [InlineData("removed", "n2", 60)]
    [InlineData("unreachable", "n1", 10)]
    [InlineData("unreachable, then a failover", "n1", 25)]
    [InlineData("reachable", "n1", 70)]
    public void Downing_a_node_ends_the_wait(string state, string downed, int lostAt)
    {
        var story = new ReturnGraceScenario();
        story.ReportStarted();
        if (state == "removed")
            story.RemoveProcess(A);
        else if (state != "reachable")
            story.RunRound(new NodeUnavailable(A));
        story.AdvanceTo(10);

        story.RunRound(new DownNodes([downed], ""));
        if (state.EndsWith("failover", StringComparison.Ordinal))
            story.FailOver(fromSnapshot: false);
        else if (state != "removed")
            story.RemoveProcess(A);

        AssertLostAt(story, lostAt);
    }

    [Fact]
    public void Downing_a_restarted_node_that_never_reported_to_this_scheduler_ends_the_wait()
    {
        var story = CrashDuringAttempt();
        story.ConnectProcess(B, 60, [A], Adopted);
        story.FailOver(fromSnapshot: false, B);

        story.RunRound(new DownNodes(["n1"], ""));

        Assert.Equal(Outcome.Lost, story.Outcome);
    }

    [Theory]
    [InlineData(false, AttemptState.Running)]
    [InlineData(true, AttemptState.Armed)]
    public void An_attempt_waiting_for_its_node_shows_its_deadline_and_is_not_stalled_late_or_overrunning(
        bool failsOver,
        AttemptState state
    )
    {
        var story = new ReturnGraceScenario(grace: 3600);
        story.ReportStarted();
        story.RemoveProcess(A);
        if (failsOver)
            story.FailOver(fromSnapshot: false);
        story.AdvanceTo(1800);

        var view = story.View;
        var times = RunTimes.FromExecution(
            new ExecutionView(Attempt.Execution, Trigger.Schedule, 1, [view]),
            story.Definition,
            story.Now
        );

        Assert.Equal((state, Due.AddHours(1)), (view.State, view.NodeRestartDeadline));
        Assert.Equal("node n1 is offline; waiting for it to return until 2026-11-24T13:00:00Z", view.Reason);
        Assert.False(ExecutionViews.IsOverdueToStart(view, story.Now));
        Assert.Empty(story.Partition.SampleWork(story.Now).Items);
        Assert.Null(times.Duration);
        Assert.Equal(failsOver ? null : TimeSpan.Zero, times.StartDelay);
        story.Partition.OutcomeMonitor.ScanForMisses(story.Now);
        Assert.Equal(
            failsOver ? $"the run due at 2026-11-24T12:00:00Z is not known to have started: {view.Reason}" : null,
            OutcomeCheck
                .FindProblem(story.Partition.Jobs.Find(Job)!, story.Partition.OutcomeMonitor, TimeSpan.FromSeconds(30))
                ?.Cause
        );
    }

    [Fact]
    public void A_snapshot_omits_the_grace_of_a_removed_process_without_open_attempts()
    {
        var story = CrashDuringAttempt();
        story.ConnectProcess(B, 60, [A], Adopted);
        Assert.Equal([A, B], Kept());

        story.ReportFinished(B, Outcome.Succeeded);

        Assert.Equal([B], Kept());

        IEnumerable<Core.Nodes.Incarnation> Kept() =>
            story.Partition.Snapshot(1, story.Now).ReturnGraces.Select(a => a.Process).OrderBy(p => p.Value);
    }

    [Fact]
    public void A_reboot_job_that_skips_overlap_runs_once_its_earlier_run_is_lost()
    {
        var story = new ReturnGraceScenario(schedule: "@reboot", change: job =>
            job with
            {
                Overlap = OverlapPolicy.Skip,
            }
        );
        story.RunRound(new ClusterStarted());
        story.AdvanceTo(100);
        story.FailOver(fromSnapshot: false);
        var before = Assert.Single(Assert.Single(story.Partition.Jobs.Find(Job)!.Open).Attempts);
        story.RemoveProcess(Idle);
        story.ConnectProcess(B, 60);

        story.RunRound(new ClusterStarted());
        story.AdvanceTo(170);

        Assert.Equal(
            [(before.Id, Outcome.Lost)],
            story.Events.OfType<JobEvent.AttemptFinished>().Select(e => (e.Attempt, e.Result.Outcome))
        );
        Assert.Contains(story.Orders, sent => sent.To == B && sent.Order is Order.Arm);
    }

    private static ReturnGraceScenario CrashDuringAttempt(
        string schedule = "0 0 12 * * *",
        OverlapPolicy overlap = OverlapPolicy.Allow
    )
    {
        var story = new ReturnGraceScenario(60, schedule, job =>
            job with
            {
                Overlap = overlap,
                Retry = RetryPolicy.None with { Attempts = 3 },
            }
        );
        story.ReportStarted();
        story.RemoveProcess(A);
        return story;
    }

    private static void AssertLostAt(ReturnGraceScenario story, int second)
    {
        story.AdvanceTo(second);

        var finished = Assert.Single(story.Events.OfType<JobEvent.AttemptFinished>(), e => e.Attempt == Attempt);
        Assert.Equal((Outcome.Lost, Due.AddSeconds(second)), (finished.Result.Outcome, finished.At));
    }

    [Theory]
    [InlineData(true, "it was revoked", true)]
    [InlineData(false, "it was revoked", true)]
    [InlineData(true, "it was absent for 5s", false)]
    public void A_node_that_an_operator_retired_is_not_awaited(bool isGoneFirst, string reason, bool isLost)
    {
        var story = new ReturnGraceScenario();
        var node = new NodeRecord("n1", A, "", [], ImmutableSortedDictionary<string, string>.Empty)
        {
            State = NodeState.Retired,
            Reason = reason,
            ForgetAfter = TimeSpan.FromSeconds(5),
        };
        story.AdvanceTo(10);

        if (isGoneFirst)
            story.RemoveProcess(A);
        story.RunRound(new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n1", node), [node]));
        if (!isGoneFirst)
            story.RemoveProcess(A);

        Assert.Equal(isLost ? Outcome.Lost : null, story.Outcome);
    }

    [Theory]
    [InlineData(NodeState.Absent, null)]
    [InlineData(NodeState.Retired, Outcome.Skipped)]
    public void A_retry_waits_for_its_node_until_that_node_is_retired(NodeState state, Outcome? retry)
    {
        var story = new ReturnGraceScenario(change: job =>
            job with
            {
                Target = job.Target with { Nodes = null, Independent = true, Wait = TimeSpan.FromMinutes(10) },
                Retry = RetryPolicy.None with { Attempts = 2, Delay = TimeSpan.FromSeconds(30) },
            }
        );
        story.ReportFinished(A, Outcome.Failed);
        story.RemoveProcess(A);
        story.AdvanceTo(120);
        var node = new NodeRecord("n1", A, "", [NodeRoles.Executor], ImmutableSortedDictionary<string, string>.Empty)
        {
            State = state,
        };

        story.RunRound(new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n1", node), [node]));
        story.AdvanceTo(121);

        var finished = story.Events.OfType<JobEvent.AttemptFinished>();
        Assert.Equal(retry, finished.SingleOrDefault(e => e.Attempt.Number == 2)?.Result.Outcome);
    }

    [Fact]
    public void Every_run_that_an_absent_independent_node_has_queued_waits_for_that_node()
    {
        var story = new ReturnGraceScenario(schedule: "0 * * * * *", change: job =>
            job with
            {
                Target = job.Target with { Nodes = null, Independent = true },
                Overlap = OverlapPolicy.Queue,
                Misfire = new(CatchUp.All, TimeSpan.FromHours(1)),
            }
        );
        var node = new NodeRecord("n3", C, "", [NodeRoles.Executor], ImmutableSortedDictionary<string, string>.Empty)
        {
            State = NodeState.Absent,
        };
        story.RunRound(new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n3", node), [node]));

        story.AdvanceTo(130);

        var runs = JobViews.CreateOpenExecutionViews(story.Partition.Jobs.Find(Job)!, story.Partition, story.Now);
        Assert.Equal(["n1", "n2"], runs[0].Attempts.Select(a => a.Id.Node)); // n2 connected after this run was armed.
        Assert.Equal(2, runs.SelectMany(run => run.Attempts).Count(a => a.Reason == StoredReason.FormatAwaited("n3")));
    }

    [Theory]
    [InlineData(NodeState.Absent, "old", "web", true, false)]
    [InlineData(NodeState.Retired, "old", "web", false, true)]
    [InlineData(NodeState.Connected, "new", "web", false, false)]
    [InlineData(NodeState.Connected, "old", "db", true, true)]
    public void A_pause_ends_with_the_machine_and_a_failure_with_its_place_in_the_target(
        NodeState state,
        string key,
        string role,
        bool staysPaused,
        bool isSettled
    )
    {
        var story = new ReturnGraceScenario(change: job =>
            job with
            {
                Target = job.Target with { Nodes = null, Independent = true },
                PauseAfterFailures = 1,
            }
        );
        var web = ImmutableSortedDictionary<string, string>.Empty.Add("role", "web");
        var node = new NodeRecord("n1", A, "", [NodeRoles.Executor], web) { Key = "old" };
        story.ReportFinished(A, Outcome.Failed);
        story.SendCommand(
            new JobCommand.Put(story.Definition with { Target = story.Definition.Target with { Tags = web } })
        );

        foreach (var record in new[] { node, node with { State = state, Key = key, Tags = web.SetItem("role", role) } })
            story.RunRound(
                new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n1", record), [record])
            );

        Assert.Equal(isSettled, story.Partition.OutcomeMonitor.AreFailedNodesSettled(story.Partition.Jobs.Find(Job)!));
        story.FailOver(fromSnapshot: false);
        Assert.Equal(staysPaused, story.Partition.Jobs.Find(Job)!.FailuresByNode is not null);
    }

    [Fact]
    public void The_next_runs_of_a_running_job_respect_its_cooldown()
    {
        var story = new ReturnGraceScenario(schedule: "0 * * * * *", change: job =>
            job with
            {
                Overlap = OverlapPolicy.Skip,
                Cooldown = TimeSpan.FromSeconds(150),
            }
        );

        var view = JobViews.CreateJobView(story.Partition.Jobs.Find(Job)!, story.Partition, story.Now);

        Assert.Equal([3, 6, 9, 12, 15], view.NextDueTimes.Select(due => (due - Due).TotalMinutes));
    }
}
