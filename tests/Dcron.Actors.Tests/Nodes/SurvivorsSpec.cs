using Akka.Actor;
using Akka.Cluster;
using CsCheck;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Tests.Nodes;

/// <summary>Nodes named s schedule, nodes named e only execute; their order is that of their addresses.</summary>
public sealed class SurvivorsSpec
{
    private const string Eight = "s1 s2 s3 e1 e2 e3 e4 e5";

    [Theory]
    // One that is gone, or cut off: the others live on.
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s2,s3,e1,e2,e3,e4,e5 > s1")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "s1,s2,s3,e2,e3,e4,e5 > e1")]
    // The part with more scheduler nodes, however many nodes the other has, by what either part knows.
    [InlineData("s2 s3 e1", "s2,s3,e1 > s1,e2,e3,e4,e5")]
    [InlineData("s2 s3 e1", "s1,e2,e3,e4,e5 > s2,s3,e1")]
    // Three parts, none of which has most: by the view of each.
    [InlineData("", "s1,e1 > s2,s3,e2,e3,e4,e5", "s2 > s3", "s3 > s2")]
    // One that has not found out yet is no bridge.
    [InlineData("s1 s2 e1 e2", "s1,s2,e1 > s3,e3,e4,e5")]
    public void Keeps_the_part_with_most_scheduler_nodes(string survivors, params string[] complaints) => Assert.Equal(survivors, Of(Eight, complaints));

    [Theory]
    // An executor that some do not hear: they all hear others that hear it.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1,s2,s3")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s2,e3,e4")]
    // By its own view, which has what others said before it was cut off.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1,s2,s3,e2,e3,e4,e5")]
    // One link is broken: the executor goes, or of two scheduler nodes the one with the higher address.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 = s1")]
    [InlineData("s1 s3 e1 e2 e3 e4 e5", "s1 = s2")]
    [InlineData("s1 s2 s3 e1 e2 e3 e5", "e3 = e4")]
    // A scheduler node that most others do not hear.
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 = s2,s3")]
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 = s2,e1,e2,e3,e4,e5")]
    // Another has crashed meanwhile, and had complained before.
    [InlineData("s1 s2 s3 e3 e4 e5", "e1 = s1,s2", "e2 > e3", "s1,s2,s3,e3,e4,e5 > e2")]
    // Two scheduler nodes that the third and the executors do not hear: what is less in trouble would be no majority.
    [InlineData("s1 s2", "s1,s2 = s3,e1,e2,e3,e4,e5")]
    public void Takes_out_the_one_with_the_most_trouble_and_not_all_that_do_not_hear_it(string survivors, params string[] complaints) => Assert.Equal(survivors, Of(Eight, complaints));

    [Theory]
    // It may not hear the answers, and be heard all the same.
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 > s3,e3,e5")]
    [InlineData("s1 s2 s3 e2 e3 e4 e5", "e1 > s1,s2,s3,e2,e3,e4,e5")]
    [InlineData("s2 s3 e1 e2 e3 e4 e5", "s1 > s2,s3")]
    // As a machine without time for any of its nodes once had it.
    [InlineData("s1 s2 s3 e3 e5", "e4 > e3,s1,e2,e5,s3", "e1 > e3,e2,e5,s3,e4", "e2 > e3,e5,s3,e4,e1")]
    public void Takes_out_the_one_that_does_not_hear_what_the_others_hear(string survivors, params string[] complaints) => Assert.Equal(survivors, Of(Eight, complaints));

    [Fact]
    public void Believes_any_neighbour_where_not_all_watch_all()
    {
        var members = Members(Eight);
        Assert.DoesNotContain(Id("s3"), Survivors.Of(members, Read("e1,e2 > s3"), watchers: 2));
        Assert.Contains(Id("s3"), Survivors.Of(members, Read("e1,e2 > s3"), watchers: 7));
    }

