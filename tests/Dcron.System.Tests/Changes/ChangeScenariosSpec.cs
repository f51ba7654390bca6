using System.Net.Http.Json;
using System.Text.Json;
using Dcron.SystemTests.Ui;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Changes;

[Collection(UiCollection.Name)]
public sealed class ChangeScenariosSpec(UiCluster ui)
{
    // Six hours ahead, so that no job becomes due during these tests.
    private readonly DateTimeOffset dueHour = DateTimeOffset.FromUnixTimeSeconds(
        (TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 3600 + 6) * 3600
    );

    private TestNode Node => ui.Cluster.Nodes[0];

    private string Schedule => $"0 {dueHour.Hour} * * *";

    [Fact]
    public async Task A_bulk_edit_works_by_keyboard_and_its_undo_skips_jobs_that_changed_afterwards()
    {
        for (var i = 0; i < 5; i++)
            await PutJobAsync($"tally-{i}", "ledger");
        await PutJobAsync("tally-feed", "ledger", "@manually");
        await using var page = await ui.OpenAsync("jobs?label=story%3Dledger");
        await Assertions.Expect(page.Page.Locator("tr.job")).ToHaveCountAsync(6);
        await Assertions
            .Expect(page.Page.Locator("td.labels").First)
            .ToHaveAttributeAsync("title", "department=accounting, environment=production, story=ledger");

        await PressAsync(page, "Select all matches");
        await page.WaitForTextAsync("6 selected");
        await page.AssertAllLayoutsAsync("change-list");
        await PressAsync(page, "Edit");
        await page.FindByRole(AriaRole.Combobox, "Minute").FillAsync("75");
        await page.WaitForTextAsync("Must be from 0 to 59");
        await page.FindByRole(AriaRole.Combobox, "Minute").FillAsync("20");
        await page.WaitForTextAsync("5 runs of 5 jobs move to another time");
        await page.WaitForTextAsync("its schedule does not specify a single minute");
        await page.AssertAllLayoutsAsync("change-edit-many");
        await PressAsync(page, "Edit 5 jobs");
        await Assertions.Expect(page.FindByRole(AriaRole.Button, "Done")).ToBeFocusedAsync();
        await PressAsync(page, "Done");
        Assert.Equal("2" + Schedule, await GetScheduleAsync("tally-0"));

        await PutJobAsync("tally-1", "ledger", "@yearly");
        await page.NavigateInAppAsync("changes", "Undo skips anything");
        await PressAsync(page, "Undo: Edit minute of 5 jobs");
        await page.WaitForTextAsync("4 runs of 4 jobs move to another time");
        await PressAsync(page, "Undo change");
        await page.WaitForTextAsync("4 jobs reverted, 1 not reverted");
        await PressAsync(page, "Done");
        await Assertions.Expect(page.Page.GetByRole(AriaRole.Dialog)).ToBeHiddenAsync();
        await page.WaitForTextAsync("Partly undone");
        await page.AssertAllLayoutsAsync("change-log");
        Assert.Equal((Schedule, "@yearly"), (await GetScheduleAsync("tally-0"), await GetScheduleAsync("tally-1")));
    }

