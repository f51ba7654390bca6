using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Connectors;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;

namespace Dcron.Core.Tests.Rules;

public sealed class PlacementSpec
{
    private static readonly NodeInfo[] ThreeNodes = [Story.Node("a", 1), Story.Node("b", 2), Story.Node("c", 3)];

    [
        Theory,
        InlineData(PlacementPolicy.Random),
        InlineData(PlacementPolicy.RoundRobin),
        InlineData(PlacementPolicy.LeastRunning)
    ]
    public void Connector_work_goes_only_to_nodes_with_the_connectors(PlacementPolicy place)
    {
        var able = ThreeNodes[1] with { Tags = ThreeNodes[1].Tags.Add(ConnectorTag.Name, ConnectorTag.Value) };
        var story = new Story { Nodes = [ThreeNodes[0], able, ThreeNodes[2]], ArmAhead = TimeSpan.Zero };
        var job = Job("@every 10s", place) with { Work = new ConnectorWork { Connector = ConnectorKind.Nats } };
        story.Put(job);
        for (var t = 10; t <= 70; t += 10)
            story.At(t).Plan();

        Assert.Equal(Enumerable.Repeat("b", 7), story.Planned.Select(p => p.Attempts.Single().Node));
        Assert.Equal(
            $"no eligible node: none of 3 executors has dcron-connectors=on; {ConnectorTag.InstallHint}",
            Targeting.WhyNoEligibleNode(job.EffectiveTarget, ThreeNodes)
        );
    }

    [Fact]
    public void Round_robin_takes_the_nodes_in_turn()
    {
        var story = new Story { Nodes = [.. ThreeNodes], ArmAhead = TimeSpan.Zero };
        story.Put(Job("@every 10s", PlacementPolicy.RoundRobin));
        for (var t = 10; t <= 70; t += 10)
            story.At(t).Plan();

        Assert.Equal(["a", "b", "c", "a", "b", "c", "a"], story.Planned.Select(p => p.Attempts.Single().Node));
    }

    [Fact]
    public void Round_robin_selects_several_nodes_and_survives_membership_changes()
    {
        var story = new Story { Nodes = [.. ThreeNodes], ArmAhead = TimeSpan.Zero };
        story.Put(Job("@every 10s", PlacementPolicy.RoundRobin, nodes: 2));
        story.At(10).Plan();
        story.At(20).Plan();
        story.RemoveNode("b");
        story.At(30).Plan();
        story.Nodes.Insert(1, Story.Node("b", 4));
        story.At(40).Plan();

        Assert.Equal(
            ["a b", "c a", "a c", "a b"],
            story.Planned.Select(p => string.Join(' ', p.Attempts.Select(a => a.Node)))
        );
    }

    [Fact]
    public void Round_robin_distributes_runs_evenly_regardless_of_the_due_times()
    {
        Gen.Int[1, 40]
            .Array[9, 60]
            .Seeded()
            .Sample(waits =>
            {
                var story = new Story { Nodes = [.. ThreeNodes], ArmAhead = TimeSpan.Zero };
                story.Put(Job("@every 1s", PlacementPolicy.RoundRobin));
                var seconds = 0;
                foreach (var wait in waits)
                    story.At(seconds += wait).Plan();

                var counts = story
                    .Planned.SelectMany(p => p.Attempts)
                    .CountBy(a => a.Node)
                    .Select(c => c.Value)
                    .ToList();
                Assert.InRange(counts.Max() - counts.Min(), 0, 1);
            });
    }

    [Fact]
    public void Least_running_prefers_the_node_with_lower_utilization()
    {
        NodeInfo[] nodes =
        [
            Story.Node("large", 1) with
            {
                AssignedAttemptCount = 50,
                Capacity = 200,
            },
            Story.Node("small", 2) with
            {
                AssignedAttemptCount = 10,
                Capacity = 20,
            },
        ];

        for (var t = 0; t < 50; t++)
            Assert.Equal("large", ChooseNode(PlacementPolicy.LeastRunning, nodes, t));
    }

