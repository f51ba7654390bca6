using Akka.Actor;
using Akka.Cluster;
using CsCheck;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>Names starting with s are scheduler nodes, and those with e are executors. They are listed in address
/// order.</summary>
public sealed class SurvivorsSpec
{
    private const string EightNodes = "s1 s2 s3 e1 e2 e3 e4 e5";

    [Theory]
    // One node is down or cut off, and the others survive.
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s2,s3,e1,e2,e3,e4,e5 > s1")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "s1,s2,s3,e2,e3,e4,e5 > e1")]
    // From either side's view, the side with more scheduler nodes wins, regardless of its size.
    [InlineData("s2 s3 e1", "s2,s3,e1 > s1,e2,e3,e4,e5")]
    [InlineData("s2 s3 e1", "s1,e2,e3,e4,e5 > s2,s3,e1")]
    // The cluster splits into three sides. None has a majority, so no node survives.
    [InlineData("", "s1,e1 > s2,s3,e2,e3,e4,e5", "s2 > s3", "s3 > s2")]
    // Node e2 has not detected the partition yet. Its missing report must not count as a connection between the sides.
    [InlineData("s1 s2 e1 e2", "s1,s2,e1 > s3,e3,e4,e5")]
    public void Keeps_the_side_with_a_majority_of_scheduler_nodes(string survivors, params string[] complaints) =>
        Assert.Equal(survivors, GetSurvivors(EightNodes, complaints));

    [Theory]
    // Some nodes cannot reach an executor, but they all reach other nodes that can.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1,s2,s3")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s2,e3,e4")]
    // The executor's own view, which includes reports from before it was cut off.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1,s2,s3,e2,e3,e4,e5")]
    // If one link between a scheduler node and an executor breaks, the executor is downed. If both nodes have the same
    // role, the one with the higher address is downed.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1")]
    [InlineData("s1 s3 e1 e2 e3 e4 e5", "s1 = s2")]
    [InlineData("s1 s2 s3 e1 e2 e3 e5", "e3 = e4")]
    // A scheduler node that most others cannot reach.
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 = s2,s3")]
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 = s2,e1,e2,e3,e4,e5")]
    // Node e2 reported e3 as unreachable and then crashed. Its report does not cause e3 to be downed.
    [InlineData("s1 s2 s3 e3 e4 e5", "e1 = s1,s2", "e2 > e3", "s1,s2,s3,e3,e4,e5 > e2")]
    // Two scheduler nodes are cut off from the rest. They survive, because the other side has no majority of scheduler
    // nodes, although its nodes have fewer broken links.
    [InlineData("s1 s2", "s1,s2 = s3,e1,e2,e3,e4,e5")]
    public void Downs_the_node_with_the_most_broken_links_and_not_its_reporters(
        string survivors,
        params string[] complaints
    ) => Assert.Equal(survivors, GetSurvivors(EightNodes, complaints));

    [Theory]
    // A node may receive no responses while others still reach it.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 > s3,e3,e5")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 > s1,s2,s3,e2,e3,e4,e5")]
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 > s2,s3")]
    // Observed on a machine whose nodes were all starved of CPU.
    [InlineData("s1 s2 s3 e3 e5", "e4 > e3,s1,e2,e5,s3", "e1 > e3,e2,e5,s3,e4", "e2 > e3,e5,s3,e4,e1")]
    public void Downs_a_node_that_cannot_reach_members_that_others_reach(
        string survivors,
        params string[] complaints
    ) => Assert.Equal(survivors, GetSurvivors(EightNodes, complaints));

    [Fact]
    public void Downs_a_node_reported_by_two_members_when_only_two_members_monitor_it()
    {
        var members = ParseMembers(EightNodes);
        Assert.DoesNotContain(
            Id("s3"),
            Survivors.FindSurvivingMembers(members, ParseReports("e1,e2 > s3"), watchers: 2)
        );
        Assert.Contains(Id("s3"), Survivors.FindSurvivingMembers(members, ParseReports("e1,e2 > s3"), watchers: 7));
    }

    [Theory]
    [InlineData("s1 e1", "s1,e1 > s2")]
    [InlineData("s1", "s2,e1 > s1")]
    [InlineData("s1 e1", "s1 = s2")]
    public void Breaks_a_tie_between_scheduler_nodes_by_lowest_address(string survivors, string complaint) =>
        Assert.Equal(survivors, GetSurvivors("s1 s2 e1", complaint));

