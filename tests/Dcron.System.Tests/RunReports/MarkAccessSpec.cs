using System.Text.Json;
using Dcron.Core.Identity;
using Dcron.SystemTests.Access;

namespace Dcron.SystemTests.RunReports;

/// <summary>Marking a run as succeeded through the API and the CLI, with authentication.</summary>
[Collection(AuthenticatedCollection.Name)]
public sealed class MarkAccessSpec(AuthenticatedCluster cluster)
{
    private const string Body = """{"reason": "loaded manually"}""";

    [Fact]
    public async Task Marking_as_succeeded_needs_operator_rights_and_every_view_shows_author_and_reason()
    {
        const string Report = "GET /api/night?when=1h&label=team%3Dmarks";
        await PutJobAsync("mark-read", "false", "@manually");
        await PutJobAsync("mark-post", "true", after: "mark-read");
        var due = (await DueSoon.PutAsync(schedule => PutJobAsync("mark-read", "false", schedule)))
            .Replace("-", "")
            .Replace(":", "");
        var failed = $"mark-read.{due}";
        var ada = await cluster.CreateTokenAsync("mark-ada", Role.Operator, "marks");
        await UntilResponseContainsAsync(Report, "1 failed, 1 did not run");

        Assert.Equal(403, (await MarkAsync(failed, await cluster.CreateTokenAsync("mark-viewer", Role.Viewer))).Status);
        Assert.Equal(
            404,
            (await MarkAsync(failed, await cluster.CreateTokenAsync("mark-other", Role.Operator, "other"))).Status
        );
        Assert.Equal(404, (await MarkAsync(failed + ".typo", ada)).Status);
        Assert.Contains("is required", (await MarkAsync(failed, ada, """{"reason": " "}""")).Text);
        Assert.Equal(2, (await RunCliAsync(ada, failed)).ExitCode);

        var run = await RunCliAsync(ada, failed, "--reason", "loaded manually", "--by", "mark-ada");
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var again = JsonElement.Parse((await MarkAsync(failed, ada, """{"reason": "another"}""")).Text);
        Assert.False(again.GetProperty("changed").GetBoolean());

        var mark = await cluster.SendAsAdminAsync($"GET /api/executions/{again.GetProperty("executionId")}");
        Assert.Equal(
            $"Skipped|True|mark-ada|{failed}|marked as succeeded by mark-ada: loaded manually",
            JoinProperties(mark, "outcome", "marked", "by", "inPlaceOf", "reason")
        );
        Assert.Equal(
            "Failed",
            JoinProperties(await cluster.SendAsAdminAsync($"GET /api/executions/{failed}"), "outcome")
        );
        var job = await cluster.SendAsAdminAsync("GET /api/jobs/mark-read");
        Assert.Equal("Skipped|True", JoinProperties(job.GetProperty("last")[0], "outcome", "marked"));
        Assert.Equal(["Failed"], job.GetProperty("recent").EnumerateArray().Select(outcome => outcome.GetString()));

        await UntilResponseContainsAsync(
            Report,
            "2 scheduled, 1 succeeded, 0 failed, 0 did not run, 1 marked as succeeded"
        );
        // The alerts resolve a moment after the mark.
        await UntilResponseContainsAsync(Report, "\"quiet\":true");
        var report = await cluster.SendAsAdminAsync(Report);
        Assert.Equal(
            "True|1|1",
            $"{report.GetProperty("quiet")}|{JoinProperties(report.GetProperty("counts"), "ran", "marked")}"
        );
        Assert.Equal(
            "marked|`mark-read` was marked as succeeded: loaded manually (by mark-ada).",
            JoinProperties(report.GetProperty("groups")[0], "fate", "summary")
        );
        Assert.Contains(
            "it was marked as succeeded",
            (await cluster.SendAsync(ada, "POST /api/night:rerun", $$"""{"dueTimes": ["{{failed}}"]}""")).Text
        );
        Assert.Contains("because it already succeeded", (await MarkAsync($"mark-post.{due}", ada)).Text);

        await UntilResponseContainsAsync("GET /api/audit?action=job.mark-succeeded", $"{failed}: loaded manually");
        await UntilResponseContainsAsync("GET /api/audit?action=job.mark-succeeded", "mark-other");
    }

