using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class RecentTrustChangesSpec
{
    private readonly RecentTrustChanges recent = new();
    private readonly List<TrustState> versions = [new(new("c1", 0, "ca", []), [], [])];

    private ClusterTrust Current => versions[^1].Cluster;

    [Fact]
    public void A_member_catches_up_from_any_version_even_if_its_pages_were_read_at_different_times()
    {
        var random = new Random(1);
        for (var i = 0; i < 200; i++)
        {
            var node = CreateNode(random.Next(10)) with { Remoting = $"host:{random.Next(2)}" };
            var others = Current.Nodes.Remove(node.Key);
            Change(Current with { Nodes = random.Next(3) == 0 ? others : others.SetItem(node) });
        }

        for (var i = 0; i < versions.Count - 1; i++)
        {
            var first = versions[i] with
            {
                Cluster = versions[i].Cluster with
                {
                    Nodes = [.. versions[i].Cluster.Nodes.Where(node => node.Key[0] <= '4')],
                },
            };
            var member = TrustPages.Join(first, TrustPages.Read(versions[random.Next(i, versions.Count)], "4").Page);

            var updated = recent.GetChangeSince(member.Cluster.Version, Current)!.ApplyTo(member).Cluster;

            Assert.Equal(Current, updated with { Nodes = Current.Nodes });
            Assert.Equal(Current.Nodes.OrderBy(node => node.Key), updated.Nodes.OrderBy(node => node.Key));
        }
    }

    [Theory]
    [InlineData("new ca", 1)]
    [InlineData("ca", 5000)]
    public void A_member_needs_the_whole_list_after_a_new_CA_or_many_keys(string authority, int keys)
    {
        Change(Current);
        Change(Current with { Authority = authority, Nodes = [.. Enumerable.Range(0, keys).Select(CreateNode)] });
        Change(Current);

        Assert.Equal([2], Enumerable.Range(0, 3).Where(version => recent.GetChangeSince(version, Current) is not null));
    }

    private static TrustedNode CreateNode(int number) => new($"web{number}", $"{number}", ["executor"], "", "");

    private void Change(ClusterTrust cluster)
    {
        var next = new TrustState(cluster with { Version = versions.Count }, [], []);
        recent.Record(Current.Version, TrustChange.Between(versions[^1], next));
        versions.Add(next);
    }
}
