using System.Text.Json;

namespace Dcron.Cli.Tests;

public sealed class FailureCausesSpec
{
    private static readonly string[] Jobs = [.. Enumerable.Range(10, 25).Select(i => $"db-{i}")];

    [Theory]
    [InlineData("doctor")]
    [InlineData("alert status")]
    public async Task A_terminal_shows_each_cause_once_and_a_pipe_every_job(string command)
    {
        await using var server = await StartAsync();

        var shown = await server.RunAsync("", command.Split(' '), terminal => terminal with { OutIsTerminal = true });
        var piped = await server.RunAsync(command.Split(' '));

        Assert.Equal((1, Jobs.Length), (shown.Out.AsSpan().Count("disk full"), piped.Out.AsSpan().Count("disk full")));
    }

    [Theory]
    [InlineData("alert ack db-12 --same-cause", 25)]
    [InlineData("alert silence create db-12 --same-cause --for 1h", 2)]
    public async Task Acts_on_all_jobs_of_a_cause_only_after_confirmation(string command, int requests)
    {
        await using var server = await StartAsync();
        var changes = server
            .Requests.Where(one => !one.Request.StartsWith("GET", StringComparison.Ordinal))
            .Select(one => one.Request + one.Body);

        Assert.Matches("(?s)db-34.*25 jobs.*--yes", (await server.RunAsync(command.Split(' '))).Error);
        Assert.Empty(changes);
        await server.RunAsync([.. command.Split(' '), "--yes"]);

        Assert.Equal(requests, changes.Count());
        Assert.All(Jobs, job => Assert.Single(changes, change => change.Contains(job, StringComparison.Ordinal)));
    }

    private static Task<FakeServer> StartAsync() =>
        FakeServer.StartAsync(request =>
            (
                200,
                JsonSerializer.Serialize<object>(
                    request switch
                    {
                        "GET /api/causes" => new { items = new[] { new { cause = "disk full", jobs = Jobs } } },
                        "GET /api/findings" => new
                        {
                            findings = Jobs.Select(job => new
                            {
                                check = "jobs",
                                severity = "warning",
                                subject = $"job/{job}",
                                cause = "disk full",
                            }),
                        },
                        _ => new
                        {
                            items = Array.Empty<string>(),
                            open = Jobs.Select(job => new { title = $"{job} failed", cause = "disk full" }),
                        },
                    }
                )
            )
        );
}
