using System.Collections.Immutable;
using Dcron.Core.History;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class BackfillApiSpec : ApiSpec
{
    private const string Path = "/api/jobs/backup/backfill";
    private const string RangeBody = """{"from":"2026-11-20T00:00:00Z","to":"2026-11-24T00:00:00Z","maxParallel":3}""";

    [Fact]
    public async Task Starts_a_backfill_of_the_missing_due_times()
    {
        await ArrangePlanAsync(2);

        var answer = await Host.SendAsync(HttpMethod.Post, Path, RangeBody);

        Assert.Equal(202, answer.Status);
        Assert.Equal(
            ("running", 2, 5),
            (
                answer.Json.GetProperty("state").GetString(),
                answer.Json.GetProperty("left").GetInt32(),
                answer.Json.GetProperty("executed").GetInt32()
            )
        );
        var command = Assert.IsType<JobCommand.Backfill>(Client.Commands.Last());
        Assert.Equal((3, 4L, 2), (command.MaxParallel, command.Revision, command.DueTimes.Length));
        Assert.Matches("^b[0-9a-f]{8}$", command.Id);
    }

    [Fact]
    public async Task A_dry_run_lists_the_due_times_and_changes_nothing()
    {
        await ArrangePlanAsync(1);

        var answer = await Host.SendAsync(HttpMethod.Post, Path, RangeBody.Replace("}", ",\"dryRun\":true}"));

        Assert.Equal(
            """{"dryRun":true,"due":["2026-11-24T07:00:00Z"],"executed":5,"unknown":6,"pending":7}""",
            answer.Json.GetRawText()
        );
        Assert.DoesNotContain(Client.Commands, c => c is JobCommand.Backfill);
    }

    [Fact]
    public async Task A_dry_run_with_nothing_missing_succeeds()
    {
        await ArrangePlanAsync(0);

        var answer = await Host.SendAsync(HttpMethod.Post, Path, RangeBody.Replace("}", ",\"dryRun\":true}"));

        Assert.Equal((200, 0), (answer.Status, answer.Json.GetProperty("due").GetArrayLength()));
    }

    [Fact]
    public async Task Shows_and_cancels_a_backfill()
    {
        await ArrangePlanAsync(2);
        (await Host.GetAsync(Path)).AssertProblem(404, "backfill-not-found");
        await Host.SendAsync(HttpMethod.Post, Path, RangeBody);

        Assert.Equal("running", (await Host.GetAsync(Path)).Json.GetProperty("state").GetString());
        var json = (await Host.SendAsync(HttpMethod.Delete, Path)).Json;
        Assert.Equal(
            ("cancelled", 2),
            (json.GetProperty("state").GetString(), json.GetProperty("cancelled").GetInt32())
        );
    }

    [Fact]
    public async Task Rejects_too_many_due_times_and_suggests_an_end_time()
    {
        await ArrangePlanAsync(Backfill.MaxDueTimes + 1);

        var text = (await Host.SendAsync(HttpMethod.Post, Path, RangeBody)).AssertProblem(400, "invalid-document");

        Assert.Contains("1001", text);
        Assert.Contains(FakeClient.Now.AddSeconds(999).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'"), text);
    }

    [Fact]
    public async Task Explains_why_there_is_nothing_to_backfill()
    {
        await ArrangePlanAsync(0);

        Assert.Contains(
            "5 already ran",
            (await Host.SendAsync(HttpMethod.Post, Path, RangeBody)).AssertProblem(409, "refused")
        );
    }

    [Theory]
    [InlineData("@manually")]
    [InlineData("@reboot")]
    public async Task Refuses_a_job_without_due_times_of_its_own(string schedule)
    {
        await Host.PutJobAsync("backup", $$$"""{"schedule":"{{{schedule}}}","work":{"kind":"noop"}}""");

        Assert.Contains(
            "no due times of its own",
            (await Host.SendAsync(HttpMethod.Post, Path, RangeBody)).AssertProblem(409, "refused")
        );
    }

    [Theory]
    [InlineData("""{}""", "from: is missing")]
    [InlineData("""{"from":"yesterday","to":"2026-11-24T00:00:00Z"}""", "from: must be an RFC 3339 time")]
    [InlineData("""{"from":"2026-11-24T00:00:00Z","to":"2026-11-20T00:00:00Z"}""", "must not be after")]
    [InlineData("""{"from":"2026-11-20T00:00:00Z","to":"2026-11-24T00:00:00Z","maxParallel":0}""", "from 1 to 100")]
    [InlineData(
        """{"from":"2026-11-20T00:00:00Z","to":"2026-11-24T00:00:00Z","dryrun":true}""",
        "did you mean 'dryRun'?"
    )]
    public async Task Names_the_invalid_field_of_a_request(string body, string problem)
    {
        await ArrangePlanAsync(1);

        Assert.Contains(
            problem,
            (await Host.SendAsync(HttpMethod.Post, Path, body)).AssertProblem(400, "invalid-document")
        );
    }

    [Fact]
    public async Task Returns_404_for_an_unknown_job()
    {
        (await Host.GetAsync(Path)).AssertProblem(404, "job-not-found");
        (await Host.SendAsync(HttpMethod.Post, Path, RangeBody)).AssertProblem(404, "job-not-found");
        (await Host.SendAsync(HttpMethod.Delete, Path)).AssertProblem(404, "job-not-found");
    }

    private async Task ArrangePlanAsync(int missing)
    {
        await Host.PutJobAsync("backup", Backup);
        Client.SetJob(
            (await Client.FindJobAsync(JobId.Parse("backup"), CancellationToken.None))! with
            {
                Revision = 4,
                ScheduleCursor = FakeClient.Now.AddHours(1),
            }
        );
        Client.Plan = new BackfillPlan(
            4,
            [.. Enumerable.Range(0, missing).Select(i => FakeClient.Now.AddSeconds(i))],
            5,
            6,
            7
        );
    }
}
