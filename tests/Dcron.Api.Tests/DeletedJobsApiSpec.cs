using System.Text.Json;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests;

public sealed class DeletedJobsApiSpec : ApiSpec
{
    [Fact]
    public async Task Restores_a_deleted_job_with_its_paused_state()
    {
        await Host.PutJobAsync("backup", Backup);
        await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/pause", """{"reason":"it deletes too much"}""");
        await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup");

        var listed = Assert.Single(
            (await Host.GetAsync("/api/jobs:deleted")).Json.GetProperty("items").EnumerateArray()
        );
        var restored = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/restore");
        var again = await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/restore");

        Assert.Equal(
            ("backup", "2026-12-01T07:00:00Z", "0 3 * * *"),
            (
                listed.GetProperty("name").GetString(),
                listed.GetProperty("keptUntil").GetString(),
                listed.GetProperty("definition").GetProperty("schedule").GetString()
            )
        );
        Assert.Equal(
            (201, "created", "it deletes too much"),
            (
                restored.Status,
                restored.Json.GetProperty("change").GetString(),
                restored.Json.GetProperty("paused").GetProperty("reason").GetString()
            )
        );
        Assert.Equal((200, "none"), (again.Status, again.Json.GetProperty("change").GetString()));
        Assert.Equal(0, (await Host.GetAsync("/api/jobs:deleted")).Json.GetProperty("items").GetArrayLength());
    }

    [Fact]
    public async Task Refuses_to_restore_an_unknown_job_or_to_overwrite_an_existing_one()
    {
        await Host.PutJobAsync("backup", Backup);
        await Host.SendAsync(HttpMethod.Delete, "/api/jobs/backup");
        await Host.PutJobAsync("backup", Backup.Replace("0 3", "0 4", StringComparison.Ordinal));

        (await Host.SendAsync(HttpMethod.Post, "/api/jobs/nothing/restore")).AssertProblem(404, "job-not-found");
        (await Host.SendAsync(HttpMethod.Post, "/api/jobs/backup/restore")).AssertProblem(409, "refused");
        Assert.Equal(
            "0 4 * * *",
            (await Client.FindJobAsync(JobId.Parse("backup"), CancellationToken.None))!.Definition.Schedule.Text
        );
    }

    [Fact]
    public async Task Lists_deleted_jobs_page_by_page()
    {
        foreach (var name in new[] { "a", "b", "c" })
        {
            await Host.PutJobAsync(name, Backup);
            await Host.SendAsync(HttpMethod.Delete, "/api/jobs/" + name);
        }

        var first = (await Host.GetAsync("/api/jobs:deleted?limit=2")).Json;
        var second = (
            await Host.GetAsync("/api/jobs:deleted?limit=2&cursor=" + first.GetProperty("next").GetString())
        ).Json;

        Assert.Equal(
            ["a", "b", "c"],
            new[] { first, second }
                .SelectMany(page => page.GetProperty("items").EnumerateArray())
                .Select(job => job.GetProperty("name").GetString())
        );
        Assert.Equal(JsonValueKind.Null, second.GetProperty("next").ValueKind);
    }
}
