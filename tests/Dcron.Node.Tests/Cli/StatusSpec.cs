using System.Text.Json;

namespace Dcron.Node.Tests.Cli;

public sealed class StatusSpec
{
    private const string Node = """{"name":"n1","roles":["executor"],"status":"up","clockOffset":"1ms","running":2,"inheritsAllVariables":true}""";
    private const string Stall = """{"node":"n1","cause":"slots-full","detail":"all slots are taken","jobs":[],"remedy":"Kill them."}""";

    [Theory]
    [InlineData("ok", "", "", 0, 0, "healthy", "2 running")]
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
            _ => (500, "{}"),
        });

        var (run, json) = (await server.RunAsync("status"), await server.RunAsync("status", "-o", "json"));

        Assert.Contains(shown, run.Out);
        Assert.Matches($"^status +{status}\n", run.Out);
        Assert.Equal((exitCode, exitCode, status), (run.ExitCode, json.ExitCode, JsonElement.Parse(json.Out).GetProperty("status").GetString()));
    }

    [Fact]
    public async Task Exits_with_3_if_no_node_answers()
    {
        await using var proxy = await FakeServer.StartAsync(_ => (502, "Bad gateway"));

        var run = await proxy.RunAsync("status");

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
    }
}
