using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Settings;
using Dcron.Actors.Tests.Simulation;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>A job is due at 12:00:01 and 12:01:01. The scheduler hears nothing from the first run until 12:01:31.</summary>
public sealed class ResultsAfterOutageSpec
{
    private static readonly JobId Job = JobId.Parse("payroll");
    private static readonly DateTimeOffset FirstDue = new(2026, 11, 24, 12, 0, 1, TimeSpan.Zero);
    private static readonly DateTimeOffset SecondDue = FirstDue.AddMinutes(1);
    private static readonly DateTimeOffset OutageEnd = SecondDue.AddSeconds(30);
    private static readonly ImmutableArray<NodeInfo> Nodes = [CreateNode(1), CreateNode(2)];

    private readonly List<JobEvent> journal = [];
    private readonly List<Order> orders = [];
    private Partition partition = CreatePartition();
    private DateTimeOffset now = FirstDue.AddSeconds(-1);
    private List<AttemptId> firstRun = [];

    public enum Placing
    {
        OneNode,
        Group,
        IndependentGroup,
    }

    public static MatrixTheoryData<Placing, OverlapPolicy> PlacingsAndPolicies =>
        new(Enum.GetValues<Placing>(), [OverlapPolicy.Skip, OverlapPolicy.Queue, OverlapPolicy.Replace]);

    public static TheoryData<Placing> Placings => [.. Enum.GetValues<Placing>()];

    private IEnumerable<ArmedAttempt> SecondRun =>
        orders.OfType<Order.Arm>().Select(arm => arm.Attempt).Where(a => a.Id.Execution.Due == SecondDue);

    private bool IsSkipped =>
        journal.Any(e => e is JobEvent.DueTimesSkipped or JobEvent.AttemptFinished { Result.Outcome: Outcome.Skipped });

    [Theory]
    [MemberData(nameof(PlacingsAndPolicies))]
    public void A_run_that_ended_during_a_store_outage_is_no_overlap(Placing placing, OverlapPolicy overlap)
    {
        StartFirstRun(placing, overlap);
        Recover(LedgerPhase.Finished);
        Advance(2);
        foreach (var attempt in firstRun)
            RunRound(Finished(attempt, FirstDue.AddSeconds(3)));

        AssertSecondRunIsArmed();
    }

    [Theory]
    [MemberData(nameof(PlacingsAndPolicies))]
    public void Lateness_includes_the_outage_if_the_results_precede_the_ledgers(Placing placing, OverlapPolicy overlap)
    {
        StartFirstRun(placing, overlap);
        RestartPartition(OutageEnd);
        RunRound([.. firstRun.Select(attempt => Finished(attempt, FirstDue.AddSeconds(3)))]);
        Advance(1);
        SendLedgers(LedgerPhase.Finished);
        Advance(1);

        AssertSecondRunIsArmed();
    }

    [Theory]
    [MemberData(nameof(PlacingsAndPolicies))]
    public void Results_that_queued_behind_a_slow_write_are_no_overlap(Placing placing, OverlapPolicy overlap)
    {
        StartFirstRun(placing, overlap);
        now = OutageEnd;
        RunRound([.. firstRun.Select(attempt => Finished(attempt, FirstDue.AddSeconds(3)))]);

        AssertSecondRunIsArmed();
    }

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_run_that_outlasts_the_outage_skips_the_due_time(Placing placing)
    {
        StartFirstRun(placing, OverlapPolicy.Skip);
        Recover(LedgerPhase.Running);
        Advance(1);

        Assert.True(IsSkipped);
        Assert.Empty(SecondRun);
    }

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_result_that_never_follows_its_ledger_delays_the_skip_for_at_most_a_minute(Placing placing)
    {
        StartFirstRun(placing, OverlapPolicy.Skip);
        Recover(LedgerPhase.Finished);
        Advance(59);
        Assert.False(IsSkipped);
        Advance(1);
        Assert.True(IsSkipped);
    }

