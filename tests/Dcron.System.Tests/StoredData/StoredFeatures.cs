using System.Net;
using System.Text.Json;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>Writes and verifies the data that format 2 added to <see cref="StoredJobs"/>.</summary>
internal static class StoredFeatures
{
    public const int Partitions = 2;

    /// <summary>The snapshot interval. The pauses in <see cref="DefineAsync"/> write enough events that each partition
    /// takes exactly one snapshot.</summary>
    public const int SnapshotAfterEvents = 1700;

    /// <summary>The job whose runs are stored as compressed history.</summary>
    public const string PackedJob = "packed";

    // Pausing this many jobs writes a journal entry in each partition that is large enough to be compressed.
    private const int IdleJobCount = 500;

    private const string PauseIdleRequest = """{"label":"kind=idle","reason":"not needed","by":"ada"}""";

    private static readonly Dictionary<string, string> Jobs = new()
    {
        [PackedJob] =
            """{"schedule":"* * * * * *","history":{"maxAge":"none"},"misfire":{"policy":"skip"},"work":{"kind":"noop"}}""",
        ["asks"] = """
            {"schedule":"@manually","history":{"maxAge":"none"},"inputs":[{"name":"day","kind":"date"},{"name":"region","choices":["eu","us"],"default":"eu"}],
             "expect":{"startsWithin":"1h","runsAtMost":"usual"},"work":{"kind":"shell","command":"echo \"$DCRON_INPUT_DAY\" >&2","markStderr":true}}
            """,
    };

    private static readonly Dictionary<string, string> Tokens = new()
    {
        ["root"] = """{"name":"root","role":"administrator","for":"ever"}""",
        ["deploy"] = """{"name":"deploy","role":"editor","labels":{"team":"web"},"for":"ever"}""",
        ["revoked"] = """{"name":"revoked","role":"viewer","for":"ever"}""",
        ["expired"] = """{"name":"expired","role":"viewer","for":"1d"}""",
    };

    public static IEnumerable<string> Names =>
        Jobs.Keys.Concat(Enumerable.Range(0, IdleJobCount).Select(i => $"idle-{i}"));

    public static IEnumerable<string> Paths =>
        [
            .. Jobs.Keys.Append("idle-0").Append($"idle-{IdleJobCount - 1}").Select(name => "/api/jobs/" + name),
            "/api/jobs:deleted",
            "/api/jobs/revised/audit",
            "/api/alerts?job=fails",
        ];

    /// <summary>Settings under which nothing expires, however late the store is read.</summary>
    public static string[] Settings(WebhookReceiver alerts) =>
        [
            "dcron.audit.mode=on",
            "dcron.audit.max-age=0s",
            "dcron.trash.max-age=36500d",
            "dcron.history.pack-above=0",
            $"dcron.scheduler.partitions={Partitions}",
            $"dcron.alerts.webhook.url={alerts.Address}",
            "dcron.alerts.group-wait=1s",
            "dcron.alerts.per-hour=3600",
        ];

    public static async Task DefineAsync(TestNode node, ArchivedStore store)
    {
        foreach (var (name, document) in Jobs)
            await SendAsync(node, HttpMethod.Put, "/api/jobs/" + name, document);
        await SendAsync(node, HttpMethod.Post, "/api/jobs/asks/run", """{"inputs":{"day":"2025-01-31"}}""");
        await SendAsync(
            node,
            HttpMethod.Put,
            "/api/jobs/trashed",
            """{"schedule":"@daily","description":"Gelöscht","work":{"kind":"noop"}}"""
        );
        await SendAsync(node, HttpMethod.Delete, "/api/jobs/trashed", "");

        var tokens = new Dictionary<string, JsonElement>();
        foreach (var (name, wish) in Tokens)
            tokens[name] = JsonElement.Parse(await SendAsync(node, HttpMethod.Post, "/api/tokens", wish));
        await SendAsync(node, HttpMethod.Delete, $"/api/tokens/{tokens["revoked"].GetProperty("id")}", "");
        await File.WriteAllTextAsync(
            TokensFile(store),
            JsonSerializer.Serialize(tokens.ToDictionary(t => t.Key, t => t.Value.GetProperty("token")))
        );

        var idle = Names
            .Skip(Jobs.Count)
            .Select(name =>
                $$$"""{"name":"{{{name}}}","labels":{"kind":"idle"},"schedule":"@manually","work":{"kind":"noop"}}"""
            );
        await SendAsync(node, HttpMethod.Post, "/api/jobs:apply", $"[{string.Join(',', idle)}]");
        for (var round = 0; round < 3; round++)
        {
            await SendAsync(node, HttpMethod.Post, "/api/pauses", PauseIdleRequest);
            var pause = (await GetItemsAsync(node, "/api/pauses")).Single(p =>
                p.GetProperty("reason").GetString() == "not needed"
            );
            await SendAsync(node, HttpMethod.Delete, $"/api/pauses/{pause.GetProperty("id")}", "");
        }

        await UntilAsync(node, "runs are packed", async () =>
            (await GetItemsAsync(node, $"/api/executions?job={PackedJob}&state=ended")).Count >= 5
        );
        await SendAsync(node, HttpMethod.Post, $"/api/jobs/{PackedJob}/pause", """{"reason":"enough"}""");
    }

    /// <summary>Writes compressed journal entries by pausing the idle jobs. It must run last, so that no snapshot
    /// covers those entries.</summary>
    public static async Task WriteFinalEntriesAsync(TestNode node)
    {
        await UntilAsync(node, "the failure is reported", async () =>
            await GetItemsAsync(node, "/api/alerts?job=fails") is [var alert]
            && alert
                .GetProperty("deliveries")
                .EnumerateArray()
                .Any(delivery => delivery.GetProperty("state").GetString() == "delivered")
        );
        await SendAsync(node, HttpMethod.Post, "/api/pauses", PauseIdleRequest);
    }

    public static async Task<Dictionary<string, string>> ReadTokensAsync(ArchivedStore store) =>
        JsonSerializer.Deserialize<Dictionary<string, string>>(await File.ReadAllTextAsync(TokensFile(store)))!;

    /// <summary>Verifies the data that the recorded responses do not cover.</summary>
    public static async Task AssertPreservedAsync(TestNode node, ArchivedStore store)
    {
        var tokens = await ReadTokensAsync(store);
        Assert.Equal("""deploy editor {"team":"web"}""", await WhoIsAsync(node, tokens["deploy"]));
        Assert.Null(await WhoIsAsync(node, tokens["revoked"]));
        Assert.Null(await WhoIsAsync(node, tokens["expired"]));
        var open = (await node.GetAsync("/api/alerts/status")).GetProperty("open").EnumerateArray();
        Assert.Contains("fails", open.Select(alert => alert.GetProperty("job").GetString()));
    }

    private static async Task<string?> WhoIsAsync(TestNode node, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/api/whoami")
        {
            Headers = { Authorization = new("Bearer", token) },
        };
        using var answer = await node.Http.SendAsync(request);
        if (answer.StatusCode == HttpStatusCode.Unauthorized)
            return null;
        var who = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        return $"{who.GetProperty("name")} {who.GetProperty("role")} {who.GetProperty("labels")}";
    }

    private static string TokensFile(ArchivedStore store) => Path.Combine(store.Folder, "tokens.json");
}
