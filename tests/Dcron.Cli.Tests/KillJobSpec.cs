namespace Dcron.Cli.Tests;

public sealed class KillJobSpec
{
    [Fact]
    public async Task Kills_open_executions_on_every_page_and_ignores_finished_ones()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request switch
            {
                _ when request.Contains("cursor=", StringComparison.Ordinal) => (
                    200,
                    """{"items":[{"id":"a.20261124T070000Z"}]}"""
                ),
                ['G', ..] => (
                    200,
                    """{"items":[{"id":"a.20261124T070002Z"},{"id":"a.20261124T070001Z"}],"next":"more"}"""
                ),
                "POST /api/executions/a.20261124T070001Z/kill" => (
                    409,
                    """{"detail":"'a.20261124T070001Z' has ended already; there is nothing to kill."}"""
                ),
                _ => (202, """{"executionId":"x","nodes":["n1"]}"""),
            }
        );

        var unconfirmed = await server.RunAsync("execution", "kill", "--job", "a");
        Assert.Equal(2, unconfirmed.ExitCode);
        Assert.All(server.Requests, sent =>
            Assert.StartsWith("GET /api/executions?job=a&state=open", sent.Request, StringComparison.Ordinal)
        );

        var run = await server.RunAsync("execution", "kill", "--job", "a", "--yes", "--reason", "hung");
        Assert.Equal((0, "killing 2 executions of a"), (run.ExitCode, run.Out.TrimEnd()));
        Assert.Equal(3, server.Requests.Count(sent => sent.Body == """{"reason":"hung"}"""));
    }

    [Fact]
    public async Task Job_kill_spares_the_execution_that_is_armed_for_a_future_due_time()
    {
        const string open = """
            {"items":[{"id":"a.20261124T080000Z","due":"2026-11-24T08:00:00Z","attempts":[{"state":"armed"}]},
                      {"id":"a.20261124T060000Z","due":"2026-11-24T06:00:00Z","attempts":[{"state":"running"}]}]}
            """;
        await using var server = await FakeServer.StartAsync(request =>
            request[0] == 'G' ? (200, open) : (202, """{"executionId":"x"}""")
        );

        // The command names its target, so a script needs no --yes.
        var run = await server.RunAsync("job", "kill", "a");

        Assert.Equal((0, "killing 1 execution of a\n"), (run.ExitCode, run.Out));
        Assert.Equal(
            "POST /api/executions/a.20261124T060000Z/kill",
            Assert.Single(server.Requests, sent => sent.Request[0] == 'P').Request
        );
    }

    [Theory]
    [InlineData]
    [InlineData("--job", "", "--yes")]
    [InlineData("a.20261124T070000Z", "--job", "a")]
    public async Task Kill_needs_either_an_id_or_a_job(params string[] args)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        Assert.Equal(2, (await server.RunAsync(["execution", "kill", .. args])).ExitCode);
        Assert.Empty(server.Requests);
    }
}
