using Dcron.SystemTests.EndToEnd;
using Dcron.SystemTests.RunReports;
using Dcron.SystemTests.Ui;
using Microsoft.Playwright;
using MimeKit;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Alerts;

/// <summary>Tests what the on-call engineer sees of concurrent incidents on three nodes, with the default grouping and
/// rate limit.</summary>
[Trait("tier", "release")]
public sealed class IncidentSpec(SharedPostgres postgres) : IAsyncDisposable
{
    private const string OnCall = "oncall@example.org";
    private const int Exports = 300;

    private readonly MailServer mail = new();
    private ThreeNodes cluster = null!;
    private TestNode worker = null!;

    private string RepairMarkerPath => Path.Combine(cluster.Directory, "repaired");

    [Fact]
    public async Task Incidents_are_emailed_with_their_cause_shown_in_every_view_and_repairable()
    {
        var settings = $"{mail.Settings}\ndcron.alerts {{ email.to = [\"{OnCall}\"], node-grace = 10s }}";
        cluster = await ThreeNodes.StartAsync(await postgres.CreateDatabaseAsync(), settings, processes: 1);
        var scheduler = await cluster.GetActiveSchedulerAsync();
        worker = cluster.Nodes.Last(node => node != scheduler);
        await FillTheDiskAsync();
        var flap = Path.Combine(cluster.Directory, "flap");
        await PutJobAsync(
            "flaky-sync",
            $"rm '{flap}' 2>/dev/null || {{ touch '{flap}'; echo 'ERROR: connection reset'; exit 1; }}",
            "@every 2s"
        );
        await WaitForMailAsync("connection reset");
        Assert.Contains("Cause: exit code 1: cp: ", (await WaitForMailAsync("No space left on device")).TextBody);

        await PutJobAsync(
            "reindex",
            $"while [ -d '{cluster.Directory}' ]; do sleep 0.5; done",
            "@every 1h",
            new { runsAtMost = "5s" }
        );
        (await worker.Http.PostAsync("/api/jobs/reindex/run", null)).EnsureSuccessStatusCode();
        await scheduler.KillAsync();
        await WaitForMailAsync("expected at most 5s");
        await RunFailingDiamondWorkflowAsync();
        await WaitForMailAsync("relation orders does not exist");
        var broken = await WaitForMailAsync("KeyError: 'CHF'");
        await WaitForMailAsync($"Node {scheduler.Name} is down");
        await AssertDiskAlertsAreGroupedAsync();

        await using var browser = await UiBrowser.StartAsync();
        await using var page = await browser.OpenAsync(worker.Http.BaseAddress!.ToString(), () => worker.Log);
        await AssertNoViewIsHealthyAsync(page);
        await AcknowledgeAndSilenceAsync(page);
        await FilterAlertsAsync(page);
        await RepairAsync(page, broken);
    }

    public async ValueTask DisposeAsync()
    {
        if (cluster is not null)
            await cluster.DisposeAsync();
        await mail.DisposeAsync();
    }

    private async Task FillTheDiskAsync()
    {
        foreach (var some in Enumerable.Range(0, Exports).Chunk(20))
        {
            await Task.WhenAll(
                some.Select(i =>
                {
                    var file = File.CreateSymbolicLink(Path.Combine(cluster.Directory, $"export-{i}.csv"), "/dev/full");
                    return PutOneTimeJobAsync($"export-{i}", $"cp /etc/passwd '{file.FullName}'");
                })
            );
        }
    }

    private async Task RunFailingDiamondWorkflowAsync()
    {
        await PutJobAsync("sales-extract", "true", "@manually");
        foreach (
            var (branch, error) in new[]
            {
                ("orders", "ERROR: relation orders does not exist"),
                ("rates", "KeyError: 'CHF'"),
            }
        )
            await PutJobAsync(
                $"sales-{branch}",
                $"test -e '{RepairMarkerPath}' || {{ echo \"{error}\"; exit 1; }}",
                null,
                after: ["sales-extract"]
            );
        await PutJobAsync("sales-load", "true", null, after: ["sales-orders", "sales-rates"]);
        await PutOneTimeJobAsync("sales-extract", "true");
    }

    private async Task AssertDiskAlertsAreGroupedAsync()
    {
        var firing = await worker.GetAsync("/api/alerts/status");
        Assert.InRange(firing.GetProperty("openCount").GetInt32(), Exports + 5, Exports + 6);
        Assert.All(Enumerable.Range(0, Exports), i => Assert.Matches($@"export-{i}\b", GetMailboxText()));
        Assert.All(mail.Received, one =>
            Assert.InRange(one.TextBody!.Split("Cause: exit code 1: cp: ").Length - 1, 0, 1)
        );
    }