    [Fact]
    public void Ignores_reports_involving_non_members_or_the_reporter_itself() =>
        Assert.Equal("e1 e2", GetSurvivors("e1 e2", "e1 > e7", "e7 > e2", "e1 > e1"));

    // A question mark means that the node is joining or leaving. The other side may have seen it come up, or not yet
    // seen it leave.
    [Theory]
    [InlineData("s1 s2? s3 s4?", "", "s1,s2 > s3,s4")]
    [InlineData("s1? s2 s3?", "", "s1,s3 > s2")]
    [InlineData("s1 s2 s3?", "s1 s2", "s1,s2 > s3")]
    public void A_joining_or_leaving_scheduler_node_counts_only_for_the_other_side_of_a_partition(
        string members,
        string survivors,
        string complaint
    ) => Assert.Equal(survivors, GetSurvivors(members, complaint));

    [Fact]
    public void Never_lets_both_sides_of_a_partition_survive() =>
        Gen.Select(Gen.Int[1, 5], Gen.Int[0, 4], Gen.Int[0, 255].Array[2], Gen.Bool.Array[81])
            .Seeded()
            .Sample(
                (schedulers, executors, sides, heard) =>
                {
                    var members = ParseMembers(
                        string.Join(
                            ' ',
                            [
                                .. Enumerable.Range(1, schedulers).Select(i => $"s{i}"),
                                .. Enumerable.Range(1, executors).Select(i => $"e{i}"),
                            ]
                        )
                    );
                    // A clean split: each side knows only its own members' reports.
                    var split = members.Where((_, i) => (sides[0] >> i & 1) == 1).ToList();
                    var others = members.Except(split).ToList();

                    var one = Survivors.FindSurvivingMembers(
                        members,
                        from a in split
                        from b in others
                        select new UnreachablePair(a.Id, b.Id),
                        watchers: 9
                    );
                    var two = Survivors.FindSurvivingMembers(
                        members,
                        from a in others
                        from b in split
                        select new UnreachablePair(a.Id, b.Id),
                        watchers: 9
                    );

                    Assert.True(
                        split.Count == 0
                            || others.Count == 0
                            || one.Intersect(split.Select(m => m.Id)).IsEmpty
                            || two.Intersect(others.Select(m => m.Id)).IsEmpty
                    );

                    // Arbitrary reports: the survivors reach each other and include at least half of the scheduler
                    // nodes.
                    var any = members
                        .SelectMany(
                            (a, i) =>
                                members.Where((_, j) => heard[(9 * i) + j]).Select(b => new UnreachablePair(a.Id, b.Id))
                        )
                        .Where(u => u.Observer != u.Subject)
                        .ToList();
                    var survivors = Survivors.FindSurvivingMembers(members, any, watchers: 9);
                    Assert.DoesNotContain(any, u => survivors.Contains(u.Observer) && survivors.Contains(u.Subject));
                    Assert.True(
                        survivors.IsEmpty
                            || 2 * members.Count(m => m.IsScheduler && survivors.Contains(m.Id)) >= schedulers
                    );
                }
            );

    /// <param name="complaints"><c>a,b &gt; c</c> means that a and b cannot reach c. <c>a = b</c> means that neither
    /// reaches the other.</param>
    private static string GetSurvivors(string names, params string[] complaints)
    {
        var members = ParseMembers(names);
        var survivors = Survivors.FindSurvivingMembers(members, complaints.SelectMany(ParseReports), watchers: 9);
        return string.Join(' ', members.Where(m => survivors.Contains(m.Id)).Select(m => m.Id.Address.Host));
    }

    private static List<Voter> ParseMembers(string names) =>
        [.. names.Split(' ').Select(n => new Voter(Id(n.TrimEnd('?')), n[0] == 's', !n.EndsWith('?')))];

    private static IEnumerable<UnreachablePair> ParseReports(string complaint)
    {
        var sides = complaint.Split([" > ", " = "], StringSplitOptions.None).Select(side => side.Split(',')).ToArray();
        foreach (var by in sides[0])
        {
            foreach (var of in sides[1])
            {
                yield return new UnreachablePair(Id(by), Id(of));
                if (complaint.Contains('='))
                    yield return new UnreachablePair(Id(of), Id(by));
            }
        }
    }

    private static UniqueAddress Id(string name) =>
        new(new Address("akka.tcp", "dcron", name, 4053), name[1] + (100 * name[0]));
}
