using System.Collections.Immutable;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Nodes;

public sealed class TargetingSpec
{
    private static readonly NodeInfo[] TenNodes = [.. Enumerable.Range(0, 10).Select(i => Node($"n{i}", ""))];

    [Theory]
    [InlineData("", "", true)]
    [InlineData("", "dc=eu", true)]
    [InlineData("dc=eu", "", false)]
    [InlineData("dc=eu", "dc=eu", true)]
    [InlineData("dc=eu", "dc=us", false)]
    [InlineData("dc=eu", "dc=EU", false)]
    [InlineData("dc=eu", "disk=ssd", false)]
    [InlineData("dc=eu", "dc=eu disk=ssd", true)]
    [InlineData("dc=eu disk=ssd", "dc=eu", false)]
    [InlineData("dc=eu disk=ssd", "dc=eu disk=hdd", false)]
    [InlineData("dc=eu disk=ssd", "disk=ssd dc=eu x=y", true)]
    public void Matches_a_node_that_has_every_tag(string wanted, string has, bool expected) =>
        Assert.Equal(expected, Targeting.Matches(new Target(Tags(wanted), 1), Node("a", has)));

    [Fact]
    public void Spreads_the_executions_of_one_job_evenly() =>
        AssertEven(Enumerable.Range(0, 10_000).Select(i => ExecutionAt("j", i)));

    [Fact]
    public void Spreads_many_jobs_of_one_due_time_evenly() =>
        AssertEven(Enumerable.Range(0, 10_000).Select(i => ExecutionAt($"job-{i}", 0)));

    [Fact]
    public void Work_stays_even_when_one_node_replaces_another()
    {
        NodeInfo[] before = [TenNodes[0], TenNodes[1], TenNodes[3]];
        NodeInfo[] after = [TenNodes[0], TenNodes[3], TenNodes[4]];

        var counts = Enumerable.Range(0, 3_000).Select(i => ExecutionAt("j", i)).CountBy(FindFinalNode).ToList();

        Assert.Equal(3, counts.Count);
        Assert.All(counts, c => Assert.InRange(c.Value, 900, 1100));

        // The new node takes its share, and the rest of the departed node's work is placed again.
        string FindFinalNode(ExecutionId id) =>
            (Choose(before, id), Choose(after, id)) switch
            {
                (_, "n4") => "n4",
                ("n1", _) => Targeting.ChooseUnusedNode(Target.AnyOneNode, after, id, [])!.Name,
                (var kept, _) => kept,
            };

        static string Choose(NodeInfo[] nodes, ExecutionId id) =>
            Targeting.ChooseNodes(Target.AnyOneNode, nodes, id)[0].Name;
    }

    [Fact]
    public void Node_selection_is_deterministic()
    {
        Assert.Equal(
            Targeting.ChooseNodes(Target.AnyOneNode, TenNodes, ExecutionAt("j", 7)),
            Targeting.ChooseNodes(Target.AnyOneNode, TenNodes, ExecutionAt("j", 7))
        );
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 4)]
    [InlineData(10, 10)]
    [InlineData(20, 10)]
    [InlineData(null, 10)]
    public void Chooses_distinct_nodes_up_to_the_requested_count(int? wanted, int expected)
    {
        var chosen = Targeting.ChooseNodes(Target.AnyOneNode with { Nodes = wanted }, TenNodes, ExecutionAt("j", 3));
        Assert.Equal((expected, expected), (chosen.Count, chosen.Distinct().Count()));
    }

    [Fact]
    public void Chooses_a_node_that_is_not_excluded()
    {
        var nodes = TenNodes[..3];
        Assert.Equal(
            "n1",
            Targeting.ChooseUnusedNode(Target.AnyOneNode, nodes, ExecutionAt("j", 3), ["n0", "n2"])?.Name
        );
        Assert.Null(Targeting.ChooseUnusedNode(Target.AnyOneNode, nodes, ExecutionAt("j", 3), ["n0", "n1", "n2"]));
        Assert.Null(Targeting.ChooseUnusedNode(new Target(Tags("dc=eu"), 1), nodes, ExecutionAt("j", 3), []));
    }

    [Fact]
    public void Explains_why_no_node_is_eligible()
    {
        Assert.Equal("no eligible node: no executor is up", Targeting.WhyNoEligibleNode(Target.AnyOneNode, []));
        Assert.Contains(
            "dc=eu and disk=ssd",
            Targeting.WhyNoEligibleNode(new Target(Tags("dc=eu disk=ssd"), 1), TenNodes),
            StringComparison.Ordinal
        );
    }

    // Allows 1,000 ± 100 per node. Three standard deviations are 90, so a 5 % tolerance would fail by chance.
    private static void AssertEven(IEnumerable<ExecutionId> executions)
    {
        var counts = executions
            .GroupBy(e => Targeting.ChooseNodes(Target.AnyOneNode, TenNodes, e)[0].Name)
            .ToDictionary(g => g.Key, g => g.Count());
        Assert.Equal(10, counts.Count);
        Assert.All(counts, c => Assert.InRange(c.Value, 900, 1100));
    }

    private static ExecutionId ExecutionAt(string job, int seconds) =>
        ExecutionId.Scheduled(
            JobId.Parse(job),
            new DateTimeOffset(2026, 3, 2, 12, 0, 0, TimeSpan.Zero).AddSeconds(seconds)
        );

    private static NodeInfo Node(string name, string tags) => new(name, new Incarnation(name.Length), Tags(tags));

    private static ImmutableSortedDictionary<string, string> Tags(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(t => t.Split('='))
            .ToImmutableSortedDictionary(t => t[0], t => t[1]);
}
