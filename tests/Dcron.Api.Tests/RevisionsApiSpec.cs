namespace Dcron.Api.Tests;

public sealed class RevisionsApiSpec : ApiSpec
{
    [Fact]
    public async Task Lists_earlier_definitions_newest_first()
    {
        foreach (var schedule in (string[])["@hourly", "@daily", "@weekly"])
            await Host.PutJobAsync("backup", $$"""{"schedule": "{{schedule}}", "work": {"kind": "noop"} }""");

        var answer = await Host.GetAsync("/api/jobs/backup/revisions");

        Assert.Equal(
            """{"items":[{"revision":2,"until":"2026-11-24T07:00:00Z","definition":{"name":"backup","schedule":"@daily","work":{"kind":"noop"}}},{"revision":1,"until":"2026-11-24T07:00:00Z","definition":{"name":"backup","schedule":"@hourly","work":{"kind":"noop"}}}],"next":null}""",
            answer.Text
        );
    }

    [Fact]
    public async Task Returns_no_revisions_for_an_unedited_job_and_404_for_an_unknown_one()
    {
        await Host.PutJobAsync("backup", """{"schedule": "@daily", "work": {"kind": "noop"}}""");

        Assert.Equal("""{"items":[],"next":null}""", (await Host.GetAsync("/api/jobs/backup/revisions")).Text);
        Assert.Equal(404, (await Host.GetAsync("/api/jobs/other/revisions")).Status);
    }
}