    [Fact]
    public async Task A_manual_run_can_be_marked_as_succeeded_through_its_rerun_but_not_while_it_is_running()
    {
        var hold = Path.Combine(cluster.Data, "mark-hold");
        await File.WriteAllTextAsync(hold, "");
        await PutJobAsync("mark-slow", $"while test -e '{hold}'; do sleep 0.1; done; false", "@manually", team: "slow");
        await PutJobAsync("mark-next", "true", after: "mark-slow", team: "slow");
        var first = JoinProperties(await cluster.SendAsAdminAsync("POST /api/jobs/mark-slow/run"), "executionId");

        var refused = await MarkAsync(first, cluster.AdminToken);
        Assert.Equal(409, refused.Status);
        Assert.Contains("is still running or queued", refused.Text);

        File.Delete(hold);
        await UntilResponseContainsAsync("GET /api/jobs/mark-slow", """recent":["Failed"]""");
        var rerun = JoinProperties(
            await cluster.SendAsAdminAsync("POST /api/jobs/mark-slow/run", $$"""{"inPlaceOf": "{{first}}"}"""),
            "executionId"
        );
        await UntilResponseContainsAsync("GET /api/jobs/mark-slow", """recent":["Failed","Failed"]""");
        Assert.Equal(
            $"{first}|True",
            JoinProperties(
                await cluster.SendAsAdminAsync($"POST /api/executions/{rerun}/mark-succeeded", Body),
                "dueTime",
                "changed"
            )
        );

        await UntilResponseContainsAsync("GET /api/jobs/mark-next", """recent":["Succeeded""");
        Assert.Equal(
            "False",
            JoinProperties(
                await cluster.SendAsAdminAsync($"POST /api/executions/{first}/mark-succeeded", Body),
                "changed"
            )
        );
    }

    [Fact]
    public async Task Marking_a_failed_backfill_run_as_succeeded_starts_its_dependent_jobs()
    {
        await PutJobAsync("mark-yearly", "false", "0 0 1 1 *", team: "yearly");
        await PutJobAsync("mark-summary", "true", after: "mark-yearly", team: "yearly");
        await cluster.SendAsAdminAsync(
            "POST /api/jobs/mark-yearly/backfill",
            """{"from": "2024-12-31T00:00:00Z", "to": "2025-01-02T00:00:00Z"}"""
        );
        await UntilResponseContainsAsync("GET /api/jobs/mark-summary", """recent":["Skipped""");
        var failed = JoinProperties(
            (await cluster.SendAsAdminAsync("GET /api/jobs/mark-yearly")).GetProperty("last")[0],
            "executionId"
        );

        await cluster.SendAsAdminAsync($"POST /api/executions/{failed}/mark-succeeded", Body);

        await UntilResponseContainsAsync("GET /api/jobs/mark-summary", """recent":["Succeeded""");
        Assert.Equal(
            "False",
            JoinProperties(
                await cluster.SendAsAdminAsync($"POST /api/executions/{failed}/mark-succeeded", Body),
                "changed"
            )
        );
    }

    private static string JoinProperties(JsonElement json, params string[] members) =>
        string.Join('|', members.Select(json.GetProperty));

    private async Task<(int Status, string Text)> MarkAsync(string id, string token, string body = Body)
    {
        var answer = await cluster.SendAsync(token, $"POST /api/executions/{id}/mark-succeeded", body);
        return (answer.Status, answer.Text);
    }

    private Task<CliRun> RunCliAsync(string token, params string[] arguments) =>
        CliRun.RunAsync(
            ["execution", "mark-succeeded", .. arguments, "--endpoint", cluster.Endpoint],
            change: CliRun.WithVariables(("DCRON_TOKEN", token))
        );

    private async Task<JsonElement> PutJobAsync(
        string name,
        string command,
        string? schedule = null,
        string? after = null,
        string team = "marks"
    )
    {
        var upstream = after is null ? null : new { jobs = new[] { after } };
        var job = new
        {
            schedule,
            after = upstream,
            labels = new { team },
            work = new { kind = "shell", command },
        };
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{name}", JsonSerializer.Serialize(job));
        return await cluster.SendAsAdminAsync($"GET /api/jobs/{name}");
    }

    private Task UntilResponseContainsAsync(string request, string text)
    {
        var response = "";
        return Until.TrueAsync(
            text,
            async () => (response = (await cluster.SendAsAdminAsync(request)).GetRawText()).Contains(text),
            () => response
        );
    }
}
