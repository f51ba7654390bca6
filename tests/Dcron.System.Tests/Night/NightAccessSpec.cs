using System.Text.Json;
using Dcron.Actors.Audit;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Application.Night;
using Dcron.Core.Identity;
using Dcron.Core.Night;
using Dcron.Core.Primitives;
using Dcron.SystemTests.Access;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.SystemTests.Night;

[Collection(AskingCollection.Name)]
public sealed class NightAccessSpec(AskingCluster cluster)
{
    private const string Report = "GET /api/night?when=1h&label=team%3Dpayroll";

    [Fact]
    public async Task The_report_names_the_editor_hides_values_and_limits_reruns_to_the_team()
    {
        var ada = await cluster.TokenAsync("night-ada", Role.Editor, "payroll");
        await RunAsync(cluster.Admin, "true", "old-key", "1 scheduled, 1 succeeded");
        await RunAsync(ada, "test $DCRON_TRIGGER = backfill", "new-key", "night-ada");

        var (viewer, stranger) = (await cluster.TokenAsync("night-viewer", Role.Viewer), await cluster.TokenAsync("night-other", Role.Operator, "other"));
        var whole = await cluster.SendAsync(ada, Report);
        Assert.Null(ApiContract.Of(cluster.Services.GetRequiredService<EndpointDataSource>()).Wrong("Night", whole.Json));
        Assert.Matches("new-key", whole.Text);
        Assert.DoesNotMatch("salaries", (await cluster.SendAsync(stranger, Report)).Text);
        var letter = await WriteLetterAsync();
        foreach (var text in new[] { letter.Text, letter.Html, (await cluster.SendAsync(viewer, Report + "&format=text")).Text })
        {
            Assert.Matches("edited by night-ada", text);
            Assert.DoesNotMatch("(old|new)-key", text);
        }

        Assert.Matches("1 of 1 failing", (await cluster.SendAsync(null, $"GET {cluster.OtherEndpoint}/api/badge:public?label=team%3Dpayroll")).Text);
        Assert.Matches("not public", (await cluster.SendAsync(null, $"GET {cluster.OtherEndpoint}/api/badge:public?label=team%3Dweb")).Text);

        var body = JsonSerializer.Serialize(new { dueTimes = whole.Json.GetProperty("groups")[0].GetProperty("rerun") });
        Assert.Matches("the job does not exist", (await cluster.SendAsync(stranger, "POST /api/night:rerun", body)).Text);
        var run = await CliRun.OfAsync(
            ["night", "1h", "--run-from", "salaries", "--yes", "--endpoint", cluster.Endpoint], change: CliRun.With(("DCRON_TOKEN", ada)));
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        await UntilSaysAsync("2 scheduled, 2 succeeded");
        Assert.Matches("it already succeeded", (await cluster.SendAsync(ada, "POST /api/night:rerun", body)).Text);
    }

    [Fact]
    public async Task Queued_reruns_outlive_the_request_but_are_cancelled_if_the_token_is_revoked()
    {
        const string Ledgers = "GET /api/night?when=1h&label=team%3Dledgers";
        var hold = Path.Combine(cluster.Data, "hold-");
        await PutAsync("ledger-read", "test $DCRON_TRIGGER = backfill", "@manually");
        await PutAsync("ledger-post", $"while test -e '{hold}'$DCRON_DUE_TIME; do sleep 0.1; done", after: new { jobs = new[] { "ledger-read" } });
        var dueTimes = new List<string>();
        for (var i = 1; i <= 3; i++)
        {
            dueTimes.Add(await DueSoon.PutAsync(schedule => PutAsync("ledger-read", "test $DCRON_TRIGGER = backfill", schedule)));
            await UntilSaysAsync($"{i} failed, {i} did not run", Ledgers);
        }

        await File.WriteAllTextAsync(hold + dueTimes[1], "");
        var created = await cluster.DoAsync("POST /api/tokens", """{"name": "night-bob", "role": "operator", "labels": {"team": "ledgers"}}""");
        var (bob, group) = (created.GetProperty("token").GetString(), (await cluster.DoAsync(Ledgers)).GetProperty("groups")[0]);
        var answer = await cluster.SendAsync(bob, "POST /api/night:rerun", JsonSerializer.Serialize(new { dueTimes = group.GetProperty("rerun") }));
        var items = answer.Json.GetProperty("items").EnumerateArray().ToList();
        Assert.Equal([false, true, true], items.Select(item => item.TryGetProperty("queued", out _)));
        await UntilSaysAsync("3 succeeded, 1 failed", Ledgers);
        Assert.Equal("night-bob", (await cluster.DoAsync($"GET /api/executions/{items[1].GetProperty("executionId")}")).GetProperty("by").GetString());

        await cluster.SendAsync(cluster.Admin, $"DELETE /api/tokens/{created.GetProperty("id")}");
        await Until.TrueAsync("the token is revoked", async () => (await cluster.SendAsync(bob, Ledgers)).Status == 401);
        File.Delete(hold + dueTimes[1]);
        var (queue, last) = (cluster.Services.GetRequiredService<RepairQueue>(), ExecutionId.Parse(items[2].GetProperty("dueTime").GetString()!));
        await Until.TrueAsync("the last is cancelled", () => Task.FromResult(!queue.Contains(last)));
        await UntilSaysAsync("4 succeeded, 1 failed, 1 did not run", Ledgers);
    }

    private async Task<JsonElement> PutAsync(string name, string command, string? schedule = null, object? after = null)
    {
        var job = new { schedule, after, labels = new { team = "ledgers" }, work = new { kind = "shell", command } };
        await cluster.DoAsync($"PUT /api/jobs/{name}", JsonSerializer.Serialize(job));
        return await cluster.DoAsync($"GET /api/jobs/{name}");
    }

    private Task<NightDigest> WriteLetterAsync()
    {
        Assert.True(NightWindow.TryParse("1h", TimeProvider.System.GetUtcNow(), TimeZoneInfo.Utc, out var window, out _));
        var (client, audit) = (cluster.Services.GetRequiredKeyedService<IDcronClient>(Unguarded.Key), cluster.Services.GetRequiredService<IAudit>());
        return NightDigest.WriteAsync(client, audit, null, new NightQuestion(window) { Label = new("team", "payroll") }, null, TimeProvider.System, default);
    }

    private async Task RunAsync(string token, string command, string key, string until)
    {
        await DueSoon.PutAsync(async schedule =>
        {
            var job = new { schedule, labels = new { team = "payroll" }, work = new { kind = "shell", command, environment = new { BANK = key } } };
            await cluster.SendAsync(token, "PUT /api/jobs/salaries", JsonSerializer.Serialize(job));
            return await cluster.DoAsync("GET /api/jobs/salaries");
        });
        await UntilSaysAsync(until);
    }

    private Task UntilSaysAsync(string text, string report = Report)
    {
        var said = "";
        return Until.TrueAsync(text, async () => (said = (await cluster.DoAsync(report)).GetRawText()).Contains(text), () => said);
    }
}