    [Theory]
    [InlineData("s1 e1", "s1,e1 > s2")]
    [InlineData("s1", "s2,e1 > s1")]
    [InlineData("s1 e1", "s1 = s2")]
    public void Keeps_of_two_scheduler_nodes_the_one_with_the_lowest_address(string survivors, string complaint) => Assert.Equal(survivors, Of("s1 s2 e1", complaint));

    [Fact]
    public void Keeps_all_where_nobody_that_counts_is_complained_of() => Assert.Equal("e1 e2", Of("e1 e2", "e1 > e7", "e7 > e2", "e1 > e1"));

    // The other part may have seen it come up, or leave.
    [Theory]
    [InlineData("s1 s2? s3 s4?", "", "s1,s2 > s3,s4")]
    [InlineData("s1? s2 s3?", "", "s1,s3 > s2")]
    [InlineData("s1 s2 s3?", "s1 s2", "s1,s2 > s3")]
    public void Counts_a_scheduler_node_that_joins_or_leaves_against_a_part(string members, string survivors, string complaint) => Assert.Equal(survivors, Of(members, complaint));

    [Fact]
    public void Never_lets_two_parts_live_whatever_each_knows() =>
        Gen.Select(Gen.Int[1, 5], Gen.Int[0, 4], Gen.Int[0, 255].Array[2], Gen.Bool.Array[81]).Seeded().Sample((schedulers, executors, sides, heard) =>
        {
            var members = Members(string.Join(' ', [.. Enumerable.Range(1, schedulers).Select(i => $"s{i}"), .. Enumerable.Range(1, executors).Select(i => $"e{i}")]));
            // A clean split: either part knows only what its own members say.
            var split = members.Where((_, i) => (sides[0] >> i & 1) == 1).ToList();
            var others = members.Except(split).ToList();

            var one = Survivors.Of(members, from a in split from b in others select new Unheard(a.Id, b.Id), watchers: 9);
            var two = Survivors.Of(members, from a in others from b in split select new Unheard(a.Id, b.Id), watchers: 9);

            Assert.True(split.Count == 0 || others.Count == 0 || one.Intersect(split.Select(m => m.Id)).IsEmpty || two.Intersect(others.Select(m => m.Id)).IsEmpty);

            // Anything at all: who lives on hears each other, and has most of the scheduler nodes.
            var any = members.SelectMany((a, i) => members.Where((_, j) => heard[(9 * i) + j]).Select(b => new Unheard(a.Id, b.Id))).Where(u => u.By != u.Of).ToList();
            var survivors = Survivors.Of(members, any, watchers: 9);
            Assert.DoesNotContain(any, u => survivors.Contains(u.By) && survivors.Contains(u.Of));
            Assert.True(survivors.IsEmpty || 2 * members.Count(m => m.Schedules && survivors.Contains(m.Id)) >= schedulers);
        });

    /// <param name="complaints"><c>a,b &gt; c</c>: a and b do not hear c; <c>a = b</c>: neither hears the other.</param>
    private static string Of(string names, params string[] complaints)
    {
        var members = Members(names);
        var survivors = Survivors.Of(members, complaints.SelectMany(Read), watchers: 9);
        return string.Join(' ', members.Where(m => survivors.Contains(m.Id)).Select(m => m.Id.Address.Host));
    }

    private static List<Voter> Members(string names) => [.. names.Split(' ').Select(n => new Voter(Id(n.TrimEnd('?')), n[0] == 's', !n.EndsWith('?')))];

    private static IEnumerable<Unheard> Read(string complaint)
    {
        var sides = complaint.Split([" > ", " = "], StringSplitOptions.None).Select(side => side.Split(',')).ToArray();
        foreach (var by in sides[0])
        {
            foreach (var of in sides[1])
            {
                yield return new Unheard(Id(by), Id(of));
                if (complaint.Contains('=')) yield return new Unheard(Id(of), Id(by));
            }
        }
    }

    private static UniqueAddress Id(string name) => new(new Address("akka.tcp", "dcron", name, 4053), name[1] + (100 * name[0]));
}
