using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class PreconditionsApiSpec : ApiSpec
{
    private static readonly JobId Job = JobId.Parse("backup");

    [Fact]
    public async Task Job_responses_have_an_ETag_that_changes_only_with_the_definition()
    {
        var put = await Host.PutJobAsync("backup", Backup);
        var paused = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/pause");
        var shown = await Host.GetAsync("/api/jobs/backup");
        var edited = await Host.PutJobAsync("backup", Backup.Replace("0 3", "0 4"));

        Assert.Equal("\"1-1a20c5ab180\"", put.Headers.ETag!.Tag);
        Assert.Equal((put.Headers.ETag, put.Headers.ETag), (paused.Headers.ETag, shown.Headers.ETag));
        Assert.NotEqual(put.Headers.ETag, edited.Headers.ETag);
    }

    [Fact]
    public async Task Passes_the_expected_version_to_the_scheduler()
    {
        var etag = (await Host.PutJobAsync("backup", Backup)).Headers.ETag!.Tag;
        var version = new JobVersion(1, FakeClient.Now);

        await SendAsync(HttpMethod.Put, "If-Match", etag);
        await SendAsync(HttpMethod.Put, "If-None-Match", "*");
        await SendAsync(HttpMethod.Delete, "If-Match", etag);

        var commands = Client.Commands.Skip(1).ToList();
        Assert.Equal([version, JobVersion.Absent], commands.OfType<JobCommand.Put>().Select(p => p.Expected!.Value));
        Assert.Equal(version, Assert.Single(commands.OfType<JobCommand.Delete>()).Expected);
    }

    [Fact]
    public async Task A_failed_precondition_reports_the_current_revision()
    {
        await Host.PutJobAsync("backup", Backup);
        Client.Reply = new JobReply.Changed(Job, new JobVersion(7, FakeClient.Now));

        var detail = (await SendAsync(HttpMethod.Put, "If-Match", "\"1-1a20c5ab180\"")).AssertProblem(
            412,
            "precondition-failed"
        );
        Assert.Equal(
            "Job 'backup' is now at revision 7, with ETag \"7-1a20c5ab180\". Nothing was changed. Fetch the job again before retrying.",
            detail
        );

        Client.Reply = new JobReply.Changed(Job, JobVersion.Absent);
        detail = (await SendAsync(HttpMethod.Delete, "If-Match", "\"1-1a20c5ab180\"")).AssertProblem(
            412,
            "precondition-failed"
        );
        Assert.Equal("Job 'backup' does not exist or has been deleted. Nothing was changed.", detail);
    }

    // "1-1a20c5ab180" is the job's current ETag.
    [Theory]
    [InlineData("PUT", "If-Match", "*", 200)]
    [InlineData("PUT", "If-Match", "\"7-1a20c5ab180\", \"1-1a20c5ab180\"", 200)]
    [InlineData("PUT", "If-Match", "\"7-1a20c5ab180\", \"of another server\"", 412)]
    [InlineData("PUT", "If-Match", "\"of another server\"", 412)]
    [InlineData("PUT", "If-Match", "W/\"1-1a20c5ab180\"", 412)] // If-Match never matches a weak ETag.
    [InlineData("PUT", "If-None-Match", "*", 412)]
    [InlineData("PUT", "If-None-Match", "\"1-1a20c5ab180\"", 412)]
    [InlineData("PUT", "If-None-Match", "W/\"1-1a20c5ab180\"", 412)]
    [InlineData("PUT", "If-None-Match", "\"7-1a20c5ab180\"", 200)]
    [InlineData("DELETE", "If-Match", "*", 200)]
    [InlineData("DELETE", "If-None-Match", "*", 412)]
    [InlineData("DELETE", "If-Match", "\"\"", 412)]
    [InlineData("GET", "If-None-Match", "\"1-1a20c5ab180\"", 304)]
    [InlineData("GET", "If-None-Match", "\"7-1a20c5ab180\", W/\"1-1a20c5ab180\"", 304)]
    [InlineData("GET", "If-None-Match", "*", 304)]
    [InlineData("GET", "If-None-Match", "\"7-1a20c5ab180\"", 200)]
    public async Task Evaluates_preconditions_according_to_the_HTTP_standard(
        string method,
        string header,
        string value,
        int status
    )
    {
        await Host.PutJobAsync("backup", Backup);

        var answer = await SendAsync(new HttpMethod(method), header, value);

        Assert.Equal(status, answer.Status);
        if (status == 304)
            Assert.Equal(("\"1-1a20c5ab180\"", ""), (answer.Headers.ETag!.Tag, answer.Text));
    }

    [Theory]
    [InlineData("If-Match", "*", 412)]
    [InlineData("If-Match", "\"of another server\"", 412)]
    [InlineData("If-None-Match", "\"of another server\"", 201)]
    public async Task Evaluates_preconditions_for_a_job_that_does_not_exist(string header, string value, int status) =>
        Assert.Equal(status, (await SendAsync(HttpMethod.Put, header, value)).Status);

    [Fact]
    public async Task Reevaluates_the_precondition_after_a_concurrent_edit()
    {
        await Host.PutJobAsync("backup", Backup);
        Client.BeforeCommand = command =>
        {
            Client.BeforeCommand = _ => { };
            var view = Client.FindJobAsync(Job, CancellationToken.None).GetAwaiter().GetResult()!;
            Client.SetJob(view with { Revision = view.Revision + 1 });
        };

        Assert.Equal(200, (await SendAsync(HttpMethod.Put, "If-Match", "*")).Status);
    }

    [Theory]
    [InlineData("PUT", "If-Match", "1-1a20c5ab180")]
    [InlineData("PUT", "If-None-Match", "\"1-1a20c5ab180")]
    [InlineData("GET", "If-None-Match", "yesterday")]
    public async Task Rejects_a_malformed_ETag(string method, string header, string value)
    {
        (await SendAsync(new HttpMethod(method), header, value)).AssertProblem(400, "bad-request");
        Assert.Empty(Client.Commands);
    }

    [Fact]
    public async Task Evaluates_both_If_Match_and_If_None_Match()
    {
        await Host.PutJobAsync("backup", Backup);
        var answer = await Host.SendAsync(
            HttpMethod.Put,
            "/api/jobs/backup",
            ApiHost.Json(System.Text.Encoding.UTF8.GetBytes(Backup)),
            request =>
            {
                request.Headers.TryAddWithoutValidation("If-Match", "\"1-1a20c5ab180\"");
                request.Headers.TryAddWithoutValidation("If-None-Match", "*");
            }
        );

        answer.AssertProblem(412, "precondition-failed");
    }

    [Theory]
    [InlineData("/api/jobs/backup")]
    [InlineData("/api/jobs")]
    [InlineData("/api/jobs:export")]
    [InlineData("/openapi/v1.json")]
    public async Task HEAD_returns_the_same_headers_as_GET_without_a_body(string path)
    {
        await Host.PutJobAsync("backup", Backup);

        var get = await Host.GetAsync(path);
        var head = await Host.SendAsync(HttpMethod.Head, path);

        Assert.Equal(
            (get.Status, get.ContentType, get.Headers.ETag, ""),
            (head.Status, head.ContentType, head.Headers.ETag, head.Text)
        );
        if (path == "/api/jobs/backup")
            Assert.Equal(get.ContentHeaders.ContentLength, head.ContentHeaders.ContentLength);
    }

    private Task<BufferedResponse> SendAsync(HttpMethod method, string header, string value) =>
        Host.SendAsync(
            method,
            "/api/jobs/backup",
            method == HttpMethod.Put ? ApiHost.Json(System.Text.Encoding.UTF8.GetBytes(Backup)) : null,
            request => request.Headers.TryAddWithoutValidation(header, value)
        );
}
