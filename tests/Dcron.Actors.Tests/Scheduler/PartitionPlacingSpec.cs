using System.Collections.Immutable;
using Akka.Actor;
using Dcron.Actors.Scheduler;
using Dcron.Core.Executions;
using Dcron.Core.Executor;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Scheduler;

/// <summary>Placement by node load, and how executions that wait for a node are shown.</summary>
public sealed class PartitionPlacingSpec(ITestOutputHelper output) : PartitionTest(output)
{
    private static readonly Target LessBusy = Target.AnyOneNode with { Place = PlacementPolicy.LeastRunning };

    [Fact]
    public async Task Balances_by_reported_load_plus_its_own_placements()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        ConnectNode2(partition);
        await PutAsync(partition, Job("a0") with { Target = LessBusy });
        await Owner.ExpectMsgAsync<LoadsWanted>();
        for (var i = 1; i < 30; i++)
            await PutAsync(partition, Job($"a{i}") with { Target = LessBusy });
        partition.Tell(new NodeLoads([NodeWithLoad("n1", 20), NodeWithLoad("n2", 0)]));

        // All 30 jobs are planned together. The first 20 go to n2 to match the load of n1, and the rest are split
        // evenly.
        await AdvanceToAsync(partition, Due.AddSeconds(-15));
        // The query returns once the plans are in the journal.
        await FindAsync(partition, "a0");

        var placed = Events
            .OfType<JobEvent.ExecutionPlanned>()
            .CountBy(p => p.Attempts.Single().Node)
            .ToDictionary(c => c.Key, c => c.Value);
        Assert.Equal((5, 25), (placed["n1"], placed["n2"]));
    }

    [Fact]
    public async Task Requests_node_loads_only_if_a_job_is_placed_by_load()
    {
        var partition = await StartAsync();
        await PutAsync(partition, Job("a"));

        await AssertNoMessageAsync(Owner);
    }

    [Fact]
    public async Task Shows_why_an_execution_has_not_been_assigned_a_node()
    {
        var partition = await StartAsync();
        ConnectNode1(partition);
        await PutAsync(
            partition,
            Job("a") with
            {
                Target = new Target(ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"), 1)
                {
                    Wait = TimeSpan.FromHours(1),
                },
            }
        );
        await AdvanceToAsync(partition, Due);

        var attempt = Assert.Single(Assert.Single((await FindAsync(partition, "a"))!.OpenExecutions).Attempts);

        Assert.Equal(
            (AttemptState.Unplaced, "waiting for a node: no eligible node: none of 1 executors has dc=eu"),
            (attempt.State, attempt.Reason)
        );
    }

    [Theory]
    [InlineData(true, "n1 n2")]
    [InlineData(false, "n1")]
    public async Task A_new_partition_briefly_waits_for_executors_before_planning_an_all_nodes_job(
        bool secondReports,
        string nodes
    )
    {
        Settings = Settings with { AcceptsLinkedExecutors = true };
        var partition = await StartAsync();
        partition.Tell(new NodesAwaited([N1.Incarnation, N2.Incarnation]));
        ConnectNode1(partition);
        await PutAsync(partition, Job("a", "14 0 12 * * *") with { Target = Target.AnyOneNode with { Nodes = null } });
        Assert.Empty(Events.OfType<JobEvent.ExecutionPlanned>());

        if (secondReports)
            ConnectNode2(partition);
        else
            await AdvanceToAsync(partition, Noon.AddSeconds(8));
        await ExpectOrderAsync<Order.Arm>(Link1);

        Assert.Equal(
            nodes.Split(' '),
            Events.OfType<JobEvent.ExecutionPlanned>().Single().Attempts.Select(attempt => attempt.Node)
        );
    }

    private static NodeView NodeWithLoad(string name, int busy) =>
        new(name, "", [], ImmutableSortedDictionary<string, string>.Empty, NodeStatus.Up, busy, 0, 0, null)
        {
            MaxRunning = 200,
        };
}
