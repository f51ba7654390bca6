using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class CandidatesSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);
    private static readonly Target Gpu = new(
        ImmutableSortedDictionary<string, string>.Empty.Add("gpu", "yes").Add("dc", "eu"),
        1
    );

    [Theory]
    [InlineData("gpu=yes dc=eu", NodeStanding.Able, null)]
    [InlineData("dc=eu", NodeStanding.Able, "it lacks the tag gpu=yes")]
    [InlineData("", NodeStanding.Unreachable, "it lacks the tag dc=eu and gpu=yes")]
    [InlineData("gpu=yes dc=eu", NodeStanding.Draining, "it was being drained")]
    [InlineData("gpu=yes dc=eu", NodeStanding.Unreachable, "it was unreachable")]
    [InlineData("gpu=yes dc=eu", NodeStanding.Unheard, "it had not connected since the scheduler changed")]
    public void Explains_why_a_node_is_not_a_candidate(string tags, NodeStanding standing, string? reason)
    {
        var candidates = FindCandidates(Gpu, Node("n1", tags, standing));

        Assert.Equal(reason is null ? ["n1"] : [], candidates.Names);
        Assert.Equal(reason, candidates.Others.SingleOrDefault()?.Reason);
    }

    [Fact]
    public void Omits_departed_nodes_and_lists_nodes_without_the_executor_role()
    {
        var candidates = Candidates.Evaluate(
            Target.AnyOneNode,
            Roster(Node("n1", ""), Node("n2", "", NodeStanding.Gone)),
            ["s1", "n1"],
            _ => null
        );

        Assert.Equal(["n1"], candidates.Names);
        Assert.Equal([new RejectedCandidate("s1", "it does not have the executor role")], candidates.Others);
    }

    [Fact]
    public void Excludes_nodes_that_a_retry_must_avoid()
    {
        var candidates = Candidates.Evaluate(Target.AnyOneNode, Roster(Node("n1", ""), Node("n2", "")), [], n =>
            n == "n1" ? "attempt 1 ran there" : null
        );

        Assert.Equal(["n2"], candidates.Names);
        Assert.Equal([new RejectedCandidate("n1", "attempt 1 ran there")], candidates.Others);
    }

    [Fact]
    public void Lists_a_limited_number_of_candidates_but_counts_all()
    {
        var candidates = FindCandidates(
            Target.AnyOneNode,
            [.. Enumerable.Range(100, 50).Select(i => Node($"n{i}", ""))]
        );

        Assert.Equal(
            (Candidates.MaxListedNames, 50, 0),
            (candidates.Names.Length, candidates.Count, candidates.OtherCount)
        );
        Assert.Equal("n100", candidates.Names[0]);
    }

    [Fact]
    public void Lists_required_tags_that_no_node_has()
    {
        Assert.Equal(["gpu=yes"], Candidates.FindUnmatchedTags(Gpu, [Node("n1", "dc=eu"), Node("n2", "gpu=no")]));
        Assert.Empty(Candidates.FindUnmatchedTags(Gpu, [Node("n1", "dc=eu"), Node("n2", "gpu=yes")]));
    }

    [Fact]
    public void Reports_mismatched_settings_with_the_value_on_each_node()
    {
        var alike = Settings("dcron.limits.cluster=10 dcron.executor.warrant=3s");

        var found = AgreedSettings.FindDisagreements([
            ("n1", alike),
            ("n2", alike),
            ("n3", Settings("dcron.limits.cluster=20 dcron.executor.warrant=3s")),
            ("old", Settings("")),
        ]);

        var differs = Assert.Single(found);
        Assert.Equal(
            "dcron.limits.cluster is 10 on n1, n2 and 20 on n3; set the same value on all of these nodes and reload or restart the ones you change",
            differs.Description
        );
        Assert.Equal(
            "its dcron.limits.cluster is 20, but 10 on n1, n2; set the same value on all of these nodes",
            differs.DescribeForNode("n3")
        );
        Assert.True(differs.InvolvesNode("n1"));
        Assert.False(differs.InvolvesNode("old"));
    }

    [Fact]
    public void Node_settings_round_trip_through_Akka_roles_together_with_the_name_and_tags()
    {
        string[] roles =
        [
            .. NodeRoles.Encode(["executor"], "n1", Settings("dc=eu"), Settings("dcron.limits.labels=pool=db:4")),
        ];

        Assert.Equal(["executor"], NodeRoles.DecodeRoles(roles));
        Assert.Equal(
            ("n1", "eu", "pool=db:4"),
            (
                NodeRoles.DecodeName(roles),
                NodeRoles.DecodeTags(roles)["dc"],
                NodeRoles.DecodeSettings(roles)["dcron.limits.labels"]
            )
        );
        Assert.Single(NodeRoles.DecodeTags(roles));
    }

    private static Candidates FindCandidates(Target target, params RosterChange[] nodes) =>
        Candidates.Evaluate(target, Roster(nodes), [], _ => null);

    private static SortedDictionary<string, RosterChange> Roster(params RosterChange[] nodes) =>
        new(nodes.ToDictionary(n => n.Node), StringComparer.Ordinal);

    private static RosterChange Node(string name, string tags, NodeStanding standing = NodeStanding.Able) =>
        new(Noon, name, standing, Settings(tags));

    private static ImmutableSortedDictionary<string, string> Settings(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(p => p.Split('=', 2))
            .ToImmutableSortedDictionary(p => p[0], p => p[1], StringComparer.Ordinal);
}
