namespace Dcron.Cli.Tests;

/// <summary>The same per-node line on three nodes, whose names have a common prefix.</summary>
public sealed class CrontabLinesSpec
{
    private static readonly string[] Lines =
    [
        CreateLine('a', "web1", "Succeeded"),
        CreateLine('b', "web10", "Failed"),
        CreateLine('c', "web1.eu", "Succeeded"),
    ];

    [Fact]
    public async Task Equal_lines_share_a_row_only_on_a_terminal()
    {
        await using var server = await StartServerAsync();

        var piped = await server.RunAsync("job", "list");
        var shown = await server.RunAsync("", ["job", "list"], terminal => terminal with { OutIsTerminal = true });

        Assert.Equal(3, GetRows(piped).Length);
        Assert.Contains("1 Failed, 2 Succeeded", Assert.Single(GetRows(shown)));
    }

    [Fact]
    public async Task Lists_the_lines_of_one_node()
    {
        await using var server = await StartServerAsync();

        var run = await server.RunAsync("job", "list", "--crontab-node", "web1");

        Assert.StartsWith("rotate-aaaaaaaaaaaa ", Assert.Single(GetRows(run)));
    }

    [Theory]
    [InlineData("job pause rotate@web1", "POST /api/jobs/rotate-aaaaaaaaaaaa/pause")]
    [InlineData("run rotate@web10", "POST /api/jobs/rotate-bbbbbbbbbbbb/run")]
    [InlineData("logs rotate@web1.eu", "rotate-cccccccccccc")]
    public async Task A_line_and_a_node_identify_the_job(string command, string request)
    {
        await using var server = await StartServerAsync();

        await server.RunAsync(command.Split(' '));

        Assert.Contains(server.Requests, sent => sent.Request.Contains(request, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Changes_nothing_if_one_node_lacks_the_line()
    {
        await using var server = await StartServerAsync();

        var run = await server.RunAsync("job", "pause", "rotate@web1", "rotate@web");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("Node 'web' has no crontab line named 'rotate'", run.Error);
        Assert.All(server.Requests, sent => Assert.StartsWith("GET", sent.Request));
    }

    private static string[] GetRows(CliRun run) =>
        Array.FindAll(run.Out.Split('\n'), row => row.Contains("rotate", StringComparison.Ordinal));

    private static Task<FakeServer> StartServerAsync() =>
        FakeServer.StartAsync(request =>
            request.StartsWith("GET /api/jobs?", StringComparison.Ordinal)
                ? (200, $$"""{"items":[{{string.Join(',', Lines)}}]}""")
                : (409, "{}")
        );

    private static string CreateLine(char hash, string node, string outcome) =>
        $$"""
            {"name":"rotate-{{new string(hash, 12)}}","schedule":"@daily","last":[{"outcome":"{{outcome}}"}],
             "crontab":{"file":"/etc/crontab","line":1,"nodes":["{{node}}"],"key":"k","digest":"d"} }
            """;
}
