using Akka.Actor;
using Dcron.Actors.Alerts;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Lateness excludes a wait for a slot, an upstream job or a node's offset, and includes an outage.</summary>
public sealed class LatenessAfterWaitsSpec : OutageTest
{
    private const string Daily = "1 0 12 * * *";
    private static readonly JobId Dependent = JobId.Parse("report");

    public static TheoryData<Placing> Placings => [.. Enum.GetValues<Placing>()];

    private ArmedAttempt LastArmed => Orders.OfType<Order.Arm>().Last().Attempt;

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_wait_for_a_slot_is_intended_while_the_run_is_open_and_after_a_failover(Placing placing)
    {
        PutJob(placing, OverlapPolicy.Allow, Daily, UnderLimit);
        Advance(20);
        GrantSlot();
        var turn = Now;
        AssertExpectedStart(turn);

        FirstRun = [LastArmed.Id];
        Recover(LedgerPhase.Running);
        Assert.Equal(turn, GetShownStart());
    }

    [Fact]
    public void A_wait_for_a_slot_is_intended_before_the_history_has_the_result()
    {
        PutJob(Placing.OneNode, OverlapPolicy.Allow, Daily, UnderLimit);
        Advance(20);
        GrantSlot();
        RunRound(Finished(LastArmed.Id, Now));

        Assert.Equal(Now, Partition.ClosedExecutions.Find(LastArmed.Id.Execution, Now)?.Attempts.Single().StartAt);
        Assert.Null(Partition.AttemptTurns.FindTurn(LastArmed.Id));
    }

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_wait_for_a_slot_counts_against_the_SLA_of_a_manual_run_that_has_started(Placing placing)
    {
        var expect = new Expectations { StartsWithin = TimeSpan.FromSeconds(19) };
        PutJob(placing, OverlapPolicy.Allow, "@manually", job => UnderLimit(job) with { Expect = expect });
        RunRound(new RoutedCommand(new JobCommand.Run(Job, "m1"), ActorRefs.Nobody));
        Advance(20);
        GrantSlot();
        AssertExpectedStart(Now);

        var facts = AlertFactsReader.CreateFacts(Partition.Jobs.Find(Job)!, Partition, Now);
        Assert.Equal(TimeSpan.FromSeconds(20), Assert.Single(facts.RunTimings).StartDelay);
    }

    [Fact]
    public void A_finished_dependent_run_keeps_the_ready_time_of_its_first_attempt()
    {
        var expect = new Expectations { StartsWithin = TimeSpan.FromSeconds(19) };
        PutJobWithDependent(job => UnderLimit(job) with { Expect = expect, Retry = job.Retry with { Attempts = 2 } });
        Advance(5);
        FinishUpstreamRun(Now);
        var readyAt = Now;
        Advance(20);
        GrantSlot();
        var node = Nodes.Single(node => node.Name == LastArmed.Id.Node);
        RunRound(
            new NodeReports(
                node.Incarnation,
                [new Report.Finished(LastArmed.Id, new AttemptResult(Outcome.Failed, 1, "", Now, Now))]
            )
        );
        Advance(60);
        RunRound(Finished(LastArmed.Id, Now));
        RestartPartition(Now);

        Assert.Equal((2, readyAt), (LastArmed.Id.Number, Assert.Single(Partition.Jobs.Find(Dependent)!.Last).ReadyAt));
    }

    [Fact]
    public void The_next_node_of_a_rolling_run_is_late_from_its_own_slot()
    {
        PutJob(Placing.Group, OverlapPolicy.Allow, Daily, UnderLimit);
        Advance(1);
        GrantSlot();
        Advance(20);
        RunRound(Finished(LastArmed.Id, Now));
        GrantSlot();

        AssertExpectedStart(Now);
    }

    [Fact]
    public void A_short_wait_for_a_slot_is_intended_after_a_wait_for_an_earlier_run()
    {
        PutJob(Placing.OneNode, OverlapPolicy.Queue, "1,3 0 12 * * *", UnderLimit);
        Advance(1);
        GrantSlot();
        Advance(12);
        RunRound(Finished(LastArmed.Id, Now));
        Advance(3);
        GrantSlot();

        AssertExpectedStart(Now);
    }

    // After 60 s, the due time is a catch-up.
    [Theory]
    [InlineData(Placing.OneNode, 30)]
    [InlineData(Placing.OneNode, 600)]
    [InlineData(Placing.Group, 30)]
    [InlineData(Placing.IndependentGroup, 600)]
    public void An_outage_is_lateness_if_a_slot_is_free_afterwards(Placing placing, int seconds)
    {
        PutJob(placing, OverlapPolicy.Skip, Daily, UnderLimit);
        Recover(LedgerPhase.Armed, FirstDue.AddSeconds(seconds));
        Advance(2);
        GrantSlot();

        AssertExpectedStart(FirstDue);
    }

