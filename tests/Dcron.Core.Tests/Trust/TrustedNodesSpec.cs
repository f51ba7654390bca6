using System.Text.Json;
using Dcron.Core.Links;
using Dcron.Core.Trust;

namespace Dcron.Core.Tests.Trust;

public sealed class TrustedNodesSpec
{
    [Fact]
    public void The_indexes_and_the_changes_since_any_version_agree_with_a_plain_list()
    {
        var random = new Random(1);
        OrderedDictionary<string, TrustedNode> expected = [];
        List<TrustedNodes> versions =
        [
            [],
        ];
        for (var i = 0; i < 1000; i++)
        {
            var node = new TrustedNode(
                $"web{random.Next(4)}",
                $"{random.Next(12)}",
                [random.Next(3) == 0 ? "api" : "executor"],
                $"{i}",
                ""
            );
            var removes = random.Next(3) == 0;
            if (removes)
                expected.Remove(node.Key);
            else
                expected[node.Key] = node;

            var nodes = removes ? versions[^1].Remove(node.Key) : versions[^1].SetItem(node);

            Assert.Equal(expected.Values, nodes);
            Assert.Equal(expected.Values.Where(one => one.Name == node.Name), nodes.FindAllByName(node.Name));
            Assert.Equal(
                expected.Values.Where(one => !one.IsOnlyExecutor()).ToHashSet(),
                nodes.SchedulerAndApiNodes.ToHashSet()
            );
            foreach (var before in new[] { versions[^1], versions[random.Next(versions.Count)] })
            {
                var (changed, dropped) = nodes.ByKey.GetChangesSince(before.ByKey);
                Assert.Equal(expected.Values.Except(before), changed);
                Assert.Equal(before.Select(one => one.Key).Except(expected.Keys).Order(), dropped.Order());
            }
            versions.Add(nodes);
        }
    }

    [Fact]
    public void A_join_its_report_and_its_revocation_allocate_about_as_much_among_20000_keys_as_among_200()
    {
        MeasureAllocatedBytes(200);

        Assert.InRange(MeasureAllocatedBytes(20_000), 1, 2 * MeasureAllocatedBytes(200));
    }

    [Theory]
    [InlineData("web-1", true)]
    [InlineData("web-own", false)]
    [InlineData("db-1", false)]
    [InlineData("web", false)]
    public void A_revoked_shared_certificate_covers_its_names_unless_they_have_a_valid_one(string name, bool isRevoked)
    {
        var cluster = new ClusterTrust(
            "c1",
            1,
            "",
            [
                CreateNode("web-*") with
                {
                    RevokedAt = DateTimeOffset.UnixEpoch,
                },
                CreateNode("db-*") with
                {
                    Key = "old",
                    RevokedAt = DateTimeOffset.UnixEpoch,
                },
                CreateNode("db-*"),
                CreateNode("web-own"),
            ]
        );

        Assert.Equal(isRevoked, cluster.IsRevoked(name));
    }

    [Fact]
    public void The_JSON_is_the_array_that_every_release_stores()
    {
        var json = JsonSerializer.Serialize<TrustedNode[]>([CreateNode("b"), CreateNode("a")]);

        Assert.Equal(json, JsonSerializer.Serialize(JsonSerializer.Deserialize<TrustedNodes>(json)));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<TrustedNodes>("[null]"));
    }

    [Fact]
    public void Only_the_earlier_machine_with_a_reused_name_needs_a_new_excerpt()
    {
        var old = CreateNode("web") with { Key = "old", RevokedAt = DateTimeOffset.UnixEpoch };
        var excerpts = new TrustExcerpts(new("c1", 10, "ca", [old, CreateNode("web")]) { ExcerptVersion = 3 });

        Assert.Equal((9, 3), (excerpts.GetVersion("web", "old"), excerpts.GetVersion("web", "web")));
    }

    private static TrustedNode CreateNode(string name) => new(name, name, ["executor"], "", "");

    private static long MeasureAllocatedBytes(int keyCount)
    {
        var context = new TrustContext(DateTimeOffset.UnixEpoch, [], IsStoreShareable: true);
        TrustedNodes nodes = [.. Enumerable.Range(0, keyCount).Select(i => CreateNode($"web{i}"))];
        var state = new TrustState(
            new("c1", 1, "ca", nodes),
            [new("id", "hash", ["executor"], context.Now.AddDays(1))],
            [.. nodes.Select(CreateCertificate)]
        );
        var node = CreateNode("new");

        var before = GC.GetAllocatedBytesForCurrentThread();
        Store(TrustRules.ApplyCommand(state, new TrustCommand.Admit("id", "hash", node, Replace: false), context).Book);
        Store(TrustRules.RecordNodeReport(state, node, CreateCertificate(node), context.Now));
        Store(TrustRules.ApplyCommand(state, new TrustCommand.Revoke(node.Name), context).Book);
        Assert.True(state.Cluster.IsRevoked(node.Name));
        return GC.GetAllocatedBytesForCurrentThread() - before;

        SeenCertificate CreateCertificate(TrustedNode holder) => new(holder.Key, "1", "ca", context.Now, "ca");

        void Store(TrustState next) => state = TrustChange.Between(state, next)!.ApplyTo(state);
    }
}
