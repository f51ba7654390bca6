namespace Dcron.Api.Tests;

public sealed class RevisionsApiSpec : ApiSpec
{
    [Fact]
    public async Task Shows_what_a_job_was_defined_as_before()
    {
        foreach (var schedule in (string[])["@hourly", "@daily", "@weekly"])
            await Host.PutJobAsync("backup", $$"""{"schedule": "{{schedule}}", "work": {"kind": "noop"} }""");

        var answer = await Host.GetAsync("/api/jobs/backup/revisions");

        Assert.Equal(
            """{"items":[{"revision":2,"until":"2026-11-24T07:00:00Z","definition":{"name":"backup","schedule":"@daily","work":{"kind":"noop"}}},{"revision":1,"until":"2026-11-24T07:00:00Z","definition":{"name":"backup","schedule":"@hourly","work":{"kind":"noop"}}}],"next":null}""",
            answer.Text);
    }

    [Fact]
    public async Task Has_none_of_a_job_that_was_never_changed_and_knows_no_job_that_is_not_there()
    {
        await Host.PutJobAsync("backup", """{"schedule": "@daily", "work": {"kind": "noop"}}""");

        Assert.Equal("""{"items":[],"next":null}""", (await Host.GetAsync("/api/jobs/backup/revisions")).Text);
        Assert.Equal(404, (await Host.GetAsync("/api/jobs/other/revisions")).Status);
    }
}
