using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.Network;

/// <summary>A scheduler, a member with the executor and API roles, and a linked executor. It is one test, because
/// startup is slow.</summary>
[Collection(ClustersCollection.Name)]
[Trait("tier", "release")]
public sealed class LargeJobsSpec : IAsyncDisposable
{
    private const int Seed = 1;

    private readonly string folder = Directory.CreateTempSubdirectory("dcron-large-").FullName;
    private readonly List<TestNode> nodes = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Maximum_size_jobs_survive_a_restart_and_are_run_listed_and_restored_remotely()
    {
        var scheduler = StartNode("scheduler", "single.conf", "akka.cluster.roles=scheduler,api");
        await UntilLoggedAsync(scheduler, "dcron is ready");
        var large = new LargeJobs(Seed, scheduler.Http.BaseAddress!);
        var jobs = large.All().ToList();
        await scheduler.PutJobAsync("trigger", new { schedule = "@manually", work = new { kind = "noop" } });
        foreach (var (document, _) in jobs)
            await PutDependentAsync(scheduler, document);

        // The request that restores an edited job contains its current definition twice, plus the earlier one.
        var edited = jobs[0].Document;
        edited["timeout"] = "1h";
        await PutDependentAsync(scheduler, edited);
        Assert.Equal(0, await scheduler.TerminateAsync());
        scheduler.Restart();
        await scheduler.UntilReadyAsync();

        var seeds = $"akka.cluster.seed-nodes=akka.tcp://dcron@127.0.0.1:{scheduler.Port}";
        var member = StartNode("member", "api.conf", seeds, "akka.cluster.roles=executor,api");
        StartNode("linked", "executor.conf", seeds, "dcron.node.connection=link");
        await UntilAsync("both executors are up", async () =>
            Items(await scheduler.GetAsync("/api/nodes?role=executor&status=up")).Count == 2
        );
        await UntilAsync("the member lists all jobs", async () =>
            Items(await member.GetAsync("/api/jobs")).Count == jobs.Count + 1
        );
        using var backup = await member.Http.PostAsync("/api/backup:create", null, Cancel);
        backup.EnsureSuccessStatusCode();
        var oversized = await PutOversizedAsync(scheduler, large);

        // All dependent jobs become due at once.
        await SendAsync(member, HttpMethod.Post, "/api/jobs/trigger/run", new JsonObject());

        foreach (var (document, outcome) in jobs)
        {
            var execution = await WaitForResultAsync(member, (string)document["name"]!);
            Assert.True(
                execution.GetProperty("outcome").GetString() == outcome,
                $"{document["name"]}: {execution.GetProperty("reason")}"
            );
        }

        Assert.Contains(
            "too large to send",
            (await WaitForResultAsync(scheduler, oversized)).GetProperty("reason").GetString(),
            StringComparison.Ordinal
        );
        using var refused = await member.Http.GetAsync($"/api/jobs/{oversized}/why", Cancel);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Contains(
            "node of the active scheduler",
            await refused.Content.ReadAsStringAsync(Cancel),
            StringComparison.Ordinal
        );
        using var noBackup = await member.Http.PostAsync("/api/backup:create", null, Cancel);
        Assert.Contains(
            "node of the active scheduler",
            await noBackup.Content.ReadAsStringAsync(Cancel),
            StringComparison.Ordinal
        );
        await SendAsync(scheduler, HttpMethod.Post, "/api/backup:create", new JsonObject());

        // To prune, the scheduler must read all of the large jobs, page by page.
        var small = JsonNode.Parse("""[{"name": "small", "schedule": "@manually", "work": {"kind": "noop"}}]""")!;
        await SendAsync(member, HttpMethod.Post, "/api/jobs:apply?owner=b&prune=true", small);
        await UntilAsync("the member lists a new job", async () =>
            Items(await member.GetAsync("/api/jobs?q=small")).Count == 1
        );

        string[] names = [.. jobs.Select(job => (string)job.Document["name"]!), "trigger"];
        foreach (var name in (string[])[oversized, "small", .. names])
        {
            using var deleted = await scheduler.Http.DeleteAsync($"/api/jobs/{name}", Cancel);
            deleted.EnsureSuccessStatusCode();
        }

        using var file = new ByteArrayContent(await backup.Content.ReadAsByteArrayAsync(Cancel));
        file.Headers.ContentType = backup.Content.Headers.ContentType;
        using var restored = await member.Http.PostAsync("/api/backup:restore", file, Cancel);
        Assert.True(restored.IsSuccessStatusCode, await restored.Content.ReadAsStringAsync(Cancel));
        await UntilAsync("the member lists the restored jobs", async () =>
            Items(await member.GetAsync("/api/jobs")).Count == names.Length
        );
        Assert.All(nodes, node => Assert.DoesNotContain("OversizedPayload", node.Log, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in nodes)
            await node.DisposeAsync();
        await Folders.DeleteAsync(folder);
    }

    // Uses bulk edits to add labels until the job exceeds the request size limit.
    private static async Task<string> PutOversizedAsync(TestNode scheduler, LargeJobs large)
    {
        const string name = "oversized";
        var work = new JsonObject
        {
            ["kind"] = "shell",
            ["command"] = "true",
            ["environment"] = Members("v", 30, 32 * 1024),
        };
        await PutDependentAsync(scheduler, new JsonObject { ["name"] = name, ["work"] = work });
        foreach (var prefix in "abcd")
        {
            var set = new JsonObject { ["labels"] = Members($"{prefix}", 50, 16 * 1024) };
            await SendAsync(
                scheduler,
                HttpMethod.Post,
                "/api/changes",
                new JsonObject
                {
                    ["action"] = "edit",
                    ["jobs"] = new JsonArray(name),
                    ["set"] = set,
                }
            );
        }

        return name;

        JsonObject Members(string prefix, int count, int bytes) =>
            new(
                Enumerable
                    .Range(0, count)
                    .Select(i => KeyValuePair.Create($"{prefix}{i}", (JsonNode?)large.CreateText(bytes)))
            );
    }

    private static Task PutDependentAsync(TestNode node, JsonObject document)
    {
        document["after"] = new JsonObject { ["jobs"] = new JsonArray("trigger") };
        document["target"] = new JsonObject { ["nodes"] = "all" };
        return SendAsync(node, HttpMethod.Put, $"/api/jobs/{document["name"]}", document);
    }

    private static async Task SendAsync(TestNode node, HttpMethod method, string path, JsonNode body)
    {
        using var request = new HttpRequestMessage(method, path)
        {
            Content = new StringContent(LargeJobs.ToJson(body), Encoding.UTF8, "application/json"),
        };
        using var answer = await node.Http.SendAsync(request, Cancel);
        if (answer.IsSuccessStatusCode)
            return;
        Assert.Fail(
            $"{method} {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(Cancel)}\n{node.Log}"
        );
    }

    private static List<JsonElement> Items(JsonElement page) => [.. page.GetProperty("items").EnumerateArray()];

    private async Task<JsonElement> WaitForResultAsync(TestNode node, string job)
    {
        List<JsonElement> executions = [];
        await UntilAsync($"{job} has ended", async () =>
            (executions = Items(await node.GetAsync($"/api/jobs/{job}/executions"))) is [var one]
            && one.GetProperty("outcome").GetString() is not null
        );
        return executions[0];
    }

    private Task UntilLoggedAsync(TestNode node, string text) =>
        UntilAsync($"{node.Name} logs '{text}'", () =>
            Task.FromResult(node.Log.Contains(text, StringComparison.Ordinal))
        );

    private Task UntilAsync(string phase, Func<Task<bool>> condition) =>
        Until.TrueAsync(phase, condition, () =>
            string.Join('\n', nodes.Select(node => $"===== {node.Name}\n{node.Log}"))
        );

    private TestNode StartNode(string name, string config, params string[] settings)
    {
        var ports = FreePorts.Next(2);
        nodes.Add(
            TestNode.Start(
                InProcessNode.FromCommand,
                name,
                ports[0],
                ports[1],
                Path.Combine(folder, name),
                settings,
                TestNode.ConfigPath(config)
            )
        );
        return nodes[^1];
    }
}