    private async Task AssertNoViewIsHealthyAsync(UiPage page)
    {
        Assert.Matches(@"30[45] of 306 failing", await worker.Http.GetStringAsync("/api/badge"));
        Assert.Matches("""dcron_job_healthy\{[^}]*"reindex"\} 0""", await worker.Http.GetStringAsync("/metrics"));
        Assert.Matches(
            "status +(degraded|unhealthy)",
            (await CliRun.RunAsync(["status"], endpointVariable: worker.Http.BaseAddress!.ToString())).Out
        );
        (string Address, string Name, string Says)[] views =
        [
            ("wall", "wall", "KeyError: 'CHF'"),
            ("", "overview", "expected at most 5s"),
            ("night?when=1h", "report", "reindex is taking too long"),
            ("jobs?q=reindex", "jobs", "Exceeded max duration"),
            ("alerts", "alerts", "No space left"),
            ("jobs/reindex", "job", "expected at most 5s"),
        ];
        foreach (var (address, name, says) in views)
        {
            await page.LoadAsync(address);
            await page.WaitForTextAsync(says);
            await Expect(page.Page.Locator(".wall.ok, .page-head .badge.ok")).ToHaveCountAsync(0);
            await page.AssertAllLayoutsAsync("incident-" + name);
        }
    }

    private static async Task AcknowledgeAndSilenceAsync(UiPage page)
    {
        await page.FindByRole(AriaRole.Button, "Acknowledge: reindex").ClickAsync();
        await page.WaitForTextAsync("Acknowledged");
        await page.FindByRole(AriaRole.Button, "Silence: reindex").ClickAsync();
        await Expect(page.Page.GetByLabel("Jobs", new PageGetByLabelOptions { Exact = true }))
            .ToHaveValueAsync("reindex");
        await page.AssertAllLayoutsAsync("incident-silence");
        await page.FindByRole(AriaRole.Button, "Create silence").ClickAsync();
        await page.WaitForTextAsync("Silenced until");
    }

    private static async Task FilterAlertsAsync(UiPage page)
    {
        await page.LoadAsync("alerts");
        var firing = page.FindByRole(AriaRole.Region, "Firing");
        await Expect(firing.Locator(".told > li")).ToHaveCountAsync(20);
        await firing.GetByRole(AriaRole.Button, new() { Name = "Show all 100" }).ClickAsync();
        await Expect(firing.Locator(".told > li")).ToHaveCountAsync(100);

        // The alert of export-0 is too old to be among the 100 that are listed, so only the filter finds it.
        await page.Page.GetByLabel("Filter by job, node, kind or cause").FillAsync("export-0");
        await Expect(firing.Locator(".told > li")).ToHaveCountAsync(1);
        await Expect(firing).ToContainTextAsync("export-0 failed");
    }

    private async Task RepairAsync(UiPage page, MimeMessage broken)
    {
        await File.WriteAllTextAsync(RepairMarkerPath, "");
        var tab = await page.Page.Context.NewPageAsync();
        await tab.SetContentAsync(broken.HtmlBody!);
        await tab.ScreenshotAsync(
            new PageScreenshotOptions
            {
                Path = Path.Combine(UiCluster.Screenshots, "incident-mail.png"),
                FullPage = true,
            }
        );
        await page.LoadAsync(
            (await tab.Locator("a[href*='/executions/sales-rates']").First.GetAttributeAsync("href"))!
        );
        await Expect(page.Page.Locator(".chain-step"))
            .ToContainTextAsync(["extract succeeded", "orders failed", "rates failed", "load did not run"]);
        await page.AssertAllLayoutsAsync("incident-diamond");

        await page.FindByRole(AriaRole.Button, "Rerun").ClickAsync();
        await page.FindByRole(AriaRole.Button, "Yes, run all 2").ClickAsync();

        await Expect(page.Page.Locator(".chain-step.ok")).ToHaveCountAsync(4);
        await Until.TrueAsync("the workflow is healthy", async () =>
            (await worker.Http.GetStringAsync("/api/badge?label=team%3Dsales")).Contains("4 ok")
        );
    }

    /// <summary>Waits for the first mail with this text. NotificationSimulationSpec checks under fake time that it is
    /// sent within a minute.</summary>
    private async Task<MimeMessage> WaitForMailAsync(string cause)
    {
        MimeMessage? Find() =>
            mail.Received.FirstOrDefault(one => one.TextBody!.Contains(cause, StringComparison.Ordinal));
        await Until.TrueAsync($"a mail says '{cause}'", () => Find() is not null, GetMailboxText);
        return Find()!;
    }

    private string GetMailboxText() => string.Join('\n', mail.Received.Select(one => one.TextBody));

    private Task<string> PutOneTimeJobAsync(string name, string command) =>
        DueSoon.PutAsync(async schedule =>
        {
            await PutJobAsync(name, command, schedule);
            return await worker.GetAsync($"/api/jobs/{name}");
        });

    // All jobs run on a surviving node, so killing the scheduler loses none of them.
    private Task PutJobAsync(
        string name,
        string command,
        string? schedule,
        object? expect = null,
        string[]? after = null
    ) =>
        worker.PutJobAsync(
            name,
            new
            {
                schedule,
                expect,
                after = after is null ? null : new { jobs = after },
                labels = new { team = name.Split('-')[0] },
                target = new { tags = new { node = worker.Name } },
                work = new { kind = "shell", command },
            }
        );
}
