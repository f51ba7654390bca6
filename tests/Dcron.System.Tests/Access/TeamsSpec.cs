using System.Buffers.Text;
using System.Text;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Application.Access;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.SystemTests.Access;

/// <summary>Tests isolation and auditing for teams that share a cluster.</summary>
[Collection(AuthenticatedCollection.Name)]
public sealed class TeamsSpec(AuthenticatedCluster cluster)
{
    private IDcronClient Client => cluster.Services.GetRequiredKeyedService<IDcronClient>(Unguarded.ServiceKey);

    [Fact]
    public async Task A_token_cannot_impersonate_another_user()
    {
        await cluster.SendAsAdminAsync(
            "PUT /api/jobs/invoices",
            AuthenticatedCluster.CreateJobJson("invoices", "billing")
        );
        var token = await cluster.CreateTokenAsync("mallory", Role.Operator, "billing");
        foreach (var name in new[] { "intermediate", "ada@example.org" })
        {
            var body = $$$"""{"name": "{{{name}}}", "role": "operator", "labels": {"team": "billing"}}""";
            token = (await cluster.SendAsync(token, "POST /api/tokens", body)).Json.GetProperty("token").GetString()!;
        }

        await cluster.SendAsync(token, "POST /api/jobs/invoices/pause");

        Assert.Equal(
            "mallory's token ada@example.org",
            (await cluster.SendAsAdminAsync("GET /api/jobs/invoices"))
                .GetProperty("paused")
                .GetProperty("by")
                .GetString()
        );
        var entry = (await cluster.SendAsAdminAsync("GET /api/audit?who=ada@example.org&action=job.pause")).GetProperty(
            "items"
        )[0];
        Assert.Equal("token created by mallory", entry.GetProperty("detail").GetString());
    }

    [Theory]
    [InlineData("executions", "/api/executions?state=ended&limit=1")]
    [InlineData("of-job", "/api/jobs/paged-of-job/executions?limit=1")]
    [InlineData("audit", "/api/jobs/paged-audit/audit?limit=1")]
    public async Task A_pagination_cursor_is_encrypted_for_a_team_and_works_on_another_node(string name, string list)
    {
        var job = "paged-" + name;
        await cluster.CreateJobWithRunAsync(job, job);
        await cluster.CreateJobWithRunAsync(job, job);
        var token = await cluster.CreateTokenAsync(job, Role.Viewer, job);

        // The job reaches the other node, and its runs reach the history, shortly after the API has responded.
        var both = list.Replace("limit=1", "limit=2", StringComparison.Ordinal);
        foreach (var endpoint in new[] { cluster.Endpoint, cluster.SchedulerEndpoint })
        {
            await Until.TrueAsync($"{endpoint} lists two items", async () =>
                await cluster.SendAsync(token, $"GET {endpoint}{both}") is { Status: 200 } page
                && page.Json.GetProperty("items").GetArrayLength() == 2
            );
        }

        var first = (await cluster.SendAsync(token, "GET " + list)).Json;
        var cursor = first.GetProperty("next").GetString()!;
        var second = (await cluster.SendAsync(token, $"GET {cluster.SchedulerEndpoint}{list}&cursor={cursor}")).Json;

        // Every unencrypted cursor contains a timestamp in digits.
        Assert.DoesNotMatch("[0-9]{8}", Encoding.Latin1.GetString(Base64Url.DecodeFromChars(cursor)));
        Assert.NotEqual(
            first.GetProperty("items")[0].GetProperty("id").GetString(),
            second.GetProperty("items")[0].GetProperty("id").GetString()
        );
        Assert.Equal(400, (await cluster.SendAsync(token, $"GET {list}&cursor={cursor[4..]}")).Status);
    }

    [Fact]
    public async Task Acknowledging_an_alert_for_another_teams_job_is_denied()
    {
        await cluster.SendAsAdminAsync("PUT /api/jobs/theirs", AuthenticatedCluster.CreateJobJson("theirs", "theirs"));
        var token = await cluster.CreateTokenAsync("stranger", Role.Operator, "strangers");

        await cluster.SendAsync(token, "POST /api/alerts/acknowledge", """{"job": "theirs", "reason": "mine"}""");

        await Until.SeenAsync(
            "it is audited",
            () => cluster.SendAsAdminAsync("GET /api/audit?who=stranger&action=alert.acknowledge"),
            page =>
                page.GetProperty("items")
                    .EnumerateArray()
                    .Select(entry => entry.GetProperty("outcome").GetString())
                    .SequenceEqual(["Denied"])
        );
        Assert.Contains(
            "deliveries",
            (await cluster.SendAsync(token, "GET /api/alerts/deliveries")).Json.GetProperty("detail").GetString()
        );
    }

    [Fact]
    public async Task A_pause_records_whether_an_administrator_set_it()
    {
        var token = await cluster.CreateTokenAsync("pauser", Role.Operator, "halted");
        var client = Client;
        await cluster.SendAsAdminAsync("PUT /api/jobs/halted", AuthenticatedCluster.CreateJobJson("halted", "halted"));
        var label = new JobLabel("team", "halted");

        foreach (var (caller, expected) in new[] { (cluster.AdminToken, true), (token, false) })
        {
            await cluster.SendAsync(caller, "POST /api/jobs/halted/pause");
            await cluster.SendAsync(caller, "POST /api/pauses", """{"label": "team=halted"}""");

            Assert.Equal(expected, (await client.FindJobAsync(JobId.Parse("halted"), default))!.Pause!.ByAdministrator);
            Assert.Equal(
                expected,
                (await client.ListPausesAsync(default)).Single(rule => rule.Label == label).ByAdministrator
            );
        }

        await cluster.SendAsAdminAsync("DELETE /api/pauses/" + PauseRule.GetId(label));
    }

    [Fact]
    public async Task A_pause_restored_from_a_backup_keeps_its_start_time()
    {
        var client = Client;
        var began = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

        var rule = (
            await client.PauseJobsAsync(
                new SetPause(new JobLabel("team", "restored"), "", "", null) { At = began },
                default
            )
        ).Rule!;
        await client.RemovePauseAsync(rule.Id, default);

        Assert.Equal(began, rule.At);
    }
}
