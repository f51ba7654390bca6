using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Nodes;

namespace Dcron.Core.Tests.Nodes;

public sealed class RosterSpec
{
    private static readonly DateTimeOffset Noon = new(2026, 11, 24, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Returns_the_status_of_each_node_at_a_given_time()
    {
        var roster = Roster.None.Add([
            ChangeAt(0, "n1"),
            ChangeAt(1, "n2"),
            ChangeAt(2, "n1", NodeStanding.Draining),
            ChangeAt(3, "n1", NodeStanding.Gone),
        ]);

        Assert.Null(roster.GetStatesAt(Noon.AddSeconds(-1)));
        Assert.Equal("n1 Able", DescribeNodes(roster, 0));
        Assert.Equal("n1 Able, n2 Able", DescribeNodes(roster, 1));
        Assert.Equal("n1 Draining, n2 Able", DescribeNodes(roster, 2));
        Assert.Equal("n1 Gone, n2 Able", DescribeNodes(roster, 9));
    }

    [Fact]
    public void After_a_failover_a_node_is_unknown_until_it_reports()
    {
        var roster = Roster.None.Add([
            ChangeAt(0, "n1"),
            ChangeAt(0, "n2"),
            RosterChange.ForFailover(Noon.AddSeconds(5)),
            ChangeAt(6, "n2"),
        ]);

        Assert.Equal("n1 Unheard, n2 Unheard", DescribeNodes(roster, 5));
        Assert.Equal("n1 Unheard, n2 Able", DescribeNodes(roster, 6));
    }

    [Fact]
    public void Compacts_the_oldest_changes_and_forgets_earlier_states()
    {
        var changes = Enumerable
            .Range(0, 5_000)
            .Select(i => ChangeAt(i, $"n{i % 7}", i % 3 == 0 ? NodeStanding.Unreachable : NodeStanding.Able))
            .ToList();

        var roster = changes.Aggregate(Roster.None, (r, change) => r.Add([change]));

        Assert.True(roster.Changes.Length <= Roster.MaxChanges);
        Assert.Null(roster.GetStatesAt(Noon.AddSeconds(10)));
        var whole = new Roster([.. changes], DateTimeOffset.MinValue);
        for (var second = 4_600; second < 5_000; second += 37)
            Assert.Equal(DescribeNodes(whole, second), DescribeNodes(roster, second));
    }

    [Fact]
    public void Repeated_compaction_preserves_recent_states() =>
        Gen.Select(Gen.Int[0, 4], Gen.Enum<NodeStanding>())
            .Array[1_100, 1_400]
            .Seeded()
            .Sample(
                drawn =>
                {
                    var changes = drawn.Select((d, i) => ChangeAt(i, $"n{d.Item1}", d.Item2)).ToList();
                    var whole = new Roster([.. changes], DateTimeOffset.MinValue);
                    var kept = changes.Chunk(90).Aggregate(Roster.None, (r, part) => r.Add(part));
                    return new[] { changes.Count - 1, changes.Count - 150, changes.Count - 300 }.All(second =>
                        DescribePresentNodes(whole, second) == DescribePresentNodes(kept, second)
                    );
                },
                iter: 20
            );

    private static string DescribeNodes(Roster roster, int second) =>
        string.Join(", ", roster.GetStatesAt(Noon.AddSeconds(second))!.Values.Select(c => $"{c.Node} {c.Standing}"));

    // Describes the nodes at the given second. Departed nodes are omitted, because compaction may drop them.
    private static string DescribePresentNodes(Roster roster, int second) =>
        string.Join(
            ", ",
            roster
                .GetStatesAt(Noon.AddSeconds(second))!
                .Values.Where(c => c.Standing != NodeStanding.Gone)
                .Select(c => $"{c.Node} {c.Standing}")
        );

    private static RosterChange ChangeAt(int second, string node, NodeStanding standing = NodeStanding.Able) =>
        new(Noon.AddSeconds(second), node, standing, ImmutableSortedDictionary<string, string>.Empty);
}
