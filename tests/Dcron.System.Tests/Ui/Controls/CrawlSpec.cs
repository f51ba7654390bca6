using System.Text.Json;
using Dcron.Core.Identity;
using Dcron.SystemTests.RunReports;

namespace Dcron.SystemTests.Ui.Controls;

public sealed class CrawlSpec(ProxiedNode node) : IClassFixture<ProxiedNode>
{
    private static readonly string[] Tabs = ["why", "grid", "backfill", "definition"];

    // The crawler finds these itself. The list proves that it went deep enough.
    private static readonly string[] AdministratorDialogs =
    [
        "Run JOB",
        "Run N job now",
        "Rerun JOB?",
        "Kill JOB?",
        "Mark as succeeded and continue",
        "Pause N job",
        "Resume N job",
        "Delete N job",
        "Edit N job",
        "Pause by label",
        "Pause all jobs",
        "Delete output",
        "Restore N job?",
        "New silence",
        "Delete channel hook?",
        "Delete calendar holidays",
        "Drain only",
        "Invite a node",
        "New token",
    ];

    [Fact]
    public async Task Every_link_tab_menu_and_dialog_works_behind_the_documented_proxy_for_administrator_and_viewer()
    {
        using var hook = new WebhookReceiver();
        await CreateJobsAsync();
        await node.PutAsync("channels/hook", new { type = "webhook", url = hook.Address });

        await CrawlAsync(Role.Administrator, AdministratorDialogs);
        await CrawlAsync(Role.Viewer, []);
    }

    private async Task CrawlAsync(Role role, string[] dialogs)
    {
        var caller = new Caller(CallerKind.Token, $"crawling-{role.ToName()}", role, []);
        var token = await node.PostAsync("tokens", new { name = caller.Name, role = role.ToName() });
        var routes = PageRights.Rows.Where(row => caller.HasRight(row.Value!.Value)).Select(row => row.Key);
        string[] expected =
        [
            .. routes.Except(["/cluster", "/pauses", "/not-found"]),
            .. Tabs.Select(tab => "/jobs/{Name}?tab=" + tab),
            .. dialogs,
            "Keyboard shortcuts",
        ];
        var logged = node.Log.Length;
        await using var page = await node.OpenAsync("me", token.GetProperty("token").GetString());
        var crawler = await UiCrawler.AttachAsync(page);
        try
        {
            await TrueAsync(
                "every page and dialog is reached",
                async () =>
                {
                    await crawler.CrawlAsync();
                    return crawler.Reached.IsSupersetOf(expected);
                },
                () => "Missing: " + string.Join(", ", expected.Except(crawler.Reached))
            );
        }
        finally
        {
            TestContext.Current.TestOutputHelper!.WriteLine(
                $"{crawler.Clicks.Count} clicks as {role}: {string.Join(" | ", crawler.Clicks)}"
            );
        }

        var log = node.Log[logged..];
        Assert.False(log.Contains("Exception", StringComparison.Ordinal), log);
        var audit = (await node.GetAsync($"audit?who={caller.Name}")).GetProperty("items").EnumerateArray();
        // Any other action comes from a control that is missing in ChangingControls, or that the role may not use.
        Assert.Equal(["session.sign-in"], audit.Select(entry => entry.GetProperty("action").ToString()).Distinct());
    }

    // A failed workflow, a paused job that is still running, and two deleted jobs.
    private async Task CreateJobsAsync()
    {
        var labels = new { team = "web" };
        await node.PutAsync("calendars/holidays", new { dates = new[] { "2020-12-25" } });
        foreach (var name in new[] { "demo-old", "demo-older" })
        {
            await PutJobAsync(name, "true", "@manually");
            await node.DeleteAsync($"jobs/{name}");
        }

        await PutJobAsync("demo-slow", "echo waiting; sleep 3600", "0 3 * * *");
        await node.PostAsync("jobs/demo-slow/run");
        await node.PostAsync("jobs/demo-slow/pause");
        await PutJobAsync("demo-extract", "true", "@manually");
        var after = new { jobs = new[] { "demo-extract" } };
        await node.PutAsync(
            "jobs/demo-load",
            new
            {
                after,
                labels,
                work = new { kind = "noop" },
            }
        );
        await DueSoon.PutAsync(schedule => PutJobAsync("demo-extract", "echo 'ERROR: no table'; false", schedule));
        await node.UntilAsync("alerts/status", "no table");

        async Task<JsonElement> PutJobAsync(string name, string command, string schedule)
        {
            var work = new { kind = "shell", command };
            var runbook = $"{node.Http.BaseAddress}health/live";
            await node.PutAsync(
                $"jobs/{name}",
                new
                {
                    schedule,
                    labels,
                    work,
                    runbook,
                    calendars = new[] { "holidays" },
                }
            );
            return await node.GetAsync($"jobs/{name}");
        }
    }
}
