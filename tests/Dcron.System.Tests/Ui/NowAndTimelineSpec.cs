using System.Net.Http.Json;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>What a person looks for on the first page and on the timeline.</summary>
[Collection(UiCollection.Name)]
public sealed class NowAndTimelineSpec(UiCluster ui)
{
    [Fact]
    public async Task Shows_a_run_and_a_failure_while_one_looks()
    {
        var node = ui.Cluster.Nodes[0];
        await node.PutJobAsync("now-slow", new { schedule = "@manually", work = new { kind = "shell", command = "sleep 600" } });
        await node.PutJobAsync("now-broken", new { schedule = "@manually", work = new { kind = "shell", command = "exit 7" } });
        await node.PutJobAsync("now-behind", new { after = new { jobs = new[] { "now-broken" } }, work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("");

        foreach (var job in new[] { "now-slow", "now-broken" })
        {
            using var run = await node.Http.PostAsync($"/api/jobs/{job}/run", null);
            run.EnsureSuccessStatusCode();
        }

        var running = page.Named(AriaRole.Region, "Running");
        await Assertions.Expect(running.GetByText("now-slow")).ToBeVisibleAsync();
        var badly = page.Named(AriaRole.Region, "Failed or skipped since yesterday");
        await Assertions.Expect(badly.GetByText("exit code 7")).ToBeVisibleAsync();
        await Assertions.Expect(badly.GetByText("'now-broken' failed, so 'now-behind' did not run")).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.Locator(".grid h2:not(.findings h2)").First).ToHaveTextAsync("Failed or skipped since yesterday");
        await page.ShootAsync("now-busy");

        using var stop = await node.Http.DeleteAsync("/api/jobs/now-slow");
        stop.EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Lifts_a_pause_of_all_jobs_with_a_label()
    {
        await ui.Cluster.Nodes[0].PutJobAsync("now-held", new { schedule = "0 3 * * *", work = new { kind = "noop" }, labels = new { pool = "tape" } });
        using var pause = await ui.Cluster.Nodes[0].Http.PostAsJsonAsync("/api/pauses", new { label = "pool=tape", reason = "The tape is full" });
        pause.EnsureSuccessStatusCode();
        await using var page = await ui.OpenAsync("");
        var notice = page.Page.GetByText("All jobs with label pool=tape are paused: The tape is full");
        await Assertions.Expect(notice).ToBeVisibleAsync();

        await page.GoAsync("jobs/now-held");
        await Assertions.Expect(notice).ToBeVisibleAsync();
        await page.Named(AriaRole.Button, "Resume").ClickAsync();

        await Assertions.Expect(notice).ToBeHiddenAsync();
        await Assertions.Expect(page.Page.GetByText("Scheduled", new PageGetByTextOptions { Exact = true })).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Leads_from_the_day_to_the_minute_and_what_is_due_in_it()
    {
        await ui.Cluster.Nodes[0].PutJobAsync("timeline-yearly", new { schedule = "7 14 31 12 *", work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("timeline?day=2030-12-31");
        await Assertions.Expect(page.Page.GetByText("Tuesday 31 December 2030")).ToBeVisibleAsync();

        // 14:07 UTC is 15:07 in the browser's Berlin.
        await page.Named(AriaRole.Link, "15:00").ClickAsync();
        await Assertions.Expect(page.Named(AriaRole.Region, "Due").GetByText("timeline-yearly")).ToBeVisibleAsync();
        var wide = await page.Named(AriaRole.Region, "Due").EvaluateAsync<bool>("list => list.getBoundingClientRect().width > innerWidth / 2");
        Assert.True(wide, "The list stands in the narrow column.");
        await page.ShootAsync("timeline-hour");

        await page.GoAsync("timeline?minute=2030-12-31T14:07Z");
        await Assertions.Expect(page.Named(AriaRole.Region, "Due").GetByText("timeline-yearly")).ToBeVisibleAsync();
        await page.Page.GetByText("Full hour").ClickAsync();
        await page.Page.GetByText("Full day").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("Tuesday 31 December 2030")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Says_what_is_no_time_and_shows_today()
    {
        await using var page = await ui.OpenAsync("timeline?day=tomorrow");

        await Assertions.Expect(page.Page.GetByText("'tomorrow' is not a valid date or time")).ToBeVisibleAsync();
        await Assertions.Expect(page.Named(AriaRole.Region, "Runs per minute")).ToBeVisibleAsync();
    }
}