    [Theory]
    [InlineData(Placing.Group)]
    [InlineData(Placing.IndependentGroup)]
    public void A_queued_run_is_late_from_the_real_end_of_the_run_ahead(Placing placing)
    {
        var end = SecondDue.AddSeconds(10);
        StartFirstRun(placing, OverlapPolicy.Queue);
        Recover(LedgerPhase.Finished);
        foreach (var attempt in firstRun)
            RunRound(Finished(attempt, end));

        Assert.Equal([end, end], SecondRun.Select(attempt => attempt.ExpectedStartAt));
    }

    [Theory]
    [InlineData(Placing.Group)]
    [InlineData(Placing.IndependentGroup)]
    public void Without_an_outage_a_queued_run_is_late_from_its_turn(Placing placing)
    {
        StartFirstRun(placing, OverlapPolicy.Queue);
        Advance(90);
        foreach (var attempt in firstRun)
            RunRound(Finished(attempt, now.AddSeconds(-1)));

        Assert.Equal([now, now], SecondRun.Select(attempt => attempt.ExpectedStartAt));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(90, true)]
    public void After_a_failover_only_the_wait_for_a_node_that_stayed_away_is_intended(int seconds, bool isIntended)
    {
        StartFirstRun(Placing.IndependentGroup, OverlapPolicy.Queue);
        RestartPartition(OutageEnd);
        var absent = new NodeRecord("n2", new(2), "", [NodeRoles.Executor], Nodes[1].Tags) { State = NodeState.Absent };
        RunRound(
            new NodeRecordsChanged(ImmutableDictionary<string, NodeRecord>.Empty.Add("n2", absent), [absent]),
            new NodesAwaited([]),
            Ready(Nodes[0], LedgerPhase.Running)
        );
        Advance(seconds);
        RunRound(Ready(Nodes[1], LedgerPhase.Finished) with { PreviousTerm = 1, FirstHandshakeAt = null });
        RunRound(Finished(firstRun[1], FirstDue.AddSeconds(3)));

        Assert.Equal(isIntended ? now : SecondDue, Assert.Single(SecondRun).ExpectedStartAt);
    }

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_node_that_returns_at_a_due_time_may_first_report_the_command_that_it_adopted(Placing placing)
    {
        StartFirstRun(placing, OverlapPolicy.Skip);
        now = SecondDue;
        var successors = Nodes.Select(node => node with { Incarnation = new(node.Incarnation.Value + 10) }).ToList();
        RunRound([
            .. successors.Zip(Nodes, (node, earlier) =>
                Ready(node, LedgerPhase.Running) with
                {
                    FirstHandshakeAt = null,
                    Predecessors = [earlier.Incarnation],
                }
            ),
        ]);
        Advance(1);
        foreach (var attempt in firstRun)
            RunRound(
                Finished(attempt, FirstDue.AddSeconds(3)) with
                {
                    Process = successors.Single(node => node.Name == attempt.Node).Incarnation,
                }
            );

        AssertSecondRunIsArmed();
    }

    [Fact]
    public void A_slow_write_counts_as_lateness_if_the_results_take_the_fast_path()
    {
        PutJob(Placing.OneNode, OverlapPolicy.Queue, "* * * * * *");
        Advance(1);
        Assert.NotNull(partition.Jobs.FindFastPathJob(Job));
        var armed = orders.OfType<Order.Arm>().Select(arm => arm.Attempt).ToList();
        orders.Clear();

        now = OutageEnd;
        RunRound([.. armed.Select(attempt => Finished(attempt.Id, attempt.StartAt))]);

        var overdue = orders.OfType<Order.Arm>().Select(arm => arm.Attempt).Where(a => a.StartAt < now).ToList();
        Assert.NotEmpty(overdue);
        Assert.All(overdue, attempt => Assert.Equal(attempt.StartAt, attempt.ExpectedStartAt));
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(120, false)]
    public void A_late_end_is_kept_for_one_to_two_minutes(int seconds, bool isKept)
    {
        StartFirstRun(Placing.OneNode, OverlapPolicy.Queue);
        now = OutageEnd;
        RunRound(Finished(firstRun[0], FirstDue));
        Advance(seconds);

        Assert.Equal(isKept ? FirstDue : null, partition.RecentRunEnds.Find(partition.Jobs.Find(Job)!, "n1")?.EndedAt);
    }