    [Fact]
    public void Least_running_spreads_a_jobs_concurrent_executions()
    {
        var story = new Story { Nodes = [.. ThreeNodes] };
        story.Put(
            Job("@every 1s", PlacementPolicy.LeastRunning) with
            {
                Misfire = new MisfirePolicy(CatchUp.All, TimeSpan.FromHours(1)),
            }
        );
        story.At(600).Plan();

        var counts = story.Job.Open.SelectMany(o => o.Attempts).CountBy(a => a.Id.Node).Select(c => c.Value).ToList();
        Assert.Equal(3, counts.Count);
        Assert.InRange(counts.Max() - counts.Min(), 0, counts.Sum() / 20);
    }

    // Between two load reports, every placement sees the same node as idle.
    [Fact]
    public void Least_running_does_not_send_everything_to_one_idle_node()
    {
        NodeInfo[] nodes =
        [
            .. Enumerable
                .Range(0, 10)
                .Select(i => Story.Node($"n{i}", i) with { AssignedAttemptCount = i == 4 ? 0 : 100, Capacity = 200 }),
        ];

        var counts = Enumerable
            .Range(0, 5000)
            .Select(t => ChooseNode(PlacementPolicy.LeastRunning, nodes, t))
            .CountBy(n => n)
            .ToDictionary(c => c.Key, c => c.Value);

        Assert.InRange(counts["n4"], 800, 1200);
        Assert.Equal(10, counts.Count);
    }

    [Fact]
    public void Least_running_selects_the_least_busy_nodes_for_a_multi_node_job()
    {
        NodeInfo[] nodes =
        [
            .. Enumerable
                .Range(0, 6)
                .Select(i => Story.Node($"n{i}", i) with { AssignedAttemptCount = i, Capacity = 200 }),
        ];
        var context = new PlanningContext(Story.Noon, TimeSpan.Zero, TimeSpan.Zero, nodes);
        var job = Story.Create(Job("@manually", PlacementPolicy.LeastRunning, nodes: 3)).Job;

        Assert.Equal(
            ["n0", "n1", "n2"],
            Placement.ChooseNodes(job, context, ExecutionId.Scheduled(job.Name, Story.Noon)).Select(n => n.Name)
        );
    }

    [Theory]
    [InlineData(PlacementPolicy.Random)]
    [InlineData(PlacementPolicy.RoundRobin)]
    [InlineData(PlacementPolicy.LeastRunning)]
    public void Chooses_only_matching_nodes_that_are_not_excluded(PlacementPolicy place)
    {
        NodeInfo[] nodes =
        [
            Story.Node("a", 1, ("dc", "us")),
            Story.Node("b", 2, ("dc", "eu")),
            Story.Node("c", 3, ("dc", "eu")),
        ];
        var context = new PlanningContext(Story.Noon, TimeSpan.Zero, TimeSpan.Zero, nodes);
        var job = Story
            .Create(
                Job("@manually", place) with
                {
                    Target = new Target(ImmutableSortedDictionary<string, string>.Empty.Add("dc", "eu"), 1)
                    {
                        Place = place,
                    },
                }
            )
            .Job;
        var id = ExecutionId.Scheduled(job.Name, Story.Noon);

        Assert.NotEqual("a", Placement.ChooseNodes(job, context, id).Single().Name);
        Assert.Equal("c", Placement.ChooseUnusedNode(job, context, id, ["b"])?.Name);
        Assert.Null(Placement.ChooseUnusedNode(job, context, id, ["b", "c"]));
    }

    private static string ChooseNode(PlacementPolicy place, NodeInfo[] nodes, int seconds)
    {
        var job = Story.Create(Job("@manually", place)).Job;
        var context = new PlanningContext(Story.Noon, TimeSpan.Zero, TimeSpan.Zero, nodes);
        return Placement
            .ChooseNodes(job, context, ExecutionId.Scheduled(job.Name, Story.Noon.AddSeconds(seconds)))
            .Single()
            .Name;
    }

    private static JobDefinition Job(string schedule, PlacementPolicy place, int nodes = 1) =>
        Story.Definition(schedule) with
        {
            Target = Target.AnyOneNode with { Nodes = nodes, Place = place },
        };
}
