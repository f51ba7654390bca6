using System.Text.Json;
using static Dcron.SystemTests.StoredData.StoredDataMaker;

namespace Dcron.SystemTests.StoredData;

/// <summary>Writes and verifies the data that release 0.3.0 added to a store, except for
/// <see cref="StoredCrontabs"/>.</summary>
internal static class StoredFormat3
{
    public const string MarkedJob = "repaired",
        Editor = "grace",
        ChannelSecret = "signing-key",
        SmtpPassword = "mail-password",
        SecretInput = "open-sesame";

    /// <summary>The time on the reading node's clock. The real time would expire the silences and undo
    /// records.</summary>
    public static readonly DateTimeOffset ReadAt = WrittenAt.AddDays(2);

    /// <summary>Jobs that never run, and together have every field that needs format 3.</summary>
    public static readonly IReadOnlyDictionary<string, string> Definitions = new Dictionary<string, string>
    {
        ["new-fields"] = """
            {"runbook":"https://example.org/runbook","schedule":"H(0-29) 3 * * *","startsAt":"2099-01-01T00:00:00Z","overlap":"skip","cooldown":"10m",
             "jitter":"5m","jitterPerNode":true,"pauseAfterFailures":5,"alerts":{"afterFailures":2,"keepFiringFor":"15m"},"target":{"nodes":"all"},
             "inputs":[{"name":"code","kind":"secret","default":""}],
             "work":{"kind":"shell","command":"true","pam":true,"successExitCodes":[3,24],"noRetryExitCodes":[64,78]}}
            """,
        ["anchored"] =
            """{"schedule":"@every 2w from 2099-01-08T06:00","work":{"kind":"http","url":"http://127.0.0.1:7932/health","newConnection":true}}""",
        ["nats-credentials"] = """
            {"schedule":"@manually",
             "work":{"kind":"nats","url":"tls://127.0.0.1:7932","credentials":"${secret:bus}","tlsHandshakeFirst":true,"subject":"pay","jetstream":true}}
            """,
        ["nats-nkey"] =
            """{"schedule":"@manually","work":{"kind":"nats","url":"nats://127.0.0.1:7932","nkeySeed":"${secret:seed}","subject":"pay"}}""",
        ["fanout"] =
            """{"schedule":"@manually","work":{"kind":"rabbitmq","url":"amqp://127.0.0.1:7932","exchange":"events","routingKey":""}}""",
    };

    private const string FailingWork = """ "work":{"kind":"shell","command":"exit 1"}}""";

    private static readonly Dictionary<string, string> StatefulJobs = new()
    {
        ["cools-down"] = """{"schedule":"* * 4 6 *","overlap":"skip","cooldown":"30d","work":{"kind":"noop"}}""",
        ["silenced"] = """{"schedule":"@manually","labels":{"team":"legacy"},""" + FailingWork,
        [MarkedJob] = """{"schedule":"@manually",""" + FailingWork,
        ["after-repaired"] = """{"after":{"jobs":["repaired"]},"work":{"kind":"noop"}}""",
        ["secret-input"] = $$$"""
            {"schedule":"@manually","labels":{"pool":"db"},"inputs":[{"name":"code","kind":"secret"}],
             "work":{"kind":"shell","command":"test $DCRON_INPUT_CODE = {{{SecretInput}}}"}}
            """,
    };

    // The reading test modifies these jobs, so their responses are not recorded.
    private static readonly Dictionary<string, string> ModifiedJobs = new()
    {
        ["failed-once"] = """{"schedule":"@manually","pauseAfterFailures":2,""" + FailingWork,
        ["undoable"] = """{"schedule":"@manually","timeout":"5m","work":{"kind":"noop"}}""",
    };

    // The filters of these channels match no job, so they never send.
    private static readonly Dictionary<string, string> Channels = new()
    {
        ["hook"] = $$"""
            {"type":"webhook","url":"http://127.0.0.1:7932/hook","secret":"{{ChannelSecret}}","jobs":["none-*"],"quietHours":"22:00-07:00","repeat":"4h"}
            """,
        ["mail"] = $$$"""
            {"type":"email","to":["owner"],"labels":["team=none"],"perHour":10,
             "smtp":{"host":"127.0.0.1","port":7932,"from":"dcron@example.org","user":"dcron","password":"{{{SmtpPassword}}}"}}
            """,
    };

    public static IEnumerable<string> Names => Definitions.Keys.Concat(StatefulJobs.Keys).Concat(ModifiedJobs.Keys);

    public static IEnumerable<string> Paths =>
        [
            .. Definitions.Keys.Concat(StatefulJobs.Keys).Select(name => "/api/jobs/" + name),
            .. Channels.Keys.Select(name => "/api/channels/" + name),
            "/api/silences",
            "/api/alerts?job=silenced",
        ];

