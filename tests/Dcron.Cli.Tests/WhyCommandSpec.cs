namespace Dcron.Cli.Tests;

public sealed class WhyCommandSpec
{
    private const string Entry =
        """{"due":"2026-11-24T03:00:00Z","outcome":"Lost","reason":"node n1 left","node":"n1","executionId":"backup.20261124T030000Z","startedAt":"2026-11-24T03:00:00.012Z","late":"12ms","decidedAt":"2026-11-24T02:59:44Z","candidates":{"count":12,"nodes":["n1","n2","n3","n4"],"otherCount":2,"others":[{"node":"n9","reason":"it lacks the tag gpu=yes"}]}}""";

    [Fact]
    public async Task Prints_what_blocks_the_job_and_then_one_line_per_due_time()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""{"job":"backup","schedule":"0 3 * * *","timezone":"Europe/Berlin","next":"2026-11-25T03:00:00Z","notNow":["It is paused since \u001b[2J yesterday."],"at":null,"nothingDue":[],"items":[{{Entry}}]}"""
            )
        );

        var run = await server.RunAsync("job", "why", "backup");

        Assert.Equal("GET /api/jobs/backup/why", Assert.Single(server.Requests).Request);
        Assert.Equal(
            [
                "backup: 0 3 * * * (Europe/Berlin), next due 2026-11-25T03:00:00Z",
                "Currently blocked by:",
                "  It is paused since  [2J yesterday.",
                "",
                "DUE                   OUTCOME  NODE  LATE  CANDIDATES           WHY",
                "2026-11-24T03:00:00Z  Lost     n1    12ms  n1,n2,n3 and 9 more  node n1 left",
            ],
            run.Out.TrimEnd().Split('\n')
        );
    }

    [Theory]
    [InlineData("", "no upcoming due time")]
    [InlineData("\"The job is paused until noon.\"", "no run is planned")]
    public async Task Does_not_claim_that_a_blocked_job_has_no_further_due_time(string blocker, string expected)
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""{"job":"backup","schedule":"0 3 * * *","timezone":"UTC","next":null,"notNow":[{{blocker}}],"nothingDue":[],"items":[]}"""
            )
        );

        var run = await server.RunAsync("job", "why", "backup");

        Assert.StartsWith($"backup: 0 3 * * * (UTC), {expected}\n", run.Out);
    }

    [Fact]
    public async Task Explains_why_nothing_was_due_and_shows_the_nearest_due_times()
    {
        await using var server = await FakeServer.StartAsync(_ =>
            (
                200,
                $$"""{"job":"backup","schedule":"0 3 * * *","timezone":"UTC","next":null,"notNow":[],"at":"2026-11-24T02:00:00Z","nothingDue":["It is not due then."],"items":[{{Entry}}]}"""
            )
        );

        var run = await server.RunAsync("job", "why", "backup", "2026-11-24T03:00:00+01:00");

        Assert.Equal(
            "GET /api/jobs/backup/why?at=2026-11-24T03%3A00%3A00%2B01%3A00",
            Assert.Single(server.Requests).Request
        );
        Assert.StartsWith(
            "backup was not due at 2026-11-24T02:00:00Z:\n  It is not due then.\nNearest due times:\n",
            run.Out
        );
        Assert.Contains("started        2026-11-24T03:00:00.012Z, 12ms late\n", run.Out);
        Assert.Contains("candidates     n1,n2,n3,n4 and 8 more\n", run.Out);
        Assert.Contains("no candidates  n9: it lacks the tag gpu=yes\n               and 1 more\n", run.Out);
    }

    [Fact]
    public async Task Sends_a_time_range_and_prints_the_json_response_unchanged()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"job":"backup","items":[]}"""));

        var run = await server.RunAsync(
            "job",
            "why",
            "backup",
            "--from",
            "2026-11-24T00:00:00Z",
            "--to",
            "2026-11-25T00:00:00Z",
            "-o",
            "json"
        );

        Assert.Equal(
            "GET /api/jobs/backup/why?from=2026-11-24T00%3A00%3A00Z&to=2026-11-25T00%3A00%3A00Z",
            Assert.Single(server.Requests).Request
        );
        Assert.Equal("""{"job":"backup","items":[]}""", run.Out.TrimEnd());
    }

    [Theory]
    [InlineData("job why backup", "The job has no recent due times. Run 'dcron job history backup'")]
    [InlineData("job why backup --from 2h", "The job was not due in this range.")]
    public async Task The_empty_result_message_mentions_a_time_range_only_if_one_was_given(string call, string note)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"job":"backup","items":[]}"""));

        Assert.StartsWith(note, (await server.RunAsync(call.Split(' '))).Error);
    }

    [Fact]
    public async Task Rejects_an_instant_combined_with_a_time_range()
    {
        await using var server = await FakeServer.StartAsync(_ => (500, "{}"));

        var run = await server.RunAsync(
            "job",
            "why",
            "backup",
            "2026-11-24T03:00:00Z",
            "--from",
            "2026-11-24T00:00:00Z"
        );

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("TIME cannot be combined with --from or --to", run.Error);
        Assert.Empty(server.Requests);
    }
}
