using Dcron.SystemTests.Ui;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Channels;

/// <summary>Uses its own node, because the test needs a cluster without channels.</summary>
public sealed class ChannelsPageSpec
{
    [Fact]
    public async Task Sets_up_the_first_notification_channel_with_one_form()
    {
        var folder = Directory.CreateTempSubdirectory("dcron-channel-page-");
        var ports = FreePorts.Next(2);
        using var hook = new WebhookReceiver();
        await using var mail = new MailServer();
        string[] settings = ["dcron.alerts.group-wait=0", $"dcron.alerts.smtp.ca-file=\"{mail.CaFile}\""];
        await using (
            var node = TestNode.Start(
                InProcessNode.FromCommand,
                "only",
                ports[0],
                ports[1],
                folder.FullName,
                settings,
                TestNode.ConfigPath("single.conf")
            )
        )
        {
            await using var browser = await UiBrowser.StartAsync();
            await node.UntilReadyAsync();
            await using var page = await browser.OpenAsync(node.Http.BaseAddress!.ToString(), () => node.Log);
            await page.LoadAsync("");
            await Assertions
                .Expect(page.Page.Locator(".getting-started h2"))
                .ToHaveTextAsync(["Add your jobs", "Get notified", "Add nodes"]);
            await page.WaitForTextAsync("Failover also needs etcd or PostgreSQL");
            await page.TakeScreenshotAsync("getting-started");
            await page.AssertAccessibleAsync();
            await page.FindByRole(AriaRole.Link, "Set up alerts").ClickAsync();
            await page.WaitForTextAsync("Where alerts are sent");
            await page.AssertAllLayoutsAsync("channels-first");

            await AddSlackAsync(page, hook);
            await node.PutJobAsync(
                "payroll",
                new { schedule = "@manually", work = new { kind = "shell", command = "exit 3" } }
            );
            (await node.Http.PostAsync("/api/jobs/payroll/run", null)).EnsureSuccessStatusCode();
            await Until.TrueAsync("the alert has arrived", () =>
                Task.FromResult(hook.Received.Any(body => body.Contains("payroll failed")))
            );

            await AddEmailAsync(page, mail);
            await page.FindByRole(AriaRole.Button, "Delete slack").ClickAsync();
            await page.FindByRole(AriaRole.Button, "Yes, delete").ClickAsync();
            await Assertions.Expect(page.Page.Locator(".channel-list")).Not.ToContainTextAsync("slack");
        }

        folder.Delete(recursive: true);
    }

    private static async Task AddSlackAsync(UiPage page, WebhookReceiver hook)
    {
        await FillAsync(page, ("URL", "example.org/hush"));
        await page.FindByRole(AriaRole.Button, "Save and test").ClickAsync();
        await page.WaitForTextAsync("expected an http or https URL");

        hook.StatusCodes.Enqueue(404);
        await FillAsync(page, ("URL", hook.Address + "hush"));
        await page.FindByRole(AriaRole.Button, "Save and test").ClickAsync();
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Edit slack"))
            .ToContainTextAsync("rejected with HTTP 404");
        await Assertions.Expect(page.FindByRole(AriaRole.Textbox, "URL")).ToHaveValueAsync("");
        Assert.DoesNotContain("hush", await page.Page.ContentAsync());

        // The next test message uses the stored URL.
        await page.Page.GetByText("Routing and timing").ClickAsync();
        await FillAsync(page, ("Jobs", "pay*"));
        await page.FindByRole(AriaRole.Checkbox, "failed").CheckAsync();
        await page.FindByRole(AriaRole.Button, "Save and test").ClickAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Edit slack")).ToContainTextAsync("HTTP 200");
        await Assertions
            .Expect(page.Page.Locator(".channel-list"))
            .ToContainTextAsync("alerts of kind failed; jobs pay*");
    }

    private static async Task AddEmailAsync(UiPage page, MailServer mail)
    {
        await page.FindByRole(AriaRole.Button, "Add channel").ClickAsync();
        await page.WaitForTextAsync("New channel");
        await page.FindByRole(AriaRole.Combobox, "Type").SelectOptionAsync("email");
        await FillAsync(
            page,
            ("Recipients", "ops@example.org"),
            ("SMTP server", "127.0.0.1"),
            ("Sender", "dcron@example.org"),
            ("Port", $"{mail.Port}"),
            ("User name", "dcron"),
            ("Password", MailServer.Password)
        );
        await page.FindByRole(AriaRole.Button, "Save and test").ClickAsync();
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Edit email"))
            .ToContainTextAsync("accepted by the mail server");
        await mail.WaitForMailAsync("ops@example.org", "Test alert");

        await FillAsync(page, ("SMTP server", "localhost"));
        await page.FindByRole(AriaRole.Button, "Save and test").ClickAsync();
        await page.WaitForTextAsync("Password: must be entered again or removed, because smtp.host has changed");
        await page.Page.GetByText("Routing and timing").ClickAsync();
        await page.AssertAllLayoutsAsync("channels");
    }

    private static async Task FillAsync(UiPage page, params (string Label, string Text)[] fields)
    {
        foreach (var (label, text) in fields)
            await page.Page.Locator($"xpath=//label[normalize-space(text()[1])='{label}']/*[1]").FillAsync(text);
    }
}
