using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Scheduler;

public sealed class ResultsAfterOutageSpec : OutageTest
{
    public static MatrixTheoryData<Placing, OverlapPolicy> PlacingsAndPolicies =>
        new(Enum.GetValues<Placing>(), [OverlapPolicy.Skip, OverlapPolicy.Queue, OverlapPolicy.Replace]);

    public static TheoryData<Placing> Placings => [.. Enum.GetValues<Placing>()];

    private bool IsSkipped =>
        Journal.Any(e => e is JobEvent.DueTimesSkipped or JobEvent.AttemptFinished { Result.Outcome: Outcome.Skipped });

    [Theory]
    [MemberData(nameof(PlacingsAndPolicies))]
    public void A_run_that_ended_during_a_store_outage_is_no_overlap(Placing placing, OverlapPolicy overlap)
    {
        StartFirstRun(placing, overlap);
        Recover(LedgerPhase.Finished);
        Advance(2);
        foreach (var attempt in FirstRun)
            RunRound(Finished(attempt, FirstDue.AddSeconds(3)));

        AssertSecondRunIsArmed();
    }

    [Theory]
    [MemberData(nameof(PlacingsAndPolicies))]
    public void Lateness_includes_the_outage_if_the_results_precede_the_ledgers(Placing placing, OverlapPolicy overlap)
    {
        StartFirstRun(placing, overlap);
        RestartPartition(OutageEnd);
        RunRound([.. FirstRun.Select(attempt => Finished(attempt, FirstDue.AddSeconds(3)))]);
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
        Now = OutageEnd;
        RunRound([.. FirstRun.Select(attempt => Finished(attempt, FirstDue.AddSeconds(3)))]);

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
        foreach (var attempt in FirstRun)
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
        foreach (var attempt in FirstRun)
            RunRound(Finished(attempt, Now.AddSeconds(-1)));

        Assert.Equal([Now, Now], SecondRun.Select(attempt => attempt.ExpectedStartAt));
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
        RunRound(Finished(FirstRun[1], FirstDue.AddSeconds(3)));

        Assert.Equal(isIntended ? Now : SecondDue, Assert.Single(SecondRun).ExpectedStartAt);
    }

    [Theory]
    [MemberData(nameof(Placings))]
    public void A_node_that_returns_at_a_due_time_may_first_report_the_command_that_it_adopted(Placing placing)
    {
        StartFirstRun(placing, OverlapPolicy.Skip);
        Now = SecondDue;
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
        foreach (var attempt in FirstRun)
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
        Assert.NotNull(Partition.Jobs.FindFastPathJob(Job));
        var armed = Orders.OfType<Order.Arm>().Select(arm => arm.Attempt).ToList();
        Orders.Clear();

        Now = OutageEnd;
        RunRound([.. armed.Select(attempt => Finished(attempt.Id, attempt.StartAt))]);

        var overdue = Orders.OfType<Order.Arm>().Select(arm => arm.Attempt).Where(a => a.StartAt < Now).ToList();
        Assert.NotEmpty(overdue);
        Assert.All(overdue, attempt => Assert.Equal(attempt.StartAt, attempt.ExpectedStartAt));
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(120, false)]
    public void A_late_end_is_kept_for_one_to_two_minutes(int seconds, bool isKept)
    {
        StartFirstRun(Placing.OneNode, OverlapPolicy.Queue);
        Now = OutageEnd;
        RunRound(Finished(FirstRun[0], FirstDue));
        Advance(seconds);

        Assert.Equal(isKept ? FirstDue : null, Partition.RecentRunEnds.Find(Partition.Jobs.Find(Job)!, "n1")?.EndedAt);
    }

    [Fact]
    public void An_attempt_that_never_reached_its_node_is_skipped_with_a_readable_lateness()
    {
        StartFirstRun(Placing.OneNode, OverlapPolicy.Skip);
        var node = FirstRun[0].Node;
        FirstRun = [];
        Recover(LedgerPhase.Armed, FirstDue.AddSeconds(7298.18));

        Assert.Equal(
            $"misfire: it never reached node {node}, and is now 2h1m38s late",
            Assert.Single(Journal.OfType<JobEvent.AttemptFinished>()).Result.Reason
        );
    }

    private void AssertSecondRunIsArmed()
    {
        Assert.False(IsSkipped);
        Assert.Empty(Orders.OfType<Order.Kill>());
        Assert.Equal(FirstRun.Select(_ => SecondDue), SecondRun.Select(attempt => attempt.ExpectedStartAt));
    }
}
