using System.Text.Json;
using Dcron.Actors.Audit;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Application.RunReports;
using Dcron.Core.Identity;
using Dcron.Core.Primitives;
using Dcron.Core.RunReports;
using Dcron.Core.Schedules;
using Dcron.SystemTests.Access;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.SystemTests.RunReports;

[Collection(AuthenticatedCollection.Name)]
public sealed class RunReportAccessSpec(AuthenticatedCluster cluster)
{
    private const string Report = "GET /api/night?when=1h&label=team%3Dpayroll";

    [Fact]
    public async Task The_report_names_who_edited_a_job_hides_its_values_and_lets_only_its_team_rerun_it()
    {
        var ada = await cluster.CreateTokenAsync("night-ada", Role.Editor, "payroll");
        await RunSalariesJobAsync(cluster.AdminToken, "true", "old-key", "1 scheduled, 1 succeeded");
        await RunSalariesJobAsync(ada, "test $DCRON_TRIGGER = backfill", "new-key", "night-ada");

        var viewer = await cluster.CreateTokenAsync("night-viewer", Role.Viewer);
        var stranger = await cluster.CreateTokenAsync("night-other", Role.Operator, "other");
        var whole = await cluster.SendAsync(ada, Report);
        Assert.Null(
            ApiContract
                .ForEndpoints(cluster.Services.GetRequiredService<EndpointDataSource>())
                .Validate("Night", whole.Json)
        );
        Assert.Matches("new-key", whole.Text);
        Assert.DoesNotMatch("salaries", (await cluster.SendAsync(stranger, Report)).Text);
        var letter = await WriteDigestAsync();
        foreach (
            var text in new[]
            {
                letter.Text,
                letter.Html,
                (await cluster.SendAsync(viewer, Report + "&format=text")).Text,
            }
        )
        {
            Assert.Matches("edited by night-ada", text);
            Assert.DoesNotMatch("(old|new)-key", text);
        }

        Assert.Matches(
            "1 of 1 failing",
            (
                await cluster.SendAsync(null, $"GET {cluster.SchedulerEndpoint}/api/badge:public?label=team%3Dpayroll")
            ).Text
        );
        Assert.Matches(
            "not public",
            (await cluster.SendAsync(null, $"GET {cluster.SchedulerEndpoint}/api/badge:public?label=team%3Dweb")).Text
        );

        var body = JsonSerializer.Serialize(
            new { dueTimes = whole.Json.GetProperty("groups")[0].GetProperty("rerun") }
        );
        Assert.Matches(
            "the job does not exist",
            (await cluster.SendAsync(stranger, "POST /api/night:rerun", body)).Text
        );
        var run = await CliRun.RunAsync(
            ["night", "1h", "--run-from", "salaries", "--yes", "--endpoint", cluster.Endpoint],
            change: CliRun.WithVariables(("DCRON_TOKEN", ada))
        );
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        await UntilReportContainsAsync("2 scheduled, 2 succeeded");
        Assert.Matches("it already succeeded", (await cluster.SendAsync(ada, "POST /api/night:rerun", body)).Text);
    }

    [Fact]
    public async Task Queued_reruns_outlive_the_request_but_are_cancelled_if_the_token_is_revoked()
    {
        const string Ledgers = "GET /api/night?when=1h&label=team%3Dledgers";
        var hold = Path.Combine(cluster.Data, "hold-");
        await PutJobAsync("ledger-read", "test $DCRON_TRIGGER = backfill", "@manually");
        await PutJobAsync(
            "ledger-post",
            $"while test -e '{hold}'$DCRON_DUE_TIME; do sleep 0.1; done",
            after: new { jobs = new[] { "ledger-read" } }
        );
        var dueTimes = new List<string>();
        for (var i = 1; i <= 3; i++)
        {
            dueTimes.Add(
                await DueSoon.PutAsync(schedule =>
                    PutJobAsync("ledger-read", "test $DCRON_TRIGGER = backfill", schedule)
                )
            );
            await UntilReportContainsAsync($"{i} failed, {i} did not run", Ledgers);
        }

        await File.WriteAllTextAsync(hold + dueTimes[1], "");
        var created = await cluster.SendAsAdminAsync(
            "POST /api/tokens",
            """{"name": "night-bob", "role": "operator", "labels": {"team": "ledgers"}}"""
        );
        var bob = created.GetProperty("token").GetString();
        var group = (await cluster.SendAsAdminAsync(Ledgers)).GetProperty("groups")[0];
        var answer = await cluster.SendAsync(
            bob,
            "POST /api/night:rerun",
            JsonSerializer.Serialize(new { dueTimes = group.GetProperty("rerun") })
        );
        var items = answer.Json.GetProperty("items").EnumerateArray().ToList();
        Assert.Equal([false, true, true], items.Select(item => item.TryGetProperty("queued", out _)));
        await UntilReportContainsAsync("3 succeeded, 1 failed", Ledgers);
        Assert.Equal(
            "night-bob",
            (await cluster.SendAsAdminAsync($"GET /api/executions/{items[1].GetProperty("executionId")}"))
                .GetProperty("by")
                .GetString()
        );

        await cluster.SendAsync(cluster.AdminToken, $"DELETE /api/tokens/{created.GetProperty("id")}");
        await Until.TrueAsync("the token is revoked", async () =>
            (await cluster.SendAsync(bob, Ledgers)).Status == 401
        );
        File.Delete(hold + dueTimes[1]);
        var queue = cluster.Services.GetRequiredService<RerunQueue>();
        var last = ExecutionId.Parse(items[2].GetProperty("dueTime").GetString()!);
        await Until.TrueAsync("the last is cancelled", () => Task.FromResult(!queue.Contains(last)));
        await UntilReportContainsAsync("4 succeeded, 1 failed, 1 did not run", Ledgers);
    }

    private async Task<JsonElement> PutJobAsync(
        string name,
        string command,
        string? schedule = null,
        object? after = null
    )
    {
        var job = new
        {
            schedule,
            after,
            labels = new { team = "ledgers" },
            work = new { kind = "shell", command },
        };
        await cluster.SendAsAdminAsync($"PUT /api/jobs/{name}", JsonSerializer.Serialize(job));
        return await cluster.SendAsAdminAsync($"GET /api/jobs/{name}");
    }

    private Task<RunReportDigest> WriteDigestAsync()
    {
        Assert.True(
            RunReportWindow.TryParse("1h", TimeProvider.System.GetUtcNow(), ZoneClock.Utc, out var window, out _)
        );
        var client = cluster.Services.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);
        var audit = cluster.Services.GetRequiredService<IAudit>();
        return RunReportDigest.CreateAsync(
            client,
            audit,
            null,
            new RunReportQuery(window) { Label = new("team", "payroll") },
            null,
            TimeProvider.System,
            default
        );
    }

    private async Task RunSalariesJobAsync(string token, string command, string key, string until)
    {
        await DueSoon.PutAsync(async schedule =>
        {
            var job = new
            {
                schedule,
                labels = new { team = "payroll" },
                work = new
                {
                    kind = "shell",
                    command,
                    environment = new { BANK = key },
                },
            };
            await cluster.SendAsync(token, "PUT /api/jobs/salaries", JsonSerializer.Serialize(job));
            return await cluster.SendAsAdminAsync("GET /api/jobs/salaries");
        });
        await UntilReportContainsAsync(until);
    }

    private Task UntilReportContainsAsync(string text, string report = Report)
    {
        var response = "";
        return Until.TrueAsync(
            text,
            async () => (response = (await cluster.SendAsAdminAsync(report)).GetRawText()).Contains(text),
            () => response
        );
    }
}
