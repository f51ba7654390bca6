using System.Text.Json;

namespace Dcron.Cli.Tests;

public sealed class StatusSpec
{
    private const string Node =
        """{"name":"n1","roles":["executor"],"status":"up","clockOffset":"1ms","running":2,"inheritsAllVariables":true,"couldAdopt":true}""";

    private const string Stall = """{"node":"n1","cause":"slots-full","detail":"all slots are taken","jobs":[],"remedy":"Kill them."}""";

    [Theory]
    [InlineData("ok", "", "", 0, 0, "healthy", "2 running, 0 queued, 1 waiting for a concurrency limit\n")]
    [InlineData("ok", "", "", 3, 0, "degraded", "alerts: 3 firing")]
    [InlineData("ok", "", """{"id":"all"}""", 0, 0, "degraded", "All jobs are paused")]
    [InlineData("ok", Stall, "", 3, 1, "unhealthy", "Kill them.")]
    [InlineData("failed", "", "", 0, 1, "unhealthy", "scheduler: No active scheduler")]
    public async Task Reports_the_health_in_words_and_in_its_exit_code(
        string scheduler, string stalls, string pauses, int alerts, int exitCode, string status, string shown)
    {
        await using var server = await FakeServer.StartAsync(request => request switch
        {
            "GET /health/ready" => (200, $$"""{"checks":{"scheduler":{"status":"{{scheduler}}","detail":"its detail"} } }"""),
            _ when scheduler != "ok" => (503, """{"detail":"No active scheduler."}"""),
            "GET /api/nodes" => (200, $$"""{"items":[{{Node}}]}"""),
            "GET /api/cluster" => (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}],"stalls":[{{stalls}}],"pauses":[{{pauses}}]}"""),
            "GET /api/alerts/status" => (200, $$"""{"openCount":{{alerts}}}"""),
            "GET /api/queue?limit=100" => (200, """{"items":[{"position":1}]}"""),
            "GET /api/channels" => (200, """{"items":[]}"""),
            "GET /api/jobs?blocked=true&limit=1" => (400, """{"detail":"An earlier release does not know this filter."}"""),
            _ => (500, "{}"),
        });

        var (run, json) = (await server.RunAsync("status"), await server.RunAsync("status", "-o", "json"));

        Assert.Contains(shown, run.Out);
        Assert.Matches($"^status +{status}\n", run.Out);
        Assert.Equal((exitCode, exitCode, status), (run.ExitCode, json.ExitCode, JsonElement.Parse(json.Out).GetProperty("status").GetString()));
    }

    [Theory]
    [InlineData("n2", "it has crashed", 1, false, true)]
    [InlineData("n2", "it lost contact with other nodes", 23, false, true)]
    [InlineData("n2", "it has crashed", 25, false, false)]
    [InlineData("n1", "it has crashed", 1, false, false)]
    [InlineData("n2", "it has crashed", 1, true, false)]
    [InlineData("n2", "ada downed it", 1, false, false)]
    public async Task Warns_for_a_day_of_a_failed_node_that_is_still_missing(string node, string reason, int hoursAgo, bool leftLater, bool warns)
    {
        var at = TimeProvider.System.GetUtcNow().AddHours(-hoursAgo);
        object[] changes =
            [new { change = "taken-out", nodes = new[] { node }, reason, at }, new { change = "left", nodes = new[] { leftLater ? node : "n3" }, at }];
        var membership = JsonSerializer.Serialize(new { changes });
        await using var server = await FakeServer.StartAsync(request => request switch
        {
            "GET /health/ready" => (200, """{"checks":{"scheduler":{"status":"ok"}}}"""),
            "GET /api/nodes" => (200, $$"""{"items":[{{Node}}]}"""),
            "GET /api/cluster" => (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}],"stalls":[],"membership":{{membership}} }"""),
            _ => (200, """{"total":0,"items":[]}"""),
        });

        var run = await server.RunAsync("", ["status"], terminal => terminal with { Clock = TimeProvider.System });

        Assert.Equal(0, run.ExitCode);
        Assert.Matches($"^status +{(warns ? "degraded" : "healthy")}\n", run.Out);
        Assert.Equal(warns, run.Out.Contains("nodes: downed after a failure and still missing: n2. Run 'dcron cluster status'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Counts_the_nodes_that_are_away_and_their_attempts()
    {
        const string Awaited = """[{"node":"b","until":"2026-11-24T07:01:00Z","attempts":5},{"node":"c","until":"2026-11-24T07:02:00Z","attempts":1}]""";
        await using var server = await FakeServer.StartAsync(request => request switch
        {
            "GET /health/ready" => (200, """{"checks":{"scheduler":{"status":"ok"}}}"""),
            "GET /api/nodes" => (200, $$"""{"items":[{{Node}}]}"""),
            "GET /api/cluster" => (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}],"stalls":[],"awaited":{{Awaited}} }"""),
            _ => (200, """{"total":0,"items":[]}"""),
        });

        Assert.Matches("1 of 1 up, 2 more away\nattempts +2 running, 6 awaited, 0 queued\n", (await server.RunAsync("status")).Out);
    }

    [Fact]
    public async Task Exits_with_3_if_no_node_answers()
    {
        await using var proxy = await FakeServer.StartAsync(_ => (502, "Bad gateway"));

        var run = await proxy.RunAsync("status");

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
    }
}
