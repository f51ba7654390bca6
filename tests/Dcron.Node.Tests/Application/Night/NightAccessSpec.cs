using System.Text.Json;
using Dcron.Actors.Audit;
using Dcron.Actors.Client;
using Dcron.Application.Access;
using Dcron.Application.Night;
using Dcron.Core.Identity;
using Dcron.Core.Night;
using Dcron.Node.Tests.Api.Description;
using Dcron.Node.Tests.Application.Access;
using Dcron.Node.Tests.Cli;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Dcron.Node.Tests.Application.Night;

[Collection(AskingCollection.Name)]
public sealed class NightAccessSpec(AskingCluster cluster)
{
    private const string Report = "GET /api/night?when=1h&label=team%3Dpayroll";

    [Fact]
    public async Task The_author_is_named_values_stay_hidden_and_only_an_operator_of_the_job_mends_it()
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

    private Task<NightDigest> WriteLetterAsync()
    {
        Assert.True(NightWindow.TryParse("1h", TimeProvider.System.GetUtcNow(), TimeZoneInfo.Utc, out var window, out _));
        var (client, audit) = (cluster.Services.GetRequiredKeyedService<IDcronClient>(Unguarded.Key), cluster.Services.GetRequiredService<IAudit>());
        return NightDigest.WriteAsync(client, audit, new NightQuestion(window) { Label = new("team", "payroll") }, null, TimeProvider.System, default);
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

    private Task UntilSaysAsync(string text)
    {
        var said = "";
        return Until.TrueAsync(text, AskingCluster.Patience, async () => (said = (await cluster.DoAsync(Report)).GetRawText()).Contains(text), () => said);
    }
}
