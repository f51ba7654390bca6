using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Dcron.SystemTests.EndToEnd;

namespace Dcron.SystemTests.StoredData;

/// <summary>Fills a store of each kind using a released node, kills the node while it is working, and archives the
/// data. Run by <c>make.sh</c>.</summary>
[Collection(nameof(StoredDataMaker))]
public sealed class StoredDataMaker(SharedPostgres postgres)
{
    /// <summary>Outside the tests' port range, because the archive records the writer's ports and the reading node
    /// connects to them.</summary>
    public const int FirstPort = 7931;

    private const int BurstSize = 60;

    // A fixed time in the past, so that the store is always old when it is read.
    internal static readonly DateTimeOffset WrittenAt = new(2025, 6, 2, 9, 30, 0, TimeSpan.Zero);

    internal static string Format =>
        Environment.GetEnvironmentVariable("DCRON_STORED_FORMAT")
        ?? throw new InvalidOperationException("Run make.sh.");

    [Theory(Explicit = true)]
    [InlineData("sqlite")]
    [InlineData("postgresql")]
    [InlineData("etcd")]
    public async Task Archives_a_store_of_the_requested_release(string kind)
    {
        var folder = PathOf(Format);
        Directory.CreateDirectory(folder);
        await using var store = await ArchivedStore.StartAsync(kind, postgres);
        var clock = new ShiftedClock(Path.Combine(store.Folder, "clock"));
        clock.SetOffset(WrittenAt - TimeProvider.System.GetUtcNow());
        using var alerts = new WebhookReceiver();
        int[] ports = [FirstPort, FirstPort + 1];
        string[] settings =
        [
            .. StoredJobs.Settings,
            .. StoredFeatures.Settings(alerts),
            .. StoredCrontabs.Settings,
            .. store.Settings,
            $"dcron.scheduler.snapshot-after-events={StoredFeatures.SnapshotAfterEvents}",
        ];
        StoredCrontabs.Deploy(lastWord: "original");
        await using var node = TestNode.Start(
            TestNode.AsProcess,
            StoredJobs.Node,
            ports[0],
            ports[1],
            store.DataDir,
            settings,
            clock.Environment,
            [TestNode.ConfigPath("single.conf"), .. store.Configs]
        );
        await node.UntilReadyAsync();

        await DefineAsync(node);
        await StoredFormat3.DefineAsync(node);
        var lines = await StoredCrontabs.DefineAsync(node);
        await StoredFeatures.DefineAsync(node, store);
        await RunJobsToCompletionAsync(node);
        await StoredFormat4.WriteAsync(node, store, kind);
        await using var other = StartExecutor(node, Path.Combine(store.Folder, "other"), clock);
        await DrainAsync(node, other);
        await StoredFeatures.WriteFinalEntriesAsync(node);
        await StoredFormat3.WriteFinalEntriesAsync(node);
        await (await StoredAnswers.FetchAsync(node, await GetPathsToRecordAsync(node, lines))).WriteAsync(
            store.ResponsesFile
        );
        if (kind == "sqlite")
        {
            var backup = await SendAsync(node, HttpMethod.Post, "/api/backup:create", "");
            await File.WriteAllTextAsync(
                Path.Combine(folder, "backup.json"),
                backup,
                TestContext.Current.CancellationToken
            );
        }

        await StartPendingWorkAsync(node);
        await node.KillAsync();
        await other.KillAsync();
        await StoredCrontabs.RunOfflineAsync(node, store, clock);
        await node.Shims.DisposeAsync();

        Directory.Delete(Path.Combine(store.Folder, "other"), recursive: true);
        File.Delete(Path.Combine(store.Folder, "clock"));
        await store.PackAsync(Path.Combine(folder, kind + ".zip"));
    }

