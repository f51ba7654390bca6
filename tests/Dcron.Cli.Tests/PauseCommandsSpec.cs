using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Cli.Tests;

public sealed class PauseCommandsSpec
{
    private static readonly string PoolId = PauseRule.GetId(new JobLabel("pool", "db"));

    [Fact]
    public async Task Pauses_and_resumes_several_jobs()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        var paused = await server.RunAsync("job", "pause", "a", "b", "--until", "2h", "--by", "ada");
        var resumed = await server.RunAsync("job", "resume", "a", "b");

        Assert.Equal((0, "paused a\npaused b\n"), (paused.ExitCode, paused.Out));
        Assert.Equal((0, "resumed a\nresumed b\n"), (resumed.ExitCode, resumed.Out));
        Assert.Equal(
            [
                ("POST /api/jobs/a/pause", """{"until":"2026-11-24T09:00:00Z","by":"ada"}"""),
                ("POST /api/jobs/b/pause", """{"until":"2026-11-24T09:00:00Z","by":"ada"}"""),
                ("POST /api/jobs/a/resume", ""),
                ("POST /api/jobs/b/resume", ""),
            ],
            server.Requests
        );
    }

    [Fact]
    public async Task Pauses_and_resumes_all_jobs_with_a_label()
    {
        await using var server = await FakeServer.StartAsync(_ => (200, """{"unreached":["n1"]}"""));

        var paused = await server.RunAsync("job", "pause", "--label", "pool=db", "--reason", "moving");
        var resumed = await server.RunAsync("job", "resume", "--label", "pool=db");

        Assert.Equal("paused all jobs with label pool=db\n", paused.Out);
        Assert.Contains("n1", paused.Error);
        Assert.Equal("resumed all jobs with label pool=db\n", resumed.Out);
        Assert.Equal(
            [("POST /api/pauses", """{"label":"pool=db","reason":"moving"}"""), ($"DELETE /api/pauses/{PoolId}", "")],
            server.Requests.Where(sent => !sent.Request.StartsWith("GET", StringComparison.Ordinal))
        );
    }

    [Theory]
    [InlineData(200, """{"total":0}""", "No job has the label pool=db")]
    [InlineData(200, """{"total":1}""", "1 job has the label pool=db")]
    [InlineData(200, """{"total":2500}""", "2500 jobs have the label pool=db")]
    [InlineData(403, "{}", "")]
    public async Task Says_how_many_jobs_have_the_paused_label(int status, string jobs, string note)
    {
        await using var server = await FakeServer.StartAsync(request =>
            request == "GET /api/jobs?label=pool%3Ddb&limit=1" ? (status, jobs) : (200, "{}")
        );

        var run = await server.RunAsync("job", "pause", "--label", "pool=db");

        Assert.Equal((0, note), (run.ExitCode, run.Error.Split('.')[0]));
    }

    [Fact]
    public async Task Resume_explains_that_no_matching_pause_exists()
    {
        await using var server = await FakeServer.StartAsync(request =>
            request.StartsWith("DELETE", StringComparison.Ordinal)
                ? (
                    404,
                    $$"""{"type":"{{Contracts.Errors.ProblemKind.PauseNotFound.Type}}","title":"No such pause","""
                        + $$""" "detail":"There is no pause '{{PoolId}}'; GET /api/pauses lists those there are."}"""
                )
                : (200, """{"change":"none"}""")
        );

        var labelled = await server.RunAsync("job", "resume", "--label", "pool=db");

        Assert.Equal(1, labelled.ExitCode);
        Assert.Equal(
            [
                "dcron: No label pause exists for pool=db. Run 'dcron cluster show' to list the active pauses.",
                "  To resume jobs that were paused individually or by 'dcron bulk pause', run 'dcron bulk resume --label pool=db'.",
            ],
            labelled.ErrorLines
        );
        Assert.Equal("a was not paused\n", (await server.RunAsync("job", "resume", "a")).Out);
    }

    [Fact]
    public async Task Pauses_and_resumes_the_cluster_and_shows_the_pauses()
    {
        await using var server = await FakeServer.StartAsync(request =>
            (
                200,
                request == "GET /api/cluster"
                    ? """{"scheduler":{"node":"a"},"members":[],"pauses":[{"id":"all","label":null,"at":"2026-01-01T00:00:00Z","reason":"racks","by":"ada","until":null},{"id":"1f","label":"pool=db","at":"2026-01-01T00:00:00Z","until":"2026-01-02T00:00:00Z"}]}"""
                : request.EndsWith("resume", StringComparison.Ordinal) ? """{"change":"none"}"""
                : "{}"
            )
        );

        Assert.Equal(
            "paused all jobs\n",
            (await server.RunAsync("cluster", "pause", "--until", "2126-01-01T00:00:00Z")).Out
        );
        Assert.Equal("the cluster was not paused\n", (await server.RunAsync("cluster", "resume")).Out);
        var shown = await server.RunAsync("cluster", "show");

        Assert.Contains("all jobs, since 2026-01-01T00:00:00Z by ada: racks (rule all)\n", shown.Out);
        Assert.Contains(
            "all jobs with label pool=db, since 2026-01-01T00:00:00Z until 2026-01-02T00:00:00Z (rule 1f)\n",
            shown.Out
        );
        Assert.Contains(("POST /api/cluster/pause", """{"until":"2126-01-01T00:00:00Z"}"""), server.Requests);
    }

    [Theory]
    [InlineData("job pause")]
    [InlineData("job resume")]
    [InlineData("job pause a --label pool=db")]
    [InlineData("job pause --label pool")]
    [InlineData("job pause a B!")]
    [InlineData("job pause a --until 4000w")]
    public async Task Rejects_invalid_arguments_without_sending_a_request(string call)
    {
        await using var server = await FakeServer.StartAsync(_ => (200, "{}"));

        Assert.Equal(2, (await server.RunAsync(call.Split(' '))).ExitCode);
        Assert.Empty(server.Requests);
    }
}
