using System.Net.Http.Json;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Common tasks on the overview page and the timeline.</summary>
[Collection(UiCollection.Name)]
public sealed class NowAndTimelineSpec(UiCluster ui)
{
    [Fact]
    public async Task Each_incident_response_action_takes_two_clicks_from_the_overview()
    {
        var node = ui.Cluster.Nodes[0];
        var labels = new { team = "now" };
        var repaired = Path.Combine(ui.Cluster.Directory, "now-repaired");
        var command = $"test -e {repaired} || {{ echo 'ERROR: the disk is full'; exit 7; }}";
        await node.PutJobAsync(
            "now-slow",
            new
            {
                schedule = "@manually",
                labels,
                work = new { kind = "shell", command = "sleep 600" },
            }
        );
        await node.PutJobAsync(
            "now-broken",
            new
            {
                schedule = "@manually",
                labels,
                work = new { kind = "shell", command },
            }
        );
        await node.PutJobAsync(
            "now-behind",
            new
            {
                after = new { jobs = new[] { "now-broken" } },
                labels,
                work = new { kind = "noop" },
            }
        );
        await using var page = await ui.OpenAsync("jobs?q=now-behind");
        await page.WaitForTextAsync("team=now");
        await page.NavigateInAppAsync("", "Next runs");
        await UntilOverviewHasFocusAsync();
        await page.ChooseLabelAsync("team=now");
        await page.WaitForTextAsync("No jobs are failing");
        foreach (var job in new[] { "now-slow", "now-broken" })
            (await node.Http.PostAsync($"/api/jobs/{job}/run", null)).EnsureSuccessStatusCode().Dispose();

        var problem = page.Page.Locator(".inbox > li");
        await Assertions.Expect(problem).ToContainTextAsync(["Blocks 1 job: now-behind"]);
        await Assertions.Expect(problem).ToContainTextAsync("the disk is full");
        await problem.Locator("h3 a").PressAsync("Enter");
        await page.WaitForAddressAsync("executions/now-broken.*?label=team%3Dnow");
        await page.FindByRole(AriaRole.Link, "Dcron overview").ClickAsync();
        await UntilOverviewHasFocusAsync();

        await PressAndConfirmAsync("Kill now-slow", "Kill");
        await page.WaitForTextAsync("No jobs are running");
        await PressAndConfirmAsync("Silence: now-broken", "Create silence");
        await Assertions.Expect(problem).ToContainTextAsync("Silenced until");
        await page.FindByRole(AriaRole.Button, "Acknowledge: now-broken").PressAsync("Enter");
        await Assertions.Expect(problem).ToContainTextAsync("Acknowledged");
        await page.Page.Locator(".rail a[href=alerts]").ClickAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Firing")).ToContainTextAsync("now-broken failed");
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Firing")).Not.ToContainTextAsync("import-orders");
        await page.Page.GoBackAsync();
        await UntilOverviewHasFocusAsync();
        await File.WriteAllTextAsync(repaired, "");
        await PressAndConfirmAsync("Rerun now-broken", "Rerun");
        await page.WaitForTextAsync("No jobs are failing");
        await page.WaitForTextAsync("Recovered since yesterday: now-broken");
        await Assertions.Expect(problem).ToHaveCountAsync(0);

        await page.FindByRole(AriaRole.Link, "Runs").ClickAsync();
        await Assertions.Expect(page.Page.Locator(".run-table b")).ToHaveCountAsync(4);
        await Assertions
            .Expect(page.Page.Locator(".run-table tr", new PageLocatorOptions { HasText = "now-behind" }).First)
            .ToContainTextAsync("Succeeded");
        foreach (var silence in (await node.GetAsync("/api/silences")).GetProperty("items").EnumerateArray())
            (await node.Http.DeleteAsync($"/api/silences/{silence.GetProperty("id")}")).Dispose();

        // Navigation focuses the heading with a delay, which would steal a button's key press.
        Task UntilOverviewHasFocusAsync() =>
            Assertions.Expect(page.Page.Locator("h1:focus")).ToHaveTextAsync("Overview");

        async Task PressAndConfirmAsync(string first, string second)
        {
            await page.FindByRole(AriaRole.Button, first).PressAsync("Enter");
            var dialog = page.Page.GetByRole(AriaRole.Dialog);
            var button = dialog.GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = second, Exact = true });
            await Assertions.Expect(button).ToBeEnabledAsync();
            await button.PressAsync("Enter");
            await page.WaitForDialogToCloseAsync();
        }
    }

    [Fact]
    public async Task Shows_a_notice_for_a_paused_label_and_resumes_its_jobs()
    {
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync(
                "now-held",
                new
                {
                    schedule = "0 3 * * *",
                    work = new { kind = "noop" },
                    labels = new { pool = "tape" },
                }
            );
        using var pause = await ui
            .Cluster.Nodes[0]
            .Http.PostAsJsonAsync("/api/pauses", new { label = "pool=tape", reason = "The tape is full" });
        pause.EnsureSuccessStatusCode();
        await using var page = await ui.OpenAsync("");
        var notice = page.Page.GetByText("All jobs with label pool=tape are paused: The tape is full");
        await Assertions.Expect(notice).ToBeVisibleAsync();

        await page.LoadAsync("jobs/now-held");
        await Assertions.Expect(notice).ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Button, "Resume").ClickAsync();

        await Assertions.Expect(notice).ToBeHiddenAsync();
        await Assertions
            .Expect(page.Page.GetByText("Scheduled", new PageGetByTextOptions { Exact = true }))
            .ToBeVisibleAsync();
    }

    [Fact]
    public async Task Timeline_drills_down_from_a_day_to_the_jobs_due_in_a_minute()
    {
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync("timeline-yearly", new { schedule = "7 14 31 12 *", work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("timeline?day=2030-12-31");
        await Assertions.Expect(page.Page.GetByText("Tuesday 31 December 2030")).ToBeVisibleAsync();

        // 14:07 UTC is 15:07 in the browser's time zone, Europe/Berlin.
        await page.FindByRole(AriaRole.Link, "15:00").ClickAsync();
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Due").GetByText("timeline-yearly"))
            .ToBeVisibleAsync();
        var wide = await page.FindByRole(AriaRole.Region, "Due")
            .EvaluateAsync<bool>("list => list.getBoundingClientRect().width > innerWidth / 2");
        Assert.True(wide, "The list stands in the narrow column.");
        await page.TakeScreenshotAsync("timeline-hour");

        await page.LoadAsync("timeline?minute=2030-12-31T14:07Z");
        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Due").GetByText("timeline-yearly"))
            .ToBeVisibleAsync();
        await page.Page.GetByText("Full hour").ClickAsync();
        await page.Page.GetByText("Full day").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("Tuesday 31 December 2030")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Timeline_reports_an_invalid_date_and_shows_today()
    {
        await using var page = await ui.OpenAsync("timeline?day=tomorrow");

        await Assertions.Expect(page.Page.GetByText("'tomorrow' is not a valid date or time")).ToBeVisibleAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Runs per minute")).ToBeVisibleAsync();
    }
}