    [Fact]
    public void A_wait_for_a_slot_that_outlasts_the_outage_is_intended()
    {
        PutJob(Placing.OneNode, OverlapPolicy.Skip, Daily, UnderLimit);
        Recover(LedgerPhase.Armed, FirstDue.AddSeconds(30));
        Advance(10);
        GrantSlot();

        AssertExpectedStart(Now);
    }

    [Fact]
    public void A_slow_write_ends_the_intended_wait_for_a_slot()
    {
        PutJob(Placing.OneNode, OverlapPolicy.Allow, Daily, UnderLimit);
        Advance(20);
        var lastBlocked = Now;
        Now = OutageEnd;
        Advance(1);
        GrantSlot();

        AssertExpectedStart(lastBlocked);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    [InlineData(600)]
    public void A_node_is_late_from_the_due_time_plus_its_offset(int outageSeconds)
    {
        Now = FirstDue.AddMinutes(-10);
        PutJob(Placing.Group, OverlapPolicy.Allow, Daily, job =>
            job with
            {
                Jitter = TimeSpan.FromSeconds(20),
                JitterPerNode = true,
            }
        );
        Recover(LedgerPhase.Armed, FirstDue.AddSeconds(outageSeconds));
        Advance(1);

        var job = Partition.Jobs.Find(Job)!.Definition;
        Assert.Equal(
            Nodes.Select(node => FirstDue + job.GetNodeStartDelay(node.Name)).Order(),
            Orders.OfType<Order.Arm>().Select(arm => arm.Attempt.ExpectedStartAt).Order()
        );
    }

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(85, false, true)]
    [InlineData(85, true, true)]
    public void A_dependent_job_is_late_from_the_real_end_of_its_upstream_run(int delay, bool isLimited, bool isLate)
    {
        PutJobWithDependent(job => isLimited ? UnderLimit(job) : job);
        Advance(5);
        var end = Now;
        Now += TimeSpan.FromSeconds(delay);
        FinishUpstreamRun(end);
        if (isLimited)
            GrantSlot();

        Assert.Equal((Dependent, Now), (LastArmed.Id.Execution.Job, LastArmed.StartAt));
        AssertExpectedStart(isLate ? end : Now);
    }

    private static JobDefinition UnderLimit(JobDefinition job) => job with { Labels = job.Labels.Add("pool", "db") };

    private void PutJobWithDependent(Func<JobDefinition, JobDefinition> edit)
    {
        PutJob(Placing.OneNode, OverlapPolicy.Allow, Daily, job => job with { OnLost = OnLost.Rerun });
        var dependent = Partition.Jobs.Find(Job)!.Definition with
        {
            Name = Dependent,
            Schedule = new AfterSchedule([Job], AfterOn.Success, AfterJoin.All),
        };
        RunRound(new RoutedCommand(new JobCommand.Put(edit(dependent)), ActorRefs.Nobody));
        Partition.Dependencies.DependentsByParent = Partition.Dependencies.DependentsByParent.Add(Job, [Dependent]);
    }

    private void FinishUpstreamRun(DateTimeOffset end)
    {
        RunRound(Finished(LastArmed.Id, end));
        RunRound([.. Partition.UndeliveredParentResults.TakeMessagesToSend(Partition.Jobs, Now)]);
    }

    private void GrantSlot()
    {
        var usage = Assert.Single(Partition.SlotState.ReportedUsage);
        var entry = new SlotQueue.QueueEntry(0, usage.WaitingRequests[0], usage.LimitNames);
        RunRound(new SlotsGranted(Partition.StartSequenceNr, 1, [entry]));
    }

    private void AssertExpectedStart(DateTimeOffset expected)
    {
        var node = Nodes.Single(node => node.Name == LastArmed.Id.Node);
        RunRound(new NodeReports(node.Incarnation, [new Report.Started(LastArmed.Id, Now)]));
        Assert.Equal((expected, expected), (LastArmed.ExpectedStartAt, GetShownStart()));
    }

    private DateTimeOffset? GetShownStart()
    {
        var job = Partition.Jobs.Find(LastArmed.Id.Execution.Job)!;
        var view = JobViews.CreateOpenExecutionView(
            job,
            job.FindOpenExecution(LastArmed.Id.Execution)!,
            Partition,
            Now
        );
        return view.Attempts.Single(attempt => attempt.Id == LastArmed.Id).PlannedStartAt;
    }
}
