using System.Collections.Immutable;
using System.Text.Json;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class DependenciesApiSpec : ApiSpec
{
    private const string DependentJobJson =
        """{"after":{"jobs":["backup","other"],"on":"done"},"work":{"kind":"noop"}}""";

    [Fact]
    public async Task Warns_of_upstream_jobs_that_do_not_exist_yet()
    {
        await Host.PutJobAsync("backup", Backup);

        var put = await Host.PutJobAsync("report", DependentJobJson);
        var shown = await Host.GetAsync("/api/jobs/report");

        Assert.Equal(201, put.Status);
        foreach (var answer in new[] { put, shown })
            Assert.Equal(
                ["after: job 'other' does not exist yet"],
                answer.Json.GetProperty("warnings").EnumerateArray().Select(w => w.GetString()!)
            );
        Assert.Equal("""{"jobs":["backup","other"],"on":"done"}""", shown.Json.GetProperty("after").GetRawText());
        Assert.Equal("report", (await Host.GetAsync("/api/jobs/backup")).Json.GetProperty("followers")[0].GetString());
    }

    [Fact]
    public async Task Deleting_a_job_warns_about_its_dependent_jobs()
    {
        await Host.PutJobAsync("backup", Backup);
        await Host.PutJobAsync("report", DependentJobJson);

        var deleted = await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup");

        Assert.Equal(
            ["after: 'report' depends on the deleted job 'backup'; change its `after`, or recreate 'backup'"],
            GetWarnings(deleted.Json)
        );
        Assert.Equal(
            ["after: job 'backup' does not exist yet", "after: job 'other' does not exist yet"],
            GetWarnings((await Host.GetAsync("/api/jobs")).Json.GetProperty("items")[0])
        );
    }

    [Fact]
    public async Task Every_view_of_a_job_warns_when_no_node_can_run_it()
    {
        const string gpu = """{"schedule":"@daily","work":{"kind":"noop"},"target":{"tags":{"gpu":"a100"}}}""";

        var put = await Host.PutJobAsync("train", gpu);
        var shown = await Host.GetAsync("/api/jobs/train");
        var preview = await Host.SendAsync(HttpMethod.Post, "/api/preview", gpu);
        var listed = (await Host.GetAsync("/api/jobs")).Json.GetProperty("items")[0];

        foreach (var answer in new[] { put.Json, shown.Json, preview.Json, listed })
            Assert.Equal(["target: none of 1 executors has gpu=a100"], GetWarnings(answer));
    }

    private static IEnumerable<string> GetWarnings(JsonElement answer) =>
        answer.GetProperty("warnings").EnumerateArray().Select(w => w.GetString()!);

    [Fact]
    public async Task Shows_the_upstream_jobs_that_a_job_is_waiting_for()
    {
        await Host.PutJobAsync("report", DependentJobJson);
        var view = (await Client.FindJobAsync(JobId.Parse("report"), CancellationToken.None))!;
        Client.SetJob(
            view with
            {
                WaitingJoins =
                [
                    new WaitingJoin(
                        FakeClient.Now,
                        "m1",
                        [new ParentEnd(JobId.Parse("backup"), Outcome.Failed)],
                        [JobId.Parse("other")]
                    ),
                ],
            }
        );

        var waiting = (await Host.GetAsync("/api/jobs/report")).Json.GetProperty("waiting")[0];

        Assert.Equal(
            """{"due":"2026-11-24T07:00:00Z","suffix":"m1","ended":{"backup":"Failed"},"missing":["other"]}""",
            waiting.GetRawText()
        );
    }

    [Fact]
    public async Task Returns_409_with_the_path_of_a_dependency_cycle()
    {
        Client.Reply = new JobReply.Refused("after: 'a' would run after itself: a -> b -> a");

        Assert.Contains(
            "a -> b -> a",
            (await Host.PutJobAsync("report", DependentJobJson)).AssertProblem(409, "refused")
        );
    }
}
