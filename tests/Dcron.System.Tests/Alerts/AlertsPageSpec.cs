using Dcron.SystemTests.Ui;
using Microsoft.Playwright;
using MimeKit;

namespace Dcron.SystemTests.Alerts;

[Collection(UiCollection.Name)]
public sealed class AlertsPageSpec(UiCluster ui)
{
    /// <summary>Alert settings for the shared cluster.</summary>
    public const string Settings = """
        dcron.alerts {
          group-wait = 2s
          channels.payroll { type = email, to = [owner], labels = ["team=wages"] }
          channels.former { type = email, to = ["gone@example.org"], jobs = ["wages-*"], kinds = [failed] }
          letters.morning { at = "@at 2099-01-01T07:30:00Z", to = ["lead@example.org"], label = "team=wages", window = 1h }
        }
        """;

    private const string Owner = "wages@example.org";

    [Fact]
    public async Task Notifies_the_owner_of_a_failed_workflow_its_recovery_and_an_SLA_violation()
    {
        await PutJobAsync(
            "wages-sum",
            "echo reading 812 rows; echo 'ERROR: column <tax_rate> does not exist'; exit 3",
            after: null
        );
        await PutJobAsync("wages-pay", "echo paid nobody", after: "wages-sum");
        await RunUpstreamJobAsync();

        var failed = await ui.Mail.WaitForMailAsync(Owner, "wages-sum failed");
        Assert.Contains("Downstream: wages-pay", failed.TextBody);
        await ui.Mail.WaitForMailAsync(Owner, "wages-pay did not run");

        await using var page = await ui.OpenAsync("alerts?label=team%3Dwages", node: ui.Cluster.Nodes[2]);
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Deliveries"))
            .ToContainTextAsync("rejected for gone@example.org (550 mailbox unavailable)");
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Notification channels"))
            .ToContainTextAsync("morning digest");
        await page.FindByRole(AriaRole.Button, "Send now: morning").ClickAsync();
        await ui.Mail.WaitForMailAsync("lead@example.org", "team=wages");
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Notification channels"))
            .ToContainTextAsync("accepted by the mail server");
        await page.AssertAllLayoutsAsync("alerts");
        await CheckMailAndFollowLinkAsync(page, failed);

        await page.LoadAsync("jobs/wages-pay/edit");
        await page.OpenSectionsAsync();
        await page.Page.GetByLabel("Min duration").FillAsync("10m");
        await page.FindByRole(AriaRole.Button, "Save").ClickAsync();
        await page.WaitForAddressAsync("jobs/wages-pay");
        await PutJobAsync("wages-sum", "true", after: null);
        await RunUpstreamJobAsync();

        Assert.Contains("paid nobody", (await ui.Mail.WaitForMailAsync(Owner, "expected at least 10m")).TextBody);
        await page.LoadAsync("alerts");
        await page.WaitForTextAsync("wages-sum recovered");
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Firing")).Not.ToContainTextAsync("wages-sum");
        foreach (var job in new[] { "wages-pay", "wages-sum" })
            (await ui.Cluster.Nodes[0].Http.DeleteAsync($"/api/jobs/{job}")).EnsureSuccessStatusCode();
    }

    private static async Task CheckMailAndFollowLinkAsync(UiPage page, MimeMessage mail)
    {
        var tab = await page.Page.Context.NewPageAsync();
        await tab.SetContentAsync(mail.HtmlBody!);
        await Assertions.Expect(tab.Locator("pre")).ToContainTextAsync("column <tax_rate> does not exist");
        foreach (var (width, dark) in new[] { (390, false), (390, true), (1440, true), (1440, false) })
        {
            await tab.SetViewportSizeAsync(width, 560);
            await tab.EmulateMediaAsync(new() { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light });
            await tab.ScreenshotAsync(
                new()
                {
                    Path = Path.Combine(UiCluster.Screenshots, $"alert-mail-{width}-{(dark ? "dark" : "light")}.png"),
                }
            );
            Assert.Equal(width, await tab.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        await tab.GetByRole(AriaRole.Link).First.ClickAsync();
        await Assertions.Expect(tab.Locator("main")).ToContainTextAsync("reading 812 rows");
        await tab.CloseAsync();
    }

    private async Task RunUpstreamJobAsync() =>
        (await ui.Cluster.Nodes[0].Http.PostAsync("/api/jobs/wages-sum/run", null)).EnsureSuccessStatusCode();

    private Task PutJobAsync(string name, string command, string? after) =>
        ui
            .Cluster.Nodes[0]
            .PutJobAsync(
                name,
                new
                {
                    schedule = after is null ? "@manually" : null,
                    after = after is null ? null : new { jobs = new[] { after } },
                    labels = new { team = "wages" },
                    owner = new { email = Owner },
                    work = new { kind = "shell", command },
                }
            );
}
