using System.Net.Http.Json;

namespace Dcron.SystemTests.EndToEnd;

[Collection(ClustersCollection.Name)]
public sealed class ManualJoinSpec
{
    [Fact]
    public async Task A_node_whose_seed_is_down_can_join_manually_and_the_join_is_audited()
    {
        using var files = new TestConfigLoader();
        var ports = FreePorts.Next(5);
        await using var first = TestNode.Start(
            InProcessNode.FromCommand,
            "a",
            ports[0],
            ports[1],
            Path.Combine(files.Folder, "a"),
            ["dcron.audit.mode=on"],
            TestNode.ConfigPath("single.conf")
        );
        string[] settings =
        [
            $"akka.cluster.seed-nodes=[\"akka.tcp://dcron@127.0.0.1:{ports[4]}\"]",
            "dcron.client.timeout=2s",
            "dcron.audit.mode=on",
        ];
        await using var lone = TestNode.Start(
            InProcessNode.FromCommand,
            "b",
            ports[2],
            ports[3],
            Path.Combine(files.Folder, "b"),
            settings,
            TestNode.ConfigPath("api.conf")
        );
        await first.UntilReadyAsync();
        await Until.TrueAsync(
            "b listens",
            async () => (await lone.Http.GetAsync("/health/live")).IsSuccessStatusCode,
            () => lone.Log
        );

        foreach (var wrong in new[] { "a", "1", ":1", "a:b", "a:b:1" })
            Assert.Contains("is not a valid host:port", await JoinAsync(wrong));
        Assert.StartsWith("joining", await JoinAsync($"127.0.0.1:{ports[0]}"));

        await Until.TrueAsync(
            "b has joined",
            async () => (await lone.Http.GetAsync("/health/ready")).IsSuccessStatusCode,
            () => lone.Log + first.Log
        );
        await Until.TrueAsync("it is audited", async () =>
            (await first.GetAsync("/api/audit?action=node.join"))
                .GetProperty("items")
                .EnumerateArray()
                .Any(entry =>
                    $"{entry.GetProperty("door")} {entry.GetProperty("outcome")} {entry.GetProperty("detail")}".StartsWith(
                        $"ops Unknown through 127.0.0.1:{ports[0]}",
                        StringComparison.Ordinal
                    )
                )
        );
        Assert.Contains("is already in a cluster", await JoinAsync($"127.0.0.1:{ports[0]}"));

        async Task<string> JoinAsync(string address)
        {
            using var answer = await lone.Http.PostAsJsonAsync("/api/ops", new { line = $"cluster join {address}" });
            return await answer.Content.ReadAsStringAsync();
        }
    }
}