    private static async Task DefineAsync(TestNode node)
    {
        foreach (var (name, document) in StoredJobs.Calendars)
            await SendAsync(node, HttpMethod.Put, "/api/calendars/" + name, document);
        foreach (var (name, document) in StoredJobs.Settled.Concat(StoredJobs.Pending))
            await SendAsync(node, HttpMethod.Put, "/api/jobs/" + name, document);
        foreach (var (_, document) in StoredJobs.DkronJobs)
            await SendAsync(node, HttpMethod.Post, "/v1/jobs", document);
        foreach (var word in new[] { "second", "third" })
            await SendAsync(
                node,
                HttpMethod.Put,
                "/api/jobs/revised",
                StoredJobs.Settled["revised"].Replace("first", word, StringComparison.Ordinal)
            );
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/jobs/paused/pause",
            """{"reason":"Platte wird getauscht","by":"ada","until":"2099-01-01T00:00:00Z"}"""
        );
        await SendAsync(node, HttpMethod.Post, "/api/jobs/backfill-held/pause", """{"reason":"held","by":"ada"}""");
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/pauses",
            """{"label":"pool=moving","reason":"the database moves","by":"ada"}"""
        );
    }

    private static async Task RunJobsToCompletionAsync(TestNode node)
    {
        foreach (var job in new[] { "backfilled", "backfill-held" })
            await SendAsync(
                node,
                HttpMethod.Post,
                $"/api/jobs/{job}/backfill",
                """{"from":"2021-01-01T00:00:00Z","to":"2025-02-01T00:00:00Z","maxParallel":2}"""
            );
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/jobs/revised/run",
            """{"arguments":["--full","ü x"],"by":"ada"}"""
        );
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/jobs/copies/run",
            """{"environment":{"API_TOKEN":"s3cret","LEVEL":"debug"}}"""
        );
        foreach (var job in new[] { "fails", "times-out", "web", "foreign", "killed" })
            await SendAsync(node, HttpMethod.Post, $"/api/jobs/{job}/run", "{}");
        await UntilAsync(node, "the one to kill runs", async () =>
            (await GetItemsAsync(node, "/api/executions?job=killed")).Any(e =>
                e.GetProperty("attempts")[0].GetProperty("state").GetString() == "running"
            )
        );
        var killed = (await GetItemsAsync(node, "/api/executions?job=killed")).Single().GetProperty("id").GetString();
        await SendAsync(
            node,
            HttpMethod.Post,
            $"/api/executions/{killed}/kill",
            """{"reason":"it hangs","by":"ada"}"""
        );
        await UntilAsync(node, "due times are skipped", async () =>
            (await GetItemsAsync(node, "/api/executions?job=skips&outcome=Skipped")).Count >= 2
        );
        await SendAsync(node, HttpMethod.Post, "/api/jobs/skips/pause", """{"reason":"it has skipped enough"}""");
        await UntilAsync(node, "all has ended", async () =>
            (await GetItemsAsync(node, "/api/executions?state=open&limit=1000")).Count == 0
        );
    }

    private static TestNode StartExecutor(TestNode node, string data, ShiftedClock clock)
    {
        string[] settings =
        [
            $"akka.cluster.seed-nodes=[\"akka.tcp://dcron@127.0.0.1:{node.Port}\"]",
            .. StoredJobs.Settings,
        ];
        return TestNode.Start(
            TestNode.AsProcess,
            StoredJobs.OtherNode,
            FirstPort + 2,
            FirstPort + 3,
            data,
            settings,
            clock.Environment,
            TestNode.ConfigPath("executor.conf")
        );
    }

    // The executor stays linked until the end, so the executor registry contains it. A node stays drained while it is
    // offline.
    private static async Task DrainAsync(TestNode node, TestNode other)
    {
        await UntilAsync(node, "the other node is there", async () =>
            (await GetItemsAsync(node, "/api/nodes")).Any(n =>
                n.GetProperty("name").GetString() == other.Name && n.GetProperty("status").GetString() == "up"
            )
        );
        await SendAsync(
            node,
            HttpMethod.Post,
            $"/api/nodes/{other.Name}/drain",
            """{"reason":"kept for later","by":"ada"}"""
        );
    }

    private static async Task<IReadOnlyList<string>> GetPathsToRecordAsync(TestNode node, IEnumerable<string> lines)
    {
        var ended = (await GetItemsAsync(node, "/api/executions?state=ended&limit=1000"))
            .Select(e => e.GetProperty("id").GetString()!)
            .Order(StringComparer.Ordinal);
        return
        [
            .. StoredJobs.Names.Concat(lines).Select(name => "/api/jobs/" + name),
            .. StoredJobs.DkronJobs.Keys.Append("full").Select(name => "/v1/jobs/" + name),
            .. StoredJobs.Calendars.Keys.Select(name => "/api/calendars/" + name),
            .. ended.Select(id => "/api/executions/" + id),
            .. StoredFeatures.Paths,
            .. StoredFormat3.Paths,
            "/api/jobs/revised/revisions",
            "/api/jobs/backfilled/backfill",
            "/api/jobs/backfill-held/backfill",
            "/api/pauses",
        ];
    }

    // The burst is triggered just before the kill, so some runs have just ended and their dependent job has not been
    // notified.
    private static async Task StartPendingWorkAsync(TestNode node)
    {
        foreach (var job in new[] { "retries", "lost", "reruns" })
            await SendAsync(node, HttpMethod.Post, $"/api/jobs/{job}/run", "{}");
        await UntilAsync(node, "one has failed, and two run", async () =>
            (await GetItemsAsync(node, "/api/executions?state=open&limit=1000"))
                .SelectMany(e => e.GetProperty("attempts").EnumerateArray())
                .Count(a => a.GetProperty("state").GetString() is "running" or "ended") >= 3
        );
        foreach (var job in new[] { "waits", "waits", "root" })
            await SendAsync(node, HttpMethod.Post, $"/api/jobs/{job}/run", "{}");
        await UntilAsync(node, "one side of the join has ended, the other one waits", async () =>
            (await GetItemsAsync(node, "/api/executions?job=extract&state=ended")).Count == 1
            && (await GetItemsAsync(node, "/api/executions?job=stock&state=open")).Count == 1
        );
        await StoredFormat3.StartPendingRunAsync(node);
        await Task.WhenAll(
            Enumerable.Range(0, BurstSize).Select(_ => SendAsync(node, HttpMethod.Post, "/api/jobs/burst/run", "{}"))
        );
    }

    internal static async Task<IReadOnlyList<JsonElement>> GetItemsAsync(TestNode node, string path) =>
        [.. (await node.GetAsync(path)).GetProperty("items").EnumerateArray()];

    internal static Task UntilAsync(TestNode node, string phase, Func<Task<bool>> condition) =>
        Until.TrueAsync(phase, condition, () => node.Log);

    internal static async Task<string> SendAsync(TestNode node, HttpMethod method, string path, string body)
    {
        var text = body.Replace("<node>", node.Http.BaseAddress!.ToString().TrimEnd('/'), StringComparison.Ordinal);
        using var request = new HttpRequestMessage(method, new Uri(path, UriKind.Relative))
        {
            Content = new StringContent(text, Encoding.UTF8, "application/json"),
        };
        using var answer = await node.Http.SendAsync(request);
        Assert.True(
            answer.IsSuccessStatusCode,
            $"{method} {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}"
        );
        return await answer.Content.ReadAsStringAsync();
    }

    internal static string PathOf(params string[] names) => Path.Combine([SourceDirectory(), .. names]);

    private static string SourceDirectory([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
