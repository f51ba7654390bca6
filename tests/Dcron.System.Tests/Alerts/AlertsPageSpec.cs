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
        await PutAsync("wages-sum", "echo reading 812 rows; echo 'ERROR: column <tax_rate> does not exist'; exit 3", after: null);
        await PutAsync("wages-pay", "echo paid nobody", after: "wages-sum");
        await RunAsync();

        var failed = await ui.Mail.ReadAsync(Owner, "wages-sum failed");
        Assert.Contains("Downstream: wages-pay", failed.TextBody);
        await ui.Mail.ReadAsync(Owner, "wages-pay did not run");

        await using var page = await ui.OpenAsync("alerts", node: ui.Cluster.Nodes[2]);
        await Assertions.Expect(page.Named(AriaRole.Region, "Deliveries")).ToContainTextAsync("rejected for gone@example.org (550 mailbox unavailable)");
        await page.Named(AriaRole.Button, "Send now: morning").ClickAsync();
        await ui.Mail.ReadAsync("lead@example.org", "team=wages");
        await Assertions.Expect(page.Named(AriaRole.Region, "Notification channels")).ToContainTextAsync("accepted by the mail server");
        await page.AssertEveryLookAsync("alerts");
        await FollowAsync(page, failed);

        await page.GoAsync("jobs/wages-pay/edit");
        await page.OpenSectionsAsync();
        await page.Page.GetByLabel("Min duration").FillAsync("10m");
        await page.Named(AriaRole.Button, "Save").ClickAsync();
        await page.UntilAtAsync("jobs/wages-pay");
        await PutAsync("wages-sum", "true", after: null);
        await RunAsync();

        Assert.Contains("paid nobody", (await ui.Mail.ReadAsync(Owner, "expected at least 10m")).TextBody);
        await page.GoAsync("alerts");
        await page.UntilSaysAsync("wages-sum recovered");
        await Assertions.Expect(page.Named(AriaRole.Region, "Firing")).Not.ToContainTextAsync("wages-sum");
        foreach (var job in new[] { "wages-pay", "wages-sum" }) (await ui.Cluster.Nodes[0].Http.DeleteAsync($"/api/jobs/{job}")).EnsureSuccessStatusCode();
    }

    private static async Task FollowAsync(UiPage page, MimeMessage mail)
    {
        var tab = await page.Page.Context.NewPageAsync();
        await tab.SetContentAsync(mail.HtmlBody!);
        await Assertions.Expect(tab.Locator("pre")).ToContainTextAsync("column <tax_rate> does not exist");
        foreach (var (width, dark) in new[] { (390, false), (390, true), (1440, true), (1440, false) })
        {
            await tab.SetViewportSizeAsync(width, 560);
            await tab.EmulateMediaAsync(new() { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light });
            await tab.ScreenshotAsync(new() { Path = Path.Combine(UiCluster.Screenshots, $"alert-mail-{width}-{(dark ? "dark" : "light")}.png") });
            Assert.Equal(width, await tab.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        await tab.GetByRole(AriaRole.Link).First.ClickAsync();
        await Assertions.Expect(tab.Locator("main")).ToContainTextAsync("reading 812 rows");
        await tab.CloseAsync();
    }

    private async Task RunAsync() => (await ui.Cluster.Nodes[0].Http.PostAsync("/api/jobs/wages-sum/run", null)).EnsureSuccessStatusCode();

    private Task PutAsync(string name, string command, string? after) => ui.Cluster.Nodes[0].PutJobAsync(name, new
    {
        schedule = after is null ? "@manually" : null,
        after = after is null ? null : new { jobs = new[] { after } },
        labels = new { team = "wages" },
        owner = new { email = Owner },
        work = new { kind = "shell", command },
    });
}
