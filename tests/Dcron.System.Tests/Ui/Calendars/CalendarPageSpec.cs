using System.Net.Http.Json;
using System.Text;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Calendars;

[Collection(UiCollection.Name)]
public sealed class CalendarPageSpec(UiCluster ui)
{
    private readonly int year = TimeProvider.System.GetUtcNow().Year + 1;

    [Fact]
    public async Task Creates_a_calendar_by_keyboard_and_deletes_it_only_when_unused()
    {
        var node = ui.Cluster.Nodes[0];
        await using var page = await ui.OpenAsync("calendars");
        await CreateCalendarAsync(page);
        var saved = await node.GetAsync("/api/calendars/bank-holidays");
        Assert.Equal($"""["01-01","12-25","{year}-01-07","{year}-05-06"]""", saved.GetProperty("dates").GetRawText());
        Assert.Equal("""["sun"]""", saved.GetProperty("weekly").GetRawText());

        await node.PutJobAsync("transfers", new { schedule = "0 9 * * *", work = new { kind = "noop" } });
        await page.NavigateInAppAsync("jobs/transfers/edit", "No changes yet");
        await page.OpenSectionsAsync();
        await page.FindByRole(AriaRole.Button, "+ bank-holidays").PressAsync("Enter");
        await page.Page.GetByLabel("Labels").FillAsync("team=bill");
        await page.WaitForTextAsync("2 changes");
        await page.FindByRole(AriaRole.Button, "+ team=billing").PressAsync("Enter");
        await Expect(page.Page.GetByLabel("Labels")).ToHaveValueAsync("team=billing");
        await page.Page.GetByLabel("Jitter").FillAsync("10");
        await page.WaitForTextAsync("10 has no unit; use 10s, 10m or 10h");
        await page.Page.GetByLabel("Jitter").FillAsync("10m");
        await page.FindByRole(AriaRole.Button, "Save").PressAsync("Enter");
        await page.WaitForTextAsync("starts up to 10 min later");

        await page.FindByRole(AriaRole.Link, "bank-holidays").PressAsync("Enter");
        await page.WaitForTextAsync("Applies to 1 job");
        await page.LoadAsync($"calendars/bank-holidays?year={year}");
        await page.AssertAllLayoutsAsync("calendar");
        await page.FindByRole(AriaRole.Button, "Delete").PressAsync("Enter");
        await page.FindByRole(AriaRole.Button, "Delete calendar").PressAsync("Enter");
        await Expect(page.Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Alert)).ToContainTextAsync("transfers");
        using var deleted = await node.Http.DeleteAsync("/api/jobs/transfers");
        await page.FindByRole(AriaRole.Button, "Delete calendar").PressAsync("Enter");
        await page.WaitForAddressAsync("calendars");
        Assert.DoesNotContain("bank-holidays", (await node.GetAsync("/api/calendars")).GetRawText());
    }

    private async Task CreateCalendarAsync(UiPage page)
    {
        await page.FillAndSubmitAsync("New calendar name", "bank-holidays");
        await page.FindByRole(AriaRole.Button, "Next year").PressAsync("Enter");
        await page.WaitForTextAsync($"{year}: 0 days excluded");
        await ImportAsync(page, "day;name", "Import failed:");
        var ascension = $"BEGIN:VEVENT\r\nUID:1\r\nDTSTART;VALUE=DATE:{year}0506\r\nEND:VEVENT";
        await ImportAsync(
            page,
            $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{ascension}\r\nEND:VCALENDAR\r\n",
            "Imported 1 day"
        );
        await page.FindByRole(AriaRole.Button, "Next year").FocusAsync();
        foreach (var key in new[] { "Tab", "ArrowDown", "ArrowLeft", "Space" })
            await page.Page.Keyboard.PressAsync(key);
        await page.FillAndSubmitAsync("Month and day", "01-01, 12-25");
        await page.WaitForTextAsync("4 days excluded");
        await page.ReloadAsync();
        await page.WaitForTextAsync("4 days excluded");

        await page.Page.GetByTitle("Every Sunday").PressAsync("Space");
        await page.FillAndSubmitAsync("Time zone", "Europe/Berlin");
        await page.FindByRole(AriaRole.Button, "Add a time window").PressAsync("Enter");
        await page.FillAndSubmitAsync("Duration", "2");
        await page.WaitForTextAsync("2 has no unit; use 2s, 2m or 2h");
        await page.FillAndSubmitAsync("Duration", "2h");
        await page.FillAndSubmitAsync("Description", "When the bank takes no transfers");
        using var theirs = await ui
            .Cluster.Nodes[0]
            .Http.PutAsJsonAsync("/api/calendars/bank-holidays", new { dates = new[] { "05-01" } });
        await page.FindByRole(AriaRole.Button, "Save").PressAsync("Enter");
        await page.WaitForTextAsync("Someone else changed this calendar");
        await page.FindByRole(AriaRole.Button, "Save").PressAsync("Enter");
        await page.FindByRole(AriaRole.Button, "Save calendar").PressAsync("Enter");
        await Expect(page.Page.GetByText("Unsaved changes")).ToBeHiddenAsync();
        await page.NavigateInAppAsync("calendars", "Sundays, 2 yearly days, 2 single days, 1 window");
        await page.TakeScreenshotAsync("calendars");
    }

    private static async Task ImportAsync(UiPage page, string text, string expectedText)
    {
        var file = new FilePayload
        {
            Name = "holidays.ics",
            MimeType = "text/calendar",
            Buffer = Encoding.UTF8.GetBytes(text),
        };
        await page.Page.GetByLabel("iCalendar file").SetInputFilesAsync(file);
        await page.WaitForTextAsync(expectedText);
    }
}
