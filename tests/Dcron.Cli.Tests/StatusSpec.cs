using System.Text.Json;

namespace Dcron.Cli.Tests;

public sealed class StatusSpec
{
    private const string Node =
        """{"name":"n1","roles":["executor"],"status":"up","clockOffset":"1ms","running":2,"inheritsAllVariables":true,"couldAdopt":true}""";

    [Theory]
    [InlineData("advice", 0, "healthy")]
    [InlineData("warning", 0, "degraded")]
    [InlineData("critical", 1, "unhealthy")]
    public async Task Reports_cluster_health_in_the_output_and_the_exit_code(
        string severity,
        int exitCode,
        string status
    )
    {
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                "GET /api/findings" => (
                    200,
                    $$"""{"findings":[{"check":"work","severity":"{{severity}}","cause":"it is odd","remedy":"Look."}]}"""
                ),
                "GET /api/cluster" => (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}]}"""),
                "GET /api/queue?limit=100" => (200, """{"items":[{"position":1}]}"""),
                _ => (200, "{}"),
            }
        );

        var run = await server.RunAsync("status");
        var json = await server.RunAsync("status", "-o", "json");

        Assert.Matches($"^status +{status}\n(?s:.*)2 running, 0 queued, 1 waiting for a concurrency limit\n", run.Out);
        Assert.Equal(severity != "advice", run.Out.Contains("work: it is odd. Look.", StringComparison.Ordinal));
        Assert.Equal(
            (exitCode, exitCode, status),
            (run.ExitCode, json.ExitCode, JsonElement.Parse(json.Out).GetProperty("status").GetString())
        );
    }

    [Fact]
    public async Task Counts_restarting_nodes_and_the_attempts_that_wait_for_them()
    {
        const string Awaited =
            """[{"node":"b","until":"2026-11-24T07:01:00Z","attempts":5},{"node":"c","until":"2026-11-24T07:02:00Z","attempts":1}]""";
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                "GET /api/cluster" => (
                    200,
                    $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}],"stalls":[],"awaited":{{Awaited}} }"""
                ),
                _ => (200, """{"total":0,"items":[]}"""),
            }
        );

        Assert.Matches(
            "1 of 1 up, 2 more offline\nattempts +2 running, 6 on offline nodes, 0 queued\n",
            (await server.RunAsync("status")).Out
        );
    }

    [Fact]
    public async Task Counts_absent_nodes_only_on_a_terminal()
    {
        const string Absent =
            """[{"name":"b","status":"absent","since":"2026-11-24T06:00:00Z","reason":"it has crashed"}]""";
        await using var server = await FakeServer.StartAsync(request =>
            request == "GET /api/cluster"
                ? (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}],"absent":{{Absent}} }""")
                : (200, "{}")
        );

        foreach (var command in new string[][] { ["status"], ["cluster", "status"] })
        {
            var shown = await server.RunAsync("", command, terminal => terminal with { OutIsTerminal = true });
            Assert.Contains("1 of 2 up", shown.Out);
            Assert.Matches("1 of 1 up\nabsent +b is absent", (await server.RunAsync(command)).Out);
        }

        var json = JsonElement.Parse((await server.RunAsync("status", "-o", "json")).Out);
        Assert.Equal((1, 1), (json.GetProperty("nodes").GetInt32(), json.GetProperty("nodesAbsent").GetInt32()));
    }

    [Fact]
    public async Task Exits_with_3_if_no_node_answers()
    {
        await using var proxy = await FakeServer.StartAsync(_ => (502, "Bad gateway"));

        var run = await proxy.RunAsync("status");

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
    }

    [Theory]
    [InlineData("clocks/clock-skew", "2 firing", 2)]
    [InlineData("journal/journal-down history/history-failing", "3 firing, including store-trouble", 3)]
    [InlineData("scheduler/no-response journal/no-response", "at least 1 firing, including no-scheduler", null)]
    public async Task Counts_the_alerts_of_the_scheduler_and_each_kind_of_outage(string codes, string text, int? count)
    {
        var findings =
            from one in codes.Split(' ')
            let parts = one.Split('/')
            select $$"""{"check":"{{parts[0]}}","code":"{{parts[1]}}","severity":"critical"}""";
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                "GET /api/findings" => (200, $$"""{"findings":[{{string.Join(',', findings)}}]}"""),
                "GET /api/cluster" => (200, $$"""{"scheduler":{"node":"n1"},"members":[{{Node}}]}"""),
                _ => (200, """{"openCount":2}"""),
            }
        );

        var json = JsonElement.Parse((await server.RunAsync("status", "-o", "json")).Out);

        Assert.Matches($"\nalerts +{text}\n", (await server.RunAsync("status")).Out);
        Assert.Equal(count, json.TryGetProperty("firingAlerts", out var firing) ? firing.GetInt32() : null);
    }
}