    [Fact]
    public async Task Previews_and_undoes_an_edit_a_pause_a_deletion_and_a_drain()
    {
        await PutJobAsync("vat-return", "vat");
        await using var page = await ui.OpenAsync("jobs/vat-return/edit");
        var yaml = page.Page.GetByLabel("The job as YAML");
        await yaml.FillAsync(await yaml.InputValueAsync() + "\ntarget: {tags: {dc: moon}}");
        await page.WaitForTextAsync("1 job loses its only eligible node: 1 run cannot start");
        await page.AssertAllLayoutsAsync("change-editor");
        await PressAsync(page, "Save");
        await UntilNavigatedAsync(page, "jobs/vat-return", "vat-return");
        await page.TakeScreenshotAsync("change-saved");
        await PressAsync(page, "Undo");
        await page.WaitForTextAsync("Undone: Edit vat-return");

        await PressAsync(page, "Pause");
        await page.WaitForTextAsync("1 run of 1 job is skipped");
        await PressAsync(page, "Pause 1 job");
        await page.WaitForTextAsync("You can also undo this later");
        await PressAsync(page, "Undo");
        await page.WaitForTextAsync("1 job reverted");
        await PressAsync(page, "Done");
        Assert.Equal("active", (await GetJobAsync("vat-return")).GetProperty("state").GetString());

        (await Node.Http.PostAsync("/api/jobs/vat-return/run", null)).EnsureSuccessStatusCode();
        await Until.TrueAsync("it has run", async () =>
            (await GetJobAsync("vat-return")).GetProperty("last").GetArrayLength() > 0
        );
        await page.FindByRole(AriaRole.Button, "More").ClickAsync();
        await page.Page.Locator(".mud-popover-open").GetByText("Delete", new() { Exact = true }).ClickAsync();
        await page.WaitForTextAsync("1 run of 1 job is skipped");
        await PressAsync(page, "Delete 1 job");
        await PressAsync(page, "Done");
        await page.WaitForAddressAsync("jobs");
        await page.LoadAsync("deleted");
        await page.Page.GetByLabel("Find by name").FillAsync("vat-return");
        await Assertions.Expect(page.Page.Locator(".entries > li")).ToHaveCountAsync(1);
        await page.AssertAllLayoutsAsync("change-trash");
        var kept = (await Node.GetAsync("/api/jobs:deleted")).GetProperty("items")[0];
        Assert.Equal(
            TimeSpan.FromDays(30),
            kept.GetProperty("keptUntil").GetDateTimeOffset() - kept.GetProperty("deletedAt").GetDateTimeOffset()
        );
        await PressAsync(page, "Restore");
        await page.WaitForTextAsync("1 job done");
        Assert.Equal(1, (await GetJobAsync("vat-return")).GetProperty("last").GetArrayLength());
        Assert.Equal(2, (await Node.GetAsync("/api/jobs/vat-return/revisions")).GetProperty("items").GetArrayLength());

        await page.LoadAsync("nodes");
        await page.FindByRole(AriaRole.Button, "Drain").PressAsync("Enter");
        await page.WaitForTextAsync("move to another node");
        await page.AssertAllLayoutsAsync("change-drain");
        await PressAsync(page, "Drain node");
        // The closing dialog returns the focus to this button. A key press before that can miss Undo.
        await Assertions.Expect(page.FindByRole(AriaRole.Button, "Undrain")).ToBeFocusedAsync();
        await PressAsync(page, "Undo");
        await Assertions.Expect(page.FindByRole(AriaRole.Button, "Undrain")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task Staggers_the_start_times_of_the_jobs_in_a_selected_hour_and_undoes_the_change()
    {
        for (var i = 0; i < 10; i++)
            await PutJobAsync($"crowd-{i}", "crowd");
        await using var page = await ui.OpenAsync("spread?label=story%3Dcrowd");

        var marked = page.Page.Locator($".spread-hours a[href*='from={dueHour.ToUnixTimeSeconds()}']");
        await marked.PressAsync("Enter");
        await Assertions.Expect(marked).ToHaveAttributeAsync("aria-current", "true");
        await page.AssertAllLayoutsAsync("change-spread");
        await PressAsync(page, "Spread this hour");
        await page.WaitForTextAsync("10 runs of 10 jobs move to another time");
        await PressAsync(page, "Spread 10 jobs");
        await page.WaitForTextAsync("10 jobs done");
        Assert.NotEqual(Schedule, await GetScheduleAsync("crowd-9"));
        await PressAsync(page, "Undo");
        await page.WaitForTextAsync("10 jobs reverted");
        Assert.Equal(Schedule, await GetScheduleAsync("crowd-9"));

        // Clean up, because other tests expect their jobs near the top of the list.
        for (var i = 0; i < 10; i++)
            (await Node.Http.DeleteAsync($"/api/jobs/crowd-{i}")).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Previews_and_undoes_the_deletion_of_a_blackout_calendar()
    {
        await PutJobAsync("year-end", "freeze");
        var freeze = new
        {
            dates = new[] { $"{dueHour:yyyy-MM-dd}" },
            blackout = true,
            appliesTo = new { labels = new { story = "freeze" } },
        };
        (await Node.Http.PutAsJsonAsync("/api/calendars/year-end", freeze)).EnsureSuccessStatusCode();
        await using var page = await ui.OpenAsync("calendars/year-end");

        await PressAsync(page, "Delete");
        await page.WaitForTextAsync("1 run of 1 job is added");
        await PressAsync(page, "Delete calendar year-end");
        await UntilNavigatedAsync(page, "calendars", "Calendars");
        await PressAsync(page, "Undo");
        await page.WaitForTextAsync("Undone: Delete calendar year-end");
        (await Node.Http.DeleteAsync("/api/calendars/year-end")).EnsureSuccessStatusCode();
    }

    // The heading gets the focus shortly after the URL changes. A key press before that can miss its button.
    private static async Task UntilNavigatedAsync(UiPage page, string address, string heading)
    {
        await page.WaitForAddressAsync(address);
        await Assertions.Expect(page.FindByRole(AriaRole.Heading, heading)).ToBeFocusedAsync();
    }

    private static Task PressAsync(UiPage page, string button) =>
        page
            .Page.GetByRole(
                AriaRole.Button,
                new PageGetByRoleOptions
                {
                    Name = button,
                    Exact = true,
                    Disabled = false,
                }
            )
            .First.PressAsync("Enter");

    private Task<JsonElement> GetJobAsync(string name) => Node.GetAsync("/api/jobs/" + name);

    private async Task<string?> GetScheduleAsync(string name) =>
        (await GetJobAsync(name)).GetProperty("schedule").GetString();

    private Task PutJobAsync(string name, string story, string? schedule = null) =>
        Node.PutJobAsync(
            name,
            new
            {
                description = "Closes the books of the day",
                schedule = schedule ?? Schedule,
                work = new { kind = "noop" },
                labels = new
                {
                    story,
                    department = "accounting",
                    environment = "production",
                },
            }
        );
}