    [Fact]
    public void An_attempt_that_never_reached_its_node_is_skipped_with_a_readable_lateness()
    {
        StartFirstRun(Placing.OneNode, OverlapPolicy.Skip);
        var node = firstRun[0].Node;
        firstRun = [];
        Recover(LedgerPhase.Armed, FirstDue.AddSeconds(7298.18));

        Assert.Equal(
            $"misfire: it never reached node {node}, and is now 2h1m38s late",
            Assert.Single(journal.OfType<JobEvent.AttemptFinished>()).Result.Reason
        );
    }

    private void AssertSecondRunIsArmed()
    {
        Assert.False(IsSkipped);
        Assert.Empty(orders.OfType<Order.Kill>());
        Assert.Equal(firstRun.Select(_ => SecondDue), SecondRun.Select(attempt => attempt.ExpectedStartAt));
    }

    private void StartFirstRun(Placing placing, OverlapPolicy overlap)
    {
        PutJob(placing, overlap, "1 0,1 12 * * *");
        Advance(1);
        firstRun = [.. orders.OfType<Order.Arm>().Select(arm => arm.Attempt.Id)];
        Assert.Equal(placing == Placing.OneNode ? 1 : 2, firstRun.Count);
    }

    private void PutJob(Placing placing, OverlapPolicy overlap, string schedule)
    {
        partition.BeginTerm(now.AddHours(-1));
        SendLedgers(LedgerPhase.Armed);
        var job = new JobDefinition
        {
            Name = Job,
            Schedule = ScheduleParser.Parse(schedule, null, Job),
            Work = new ShellWork { Command = "true" },
            Overlap = overlap,
            Target = Target.AnyOneNode with
            {
                Nodes = placing == Placing.OneNode ? 1 : null,
                Independent = placing == Placing.IndependentGroup,
            },
        };
        RunRound(new RoutedCommand(new JobCommand.Put(job), ActorRefs.Nobody));
    }

    private void Recover(LedgerPhase phaseOfFirstRun, DateTimeOffset? at = null)
    {
        RestartPartition(at ?? OutageEnd);
        SendLedgers(phaseOfFirstRun);
    }

    private void RestartPartition(DateTimeOffset at)
    {
        now = at;
        partition = CreatePartition();
        partition.Recover(new PartitionEvents([.. journal]));
        partition.BeginTerm(now);
    }

    private void SendLedgers(LedgerPhase phaseOfFirstRun) =>
        RunRound([new NodesAwaited([]), .. Nodes.Select(node => Ready(node, phaseOfFirstRun))]);

    private NodeReady Ready(NodeInfo node, LedgerPhase phase)
    {
        var link = new CallbackActorRef("link", message => orders.AddRange(((SendOrders)message).Orders));
        var ledger = firstRun.Where(id => id.Node == node.Name).Select(id => new LedgerEntry(id, phase, FirstDue));
        return new NodeReady(node, link, [.. ledger], 0, 1, []) { FirstHandshakeAt = FirstDue.AddHours(-1) };
    }

    private static NodeReports Finished(AttemptId id, DateTimeOffset at) =>
        new(
            Nodes.Single(node => node.Name == id.Node).Incarnation,
            [new Report.Finished(id, new AttemptResult(Outcome.Succeeded, 0, "", FirstDue, at))]
        );

    private void Advance(int seconds)
    {
        for (var i = 0; i < seconds; i++)
        {
            now = now.AddSeconds(1);
            RunRound();
        }
    }

    private void RunRound(params object[] messages)
    {
        var round = new PartitionRound(partition, now);
        round.HandleMessages(messages, message => Assert.Fail($"A partition does not take {message}."));
        round.ProcessNodeWaits();
        round.PlanDueJobs(partition.DueQueue.TakeDueJobs(now));
        journal.AddRange(round.Events);
        round.SendOrdersAndReplies(ActorRefs.Nobody);
    }

    private static Partition CreatePartition() =>
        new(DcronSettings.FromConfig(DcronSettings.ReferenceConfig), new FailOnErrorLogger());

    private static NodeInfo CreateNode(int number) =>
        new($"n{number}", new(number), ImmutableSortedDictionary<string, string>.Empty);
}
