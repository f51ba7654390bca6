using Dcron.Actors.Scheduler;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Api.Tests;

public sealed class PausesApiSpec : ApiSpec
{
    private static readonly string PoolId = PauseRule.GetId(new JobLabel("pool", "db"));

    [Fact]
    public async Task Pauses_the_jobs_of_a_label_lists_the_pause_and_lifts_it()
    {
        var set = await Host.SendAsync(
            HttpMethod.Post,
            "/api/pauses",
            """{"label": "pool=db", "reason": "moving", "by": "ada", "until": "2126-11-24T18:00:00.1234Z"}"""
        );
        Assert.Equal(201, set.Status);
        Assert.Equal(
            $$"""{"id":"{{PoolId}}","label":"pool=db","at":"2026-11-24T07:00:00Z","reason":"moving","by":"ada","until":"2126-11-24T18:00:00.123Z","change":"created"}""",
            set.Text
        );

        var listed = await Host.GetAsync("/api/pauses");
        Assert.Equal(PoolId, listed.Json.GetProperty("items")[0].GetProperty("id").GetString());
        Assert.Equal(
            PoolId,
            (await Host.GetAsync("/api/cluster")).Json.GetProperty("pauses")[0].GetProperty("id").GetString()
        );
        Assert.EndsWith(
            "paused: all jobs with label pool=db",
            (await Host.GetAsync("/health/ready"))
                .Json.GetProperty("checks")
                .GetProperty("scheduler")
                .GetProperty("detail")
                .GetString(),
            StringComparison.Ordinal
        );

        Assert.Equal(
            "deleted",
            (await Host.SendAsync(HttpMethod.Delete, "/api/pauses/" + PoolId)).Json.GetProperty("change").GetString()
        );
        Assert.Empty(Client.Pauses);
    }

    [Theory]
    [InlineData("pauses", """{"label": "a=b", "reason": null, "by": null, "until": null}""", 201, "\"until\":null")]
    [InlineData("cluster/pause", """{"until": null}""", 201, "\"until\":null")]
    [InlineData("pauses", """{"label": null}""", 400, "is missing")]
    public async Task A_null_field_counts_as_omitted(string path, string body, int status, string text)
    {
        var answer = await Host.SendAsync(HttpMethod.Post, "/api/" + path, body);

        Assert.Equal(status, answer.Status);
        Assert.Contains(text, answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_label_pause_and_its_dry_run_are_refused_at_the_size_limit()
    {
        const string pause = """{"label": "pool=db"}""";
        await Host.SendAsync(HttpMethod.Post, "/api/pauses", pause);
        await Host.SendAsync(HttpMethod.Delete, "/api/pauses/" + PoolId);
        Assert.DoesNotContain(PauseSizeLimit.RefusalReason, await PreviewUndoAsync(), StringComparison.Ordinal);

        Client.Pauses.Add(new PauseRule(new JobLabel("a", "b"), new string('x', 3_500_000), "", FakeClient.Now, null));

        Assert.Contains(PauseSizeLimit.RefusalReason, await PreviewUndoAsync(), StringComparison.Ordinal);
        Assert.Equal(409, (await Host.SendAsync(HttpMethod.Post, "/api/pauses", pause)).Status);

        async Task<string> PreviewUndoAsync() =>
            (await Host.SendAsync(HttpMethod.Post, "/api/changes/latest/undo?dryRun=true")).Text;
    }

    [Fact]
    public async Task Pauses_and_resumes_the_cluster()
    {
        Client.Unreached = ["n1"];
        var paused = await Host.SendAsync(HttpMethod.Post, "/api/cluster/pause");
        Assert.Equal((201, "all"), (paused.Status, paused.Json.GetProperty("id").GetString()));
        Assert.Equal("n1", paused.Json.GetProperty("unreached")[0].GetString());

        Assert.Equal(
            "deleted",
            (await Host.SendAsync(HttpMethod.Post, "/api/cluster/resume")).Json.GetProperty("change").GetString()
        );
        Assert.Equal("""{"change":"none"}""", (await Host.SendAsync(HttpMethod.Post, "/api/cluster/resume")).Text);
    }

    [Fact]
    public async Task Pauses_a_job_until_a_given_time_and_records_the_user()
    {
        await Host.PutJobAsync("backup", """{"schedule": "0 3 * * *", "work": {"kind": "noop"}}""");

        var answer = await Host.SendAsync(
            HttpMethod.Post,
            "/api/jobs/backup/pause",
            """{"reason": "disk", "by": "ada", "until": "2126-11-24T18:00:00Z"}"""
        );

        Assert.Equal(
            """{"at":"2026-11-24T07:00:00Z","reason":"disk","by":"ada","until":"2126-11-24T18:00:00Z","rule":null}""",
            answer.Json.GetProperty("paused").GetRawText()
        );
    }

    [Theory]
    [InlineData("/api/pauses", "{}", "label")]
    [InlineData("/api/pauses", """{"label": "pool"}""", "label")]
    [InlineData("/api/pauses", """{"label": "=db"}""", "label")]
    [InlineData("/api/cluster/pause", """{"label": "pool=db"}""", "label")]
    [InlineData("/api/cluster/pause", """{"until": "tomorrow"}""", "until")]
    [InlineData("/api/cluster/pause", """{"until": "2000-01-01T00:00:00Z"}""", "until")]
    [InlineData("/api/cluster/pause", """{"by": "a\nb"}""", "by")]
    [InlineData("/api/cluster/resume", """{"by": "a"}""", "by")]
    public async Task Rejects_an_invalid_pause_request_and_names_the_field(string path, string body, string field)
    {
        (await Host.SendAsync(HttpMethod.Post, path, body)).AssertField(field, "invalid-document");
        Assert.Empty(Client.Pauses);
    }

    [Fact]
    public async Task Returns_404_for_an_unknown_pause()
    {
        Assert.Contains(
            "'nothing'",
            (await Host.SendAsync(HttpMethod.Delete, "/api/pauses/nothing")).AssertProblem(404, "pause-not-found")
        );
    }
}
