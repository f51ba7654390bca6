using System.Collections.Immutable;
using CsCheck;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Core.Tests.Nodes;

public sealed class NodeListSpec
{
    [Fact]
    public void Indexed_node_lookups_match_a_linear_scan_after_every_change() =>
        Gen.Select(Gen.Int[0, 9], Gen.Int[-4, 8])
            .Array[40]
            .Seeded()
            .Sample(
                changes =>
                {
                    var indexed = new NodeList();
                    var plain = new SortedDictionary<string, NodeInfo>(StringComparer.Ordinal);
                    foreach (var (step, (number, tags)) in changes.Index())
                    {
                        var name = $"n{number}";
                        if (tags >= 0)
                            indexed.AddOrReplace(plain[name] = new NodeInfo(name, new Incarnation(step), Tags(tags)));
                        else if (plain.Remove(name))
                            indexed.Remove(name);
                        Assert.Equal(plain.GetValueOrDefault(name), indexed.Find(new Incarnation(step)));
                        foreach (var wanted in Enumerable.Range(0, 9).Select(Tags))
                            Assert.Equal(
                                plain.Values.Where(node => Targeting.Matches(new Target(wanted, null), node)),
                                indexed.WithTags(wanted)
                            );
                    }
                },
                iter: 20
            );

    [Theory]
    [InlineData("backup.20260102T030405Z")]
    [InlineData("backup.20261124T000000Z.m4f1d09ab")]
    public void Chooses_among_thousands_of_nodes_by_the_execution_ID_hash(string execution)
    {
        var nodes = new NodeList();
        for (var i = 0; i < 5000; i++)
            nodes.AddOrReplace(new NodeInfo($"n{i:0000}", new Incarnation(i), Tags(4)));
        var chosen = Targeting.ChooseNodes(new Target(Tags(4), 1), nodes, ExecutionId.Parse(execution));
        Assert.Equal($"n{StableHash.Compute(execution) % 5000:0000}", Assert.Single(chosen).Name);
    }

    // Builds one of nine combinations of two tags. Each tag is absent or has one of two values.
    private static ImmutableSortedDictionary<string, string> Tags(int kind) =>
        new[] { ("dc", kind % 3), ("disk", kind / 3) }
            .Where(tag => tag.Item2 > 0)
            .ToImmutableSortedDictionary(tag => tag.Item1, tag => $"{tag.Item2}");
}
