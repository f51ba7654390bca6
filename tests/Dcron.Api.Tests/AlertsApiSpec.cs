using System.Text.Json;
using Dcron.Application.Access;
using Dcron.Application.Alerts;
using Dcron.Application.Errors;
using Dcron.Core.Alerts;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;

namespace Dcron.Api.Tests;

public sealed class AlertsApiSpec : ApiSpec
{
    [Fact]
    public async Task Lists_alerts_in_pages_newest_first()
    {
        var first = (await Host.GetAsync("/api/alerts?limit=1")).Json;
        var second = (await Host.GetAsync($"/api/alerts?limit=1&cursor={first.GetProperty("next")}")).Json;

        Assert.Equal(
            ["db-job", "web-job"],
            new[] { first, second }.Select(page => page.GetProperty("items")[0].GetProperty("job").GetString())
        );
        Assert.Null(second.GetProperty("next").GetString());
    }

    [Theory]
    [InlineData("status", 0, "all alerts; jobs db-*")]
    [InlineData("list --job db-job", 0, "broken: waiting, webhook: waiting")]
    [InlineData("deliveries", 0, "2 jobs failed")]
    [InlineData("test webhook", 0, "HTTP 200")]
    [InlineData("test", 1, "broken: HTTP 503")]
    [InlineData("test slak", 1, "Unknown channel 'slak'. Configured channels: webhook, broken")]
    [InlineData("test --job nothing", 1, "nothing")]
    public async Task The_CLI_shows_alerts_and_tests_channels(string call, int exitCode, string expectedText)
    {
        var run = await CliRun.RunAsync(
            ["alert", .. call.Split(' ')],
            endpointVariable: Host.Http.BaseAddress!.ToString()
        );

        Assert.Contains(expectedText, run.Out + run.Error);
        Assert.Equal(exitCode, run.ExitCode);
    }

    [Fact]
    public async Task Hides_other_teams_jobs_from_a_caller_with_a_label_scope()
    {
        using var access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            Host.Client.Tokens.Copy,
            Host.Client.Tokens.Clock
        );
        access.SetCaller(new Caller(CallerKind.Person, "web", Role.Viewer, [new("team", "web")]), "127.0.0.1", "ui");

        var shown = await new AlertService(access, new FakeAlerts(), TimeProvider.System).GetAlertsAsync(
            null,
            null,
            10,
            default
        );

        Assert.Equal(
            ("web-job", 1, ""),
            (Assert.Single(shown.Alerts).Subject, shown.OpenCount, Assert.Single(shown.Deliveries).Title)
        );
        Assert.DoesNotContain("db-", JsonSerializer.Serialize(shown));
    }

    [Fact]
    public async Task A_caller_with_a_label_scope_silences_and_acknowledges_only_their_own_jobs()
    {
        using var access = new CallerContext(
            new AccessSettings(IsAuthenticationRequired: true),
            Host.Client.Tokens.Copy,
            Host.Client.Tokens.Clock
        );
        access.SetCaller(new Caller(CallerKind.Person, "web", Role.Operator, [new("team", "web")]), "127.0.0.1", "ui");
        var alerts = new FakeAlerts();
        foreach (var team in new[] { "web", "db" })
            await Host.SendAsync(
                HttpMethod.Put,
                $"/api/jobs/{team}-job",
                $$"""{"labels": {"team": "{{team}}"}, {{Backup[1..]}}"""
            );
        var service = new SilenceService(
            access,
            alerts,
            new GuardedClient(Client, Client.Projection, Client.Projection, access)
        );
        var everything = new Silence("", default, access.Now.AddHours(1), "", "") { Jobs = ["*"] };

        await service.AddAsync(everything, default);
        await Assert.ThrowsAsync<RefusalException>(() =>
            service.AddAsync(everything with { Labels = [new("team", "db")] }, default)
        );
        await Assert.ThrowsAsync<RefusalException>(() => service.RemoveAsync("3f9a1c7e52d0", default));
        Assert.Empty(await service.AcknowledgeAsync("db-job", isNode: false, new OperatorNote("", ""), default));
        Assert.Single(await service.AcknowledgeAsync("web-job", isNode: false, new OperatorNote("", ""), default));

        var open = (await alerts.AskAsync(new ShowAlerts([], "", "", 0), default)).Open;
        Assert.Equal(
            [("db-job", false, false), ("web-job", true, true)],
            open.Select(a => (a.Subject, a.SilencedUntil is not null, a.Acknowledged is not null))
        );
    }
}
