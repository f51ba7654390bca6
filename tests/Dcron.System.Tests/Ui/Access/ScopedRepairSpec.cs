using System.Net.Http.Json;
using Dcron.SystemTests.SignIn;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Access;

[Collection(ClosedCluster.Name)]
public sealed class ScopedRepairSpec(ClosedCluster cluster)
{
    [Fact]
    public async Task A_label_scoped_caller_cannot_see_the_names_of_other_teams_jobs()
    {
        (string Name, string Team, string? After)[] jobs =
        [
            ("hr-secret", "hr", null),
            ("shop-load", "shop", "hr-secret"),
            ("shop-mail", "shop", "shop-load"),
        ];
        foreach (var (name, team, parent) in jobs)
        {
            var schedule = parent is null ? "@manually" : null;
            var after = parent is null ? null : new { jobs = new[] { parent } };
            var job = new
            {
                schedule,
                after,
                labels = new { team },
                work = new { kind = "shell", command = "false" },
            };
            (await cluster.Admin.SendAsync(HttpMethod.Put, $"/api/jobs/{name}", JsonContent.Create(job))).AssertStatus(
                201
            );
        }

        var run = await cluster.Admin.SendAsync(
            HttpMethod.Post,
            "/api/jobs/hr-secret/run",
            JsonContent.Create(new { })
        );
        var address =
            "executions/" + run.Location.Split('/')[^1].Replace("hr-secret", "shop-mail", StringComparison.Ordinal);
        await Until.TrueAsync("the last step is skipped", async () =>
            (await cluster.Admin.GetAsync("/api/" + address)).Status == 200
        );
        await using var page = await cluster.OpenAsync();
        var sent = page.RecordWebSocketFrames();
        await cluster.SignInAsync(page, await cluster.CreateTokenAsync("shop-operator", "operator", "shop"));
        await page.LoadAsync(address);

        await Expect(page.Page.Locator(".cause h2")).ToContainTextAsync("hr-secret");
        await Expect(page.Page.Locator(".chain-step")).ToContainTextAsync(["1 upstream not shown", "shop-mail"]);
        await Expect(page.Page.Locator(".cause-acts button")).ToHaveCountAsync(0);
        await page.NavigateInAppAsync("runs", "Timeline");
        await Expect(page.Page.Locator(".run-table")).ToContainTextAsync("hr-secret");
        Assert.DoesNotContain("executions/hr-secret", string.Concat(sent), StringComparison.Ordinal);
        await page.NavigateInAppAsync("runs?job=shop-mail", "Manual runs are not shown");
        await Expect(page.Page.Locator(".run-grid tbody th")).ToHaveTextAsync(["shop-load", "shop-mail"]);
        await page.NavigateInAppAsync("", "Next runs");
        await Expect(page.Page.Locator(".inbox")).ToContainTextAsync("shop-mail");
        await Expect(page.Page.Locator(".channel-hint")).ToHaveCountAsync(0);
        await page.NavigateInAppAsync("runs?job=hr-secret", "Job not found");
        foreach (var (name, _, _) in Enumerable.Reverse(jobs))
            await cluster.Admin.SendAsync(HttpMethod.Delete, $"/api/jobs/{name}");
    }

    [Fact]
    public async Task An_administrator_is_warned_that_no_channel_is_configured()
    {
        await using var page = await cluster.OpenAsync("", cluster.AdminToken);

        await page.WaitForTextAsync("No notification channel is configured");
        await page.AssertAllLayoutsAsync("now-no-channel");
        await page.FindByRole(AriaRole.Link, "Set up alerts").ClickAsync();
        await page.WaitForAddressAsync("alerts/channels");
    }
}
