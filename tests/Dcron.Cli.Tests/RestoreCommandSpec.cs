namespace Dcron.Cli.Tests;

public sealed class RestoreCommandSpec
{
    private const string DeletedJobs = """
        {"items":[{"name":"old","deletedAt":"2026-11-01T00:00:00Z","keptUntil":"2026-11-08T00:00:00Z","definition":{"name":"old","schedule":"@daily"}},
                  {"name":"new","deletedAt":"2026-11-07T00:00:00Z","keptUntil":"2026-11-14T00:00:00Z","definition":{"after":{"jobs":["a"]}}}],"next":null}
        """;

    [Fact]
    public async Task Restores_jobs_by_name_or_by_deletion_time()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("GET", StringComparison.Ordinal)
                ? (200, DeletedJobs)
                : (201, """{"paused":{"reason":""}}""")
        );

        var named = await server.RunAsync("job", "restore", "a", "b");
        var since = await server.RunAsync("job", "restore", "--since", "2026-11-05T00:00:00Z");

        Assert.Equal((0, "restored a, paused\nrestored b, paused\n"), (named.ExitCode, named.Out));
        Assert.Equal((0, "restored new, paused\n"), (since.ExitCode, since.Out));
        Assert.Equal(
            ["POST /api/jobs/a/restore", "POST /api/jobs/b/restore", "POST /api/jobs/new/restore"],
            server.Requests.Select(r => r.Request).Where(r => r.StartsWith("POST", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Show_mentions_that_a_missing_job_is_in_the_trash()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request == "GET /api/jobs/old" ? (404, """{"detail":"Job 'old' does not exist."}""") : (200, DeletedJobs)
        );

        Assert.Contains(
            "It is in the trash.",
            (await server.RunAsync("job", "show", "old")).Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Lists_deleted_jobs()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, DeletedJobs));

        var run = await server.RunAsync("job", "list", "--deleted");

        Assert.Matches("old +2026-11-01T00:00:00Z +2026-11-08T00:00:00Z +@daily\nnew .* after a\n", run.Out);
    }

    [Theory]
    [InlineData("job restore")]
    [InlineData("job restore a --since 2h")]
    [InlineData("job restore --since yesterday")]
    public async Task Sends_nothing_after_a_usage_error(string call)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, DeletedJobs));

        Assert.Equal(2, (await server.RunAsync(call.Split(' '))).ExitCode);
        Assert.Empty(server.Requests);
    }
}
