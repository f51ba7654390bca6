namespace Dcron.Cli.Tests;

public sealed class NodeResultsSpec
{
    private const string Id = "a.20261124T060000Z";
    private const string Execution = $$"""
        {"id":"{{Id}}","job":"a","outcome":"Failed","reason":"exit code 1",
         "summary":{"text":"1 succeeded, 1 failed: full (n2)","nodeCount":2,
          "groups":[{"outcome":"Failed","needsRerun":true,"nodes":["n2"]},{"outcome":"Succeeded","nodes":[]}]},
         "attempts":[{"node":"n1","number":1,"outcome":"Succeeded","reason":"","output":"","outputCut":7},
          {"node":"n2","number":1,"outcome":"Failed","reason":"exit code 1","output":"full"}]}
        """;

    [Theory]
    [InlineData($"logs {Id} --node n1", 0, "fetched")]
    [InlineData("logs a --node n2", 0, "full")]
    [InlineData($"logs {Id} --node n3", 1, "")]
    public async Task Prints_one_node_even_if_its_output_did_not_fit(string call, int exitCode, string output)
    {
        await using var server = await FakeServer.StartAsync(Answer);

        var run = await server.RunAsync(call.Split(' '));

        Assert.Equal((exitCode, output), (run.ExitCode, run.Out));
    }

    [Theory]
    [InlineData("run a --node n2")]
    [InlineData($"run a --in-place-of {Id} --node n2")]
    public async Task Restricts_a_run_to_nodes(string call)
    {
        await using var server = await FakeServer.StartAsync(Answer);

        await server.RunAsync(call.Split(' '));

        Assert.Contains("\"nodes\":[\"n2\"]", server.Requests.Last().Body);
    }

    [Theory]
    [InlineData(true, 1, "2 nodes")]
    [InlineData(false, 2, "exit code 1")]
    public async Task The_history_has_one_row_per_execution_only_on_a_terminal(bool isTerminal, int rows, string once)
    {
        await using var server = await FakeServer.StartAsync(Answer);

        var run = await CliRun.RunAsync(["job", "history", "a"], endpointVariable: server.Url, change: terminal =>
            terminal with
            {
                OutIsTerminal = isTerminal,
            }
        );

        Assert.Equal((rows, 1), (run.Out.Split(Id).Length - 1, run.Out.Split(once).Length - 1));
    }

    [Fact]
    public async Task Reads_the_full_list_from_a_release_without_summaries()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.Contains("summary=") ? (400, "{}") : Answer(request)
        );

        Assert.EndsWith("full\n", (await server.RunAsync("logs", "a")).Out);
    }

    private static (int, string) Answer(string request) =>
        request switch
        {
            ['P', ..] => (202, $$"""{"executionId":"{{Id}}.m"}"""),
            _ when request.Contains("/output?node=n1") => (200, "fetched"),
            _ when request.Contains("/executions?") => (200, $$"""{"items":[{{Execution}}]}"""),
            _ => (200, Execution),
        };
}