    /// <summary>Creates the jobs. It must run first, so that the snapshots contain them.</summary>
    public static async Task DefineAsync(TestNode node)
    {
        foreach (var (name, document) in Definitions.Concat(StatefulJobs).Concat(ModifiedJobs))
            await SendAsync(node, HttpMethod.Put, "/api/jobs/" + name, document);
        foreach (var (name, document) in Channels)
            await SendAsync(node, HttpMethod.Put, "/api/channels/" + name, document);
        foreach (
            var filter in (string[])
                [""" "jobs":["silenc*"],"labels":{"team":"legacy"},"kinds":["failed"] """, """ "nodes":["bronze"] """]
        )
            await SendAsync(
                node,
                HttpMethod.Post,
                "/api/silences",
                $$"""{{{filter}},"until":"2025-08-01T00:00:00Z","by":"ada","reason":"migration"}"""
            );
        foreach (var job in (string[])["cools-down", "silenced", "failed-once", MarkedJob])
            await SendAsync(node, HttpMethod.Post, $"/api/jobs/{job}/run", "{}");
    }

    /// <summary>Marks a run as succeeded and edits a job. It must run last, so that no snapshot covers the
    /// mark-succeeded event and the edit is among the recent changes.</summary>
    public static async Task WriteFinalEntriesAsync(TestNode node)
    {
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/changes",
            $$"""{"action":"edit","jobs":["undoable"],"set":{"timeout":"10m"},"by":"{{Editor}}"}"""
        );
        await SendAsync(
            node,
            HttpMethod.Post,
            "/api/alerts/acknowledge",
            """{"job":"fails","by":"ada","reason":"looking into it"}"""
        );
        var failed = Assert.Single(await GetItemsAsync(node, $"/api/executions?job={MarkedJob}")).GetProperty("id");
        await SendAsync(
            node,
            HttpMethod.Post,
            $"/api/executions/{failed}/mark-succeeded",
            """{"by":"ada","reason":"loaded manually"}"""
        );
        await UntilAsync(node, "the dependent job has run", async () =>
            (await GetItemsAsync(node, "/api/executions?job=after-repaired&outcome=Succeeded")).Count == 1
        );
        await UntilAsync(node, "the silenced alert fires", async () =>
            (await GetItemsAsync(node, "/api/alerts?job=silenced")).Count == 1
        );
    }

    /// <summary>Another job holds the only slot, so this run waits in the journal with its secret input.</summary>
    public static Task StartPendingRunAsync(TestNode node) =>
        SendAsync(
            node,
            HttpMethod.Post,
            "/api/jobs/secret-input/run",
            $$$"""{"inputs":{"code":"{{{SecretInput}}}"}}"""
        );

    /// <summary>Verifies the data that the recorded responses do not cover.</summary>
    public static async Task AssertPreservedAsync(TestNode node)
    {
        var firing = (await node.GetAsync("/api/alerts/status"))
            .GetProperty("open")
            .EnumerateArray()
            .ToLookup(alert => $"{alert.GetProperty("job")}");
        Assert.Equal(
            "looking into it",
            Assert.Single(firing["fails"]).GetProperty("acknowledged").GetProperty("reason").GetString()
        );
        Assert.Equal(
            "2025-08-01T00:00:00Z",
            Assert.Single(firing["silenced"]).GetProperty("silencedUntil").GetString()
        );

        var secret = Assert.Single(await GetItemsAsync(node, "/api/executions?job=secret-input"));
        Assert.Equal("Succeeded", secret.GetProperty("outcome").GetString());
        Assert.DoesNotContain(
            SecretInput,
            $"{await node.GetAsync($"/api/executions/{secret.GetProperty("id")}")}",
            StringComparison.Ordinal
        );

        await UntilSkippedAsync(node, "cools-down", "cooldown: the previous run ended at 2025-06-02T09:3");
    }

    /// <summary>Exercises the stored undo record and failure count. Call it only once per store.</summary>
    public static async Task AssertUsableAsync(TestNode node)
    {
        var edit = Assert.Single(await GetItemsAsync(node, "/api/changes"), change =>
            $"{change.GetProperty("by")}" == Editor
        );
        Assert.Equal("10m", await TimeoutAsync());
        await SendAsync(node, HttpMethod.Post, $"/api/changes/{edit.GetProperty("id")}/undo", "{}");
        await UntilAsync(node, "the edit is undone", async () => await TimeoutAsync() == "5m");

        await SendAsync(node, HttpMethod.Post, "/api/jobs/failed-once/run", "{}");
        await UntilAsync(node, "the second failure pauses the job", async () =>
            (await node.GetAsync("/api/jobs/failed-once")).GetProperty("paused").ValueKind == JsonValueKind.Object
        );

        async Task<string> TimeoutAsync() => $"{(await node.GetAsync("/api/jobs/undoable")).GetProperty("timeout")}";
    }

    /// <summary>Waits for a due time around the reader's start that was skipped for this reason.</summary>
    public static Task UntilSkippedAsync(TestNode node, string job, string reason) =>
        Until.SeenAsync(
            $"{job} to skip a due time because of '{reason}'",
            async () => $"{await node.GetAsync($"/api/jobs/{job}/accounting?from=2025-06-04T09:25:00Z")}",
            accounting => accounting.Contains(reason, StringComparison.Ordinal)
        );
}
