using Dcron.Ui.Layout;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

/// <summary>Checks that every page renders without errors and is accessible, in both themes and at desktop and phone
/// sizes.</summary>
[Collection(UiCollection.Name)]
public sealed class EveryPageSpec(UiCluster ui)
{
    /// <summary>Each page's address and screenshot name.</summary>
    public static TheoryData<string, string> Pages =>
        new()
        {
            { "", "overview" },
            { "timeline", "timeline" },
            { "jobs", "jobs" },
            { "new", "editor" },
            { "runs", "runs" },
            { "jobs/orders-extract", "job" },
            { "jobs/import-orders?tab=why", "why" },
            { "nodes", "nodes" },
            { "nodes/n1", "node" },
        };

    [Theory, MemberData(nameof(Pages))]
    public async Task The_page_renders_without_errors_and_passes_the_accessibility_checks(string address, string name)
    {
        await using var page = await ui.OpenAsync(address, dark: true);
        await page.WaitForTextAsync(address is "" or "jobs" or "jobs/orders-extract" ? "code 2" : "Dcron");
        await page.AssertFocusIsVisibleAsync();
        await page.Page.EvaluateAsync("() => { document.activeElement.blur(); scrollTo(0, 0); }");
        await page.AssertAllLayoutsAsync(name, isMainPage: true);
        await page.AssertKeyboardReachableAsync();
    }

    [Fact]
    public async Task Pages_without_their_own_test_case_are_usable_at_200_percent_zoom()
    {
        await using var page = await ui.OpenAsync("nodes");
        await page.Page.SetViewportSizeAsync(720, 450);
        var seen = Pages.Select(row => "/" + row.Data.Item1.Split('?')[0]);
        foreach (
            var route in PageRights
                .Rows.Keys.Where(route => !route.Contains('{'))
                .Except([.. seen, "/cluster", "/pauses"])
        )
        {
            await page.Page.EvaluateAsync(
                "route => { document.querySelector('h1').dataset.left = ''; Blazor.navigateTo(route); }",
                route
            );
            await Assertions.Expect(page.Page.Locator("h1:not([data-left])")).ToBeVisibleAsync();
            await page.TakeScreenshotAsync("zoomed" + route.Replace('/', '-'));
            await page.AssertAccessibleAsync();
            await page.AssertFocusIsVisibleAsync();
            await page.AssertKeyboardReachableAsync();
            Assert.True(
                await page.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"),
                $"{route} is wider than the window."
            );
        }
    }

    [Fact]
    public async Task The_accessibility_check_detects_low_contrast()
    {
        await using var page = await ui.OpenAsync("not-found");
        await page.Page.EvaluateAsync("document.querySelector('h1').style.color = '#ddd'");
        Assert.Contains("color-contrast", (await Record.ExceptionAsync(page.AssertAccessibleAsync))?.Message);
    }

    [Fact]
    public void Navigation_links_lead_to_existing_pages_and_require_their_rights() =>
        Assert.All(SidebarSection.All.SelectMany(place => place.Pages), link =>
            Assert.True(link.RequiredRight >= PageRights.Rows["/" + link.Url.Split('?')[0]])
        );

    [Fact]
    public async Task Old_page_URLs_redirect_to_their_replacements_and_the_search_box_opens_pages()
    {
        await using var page = await ui.OpenAsync("cluster");
        await page.WaitForAddressAsync("nodes");
        await page.WaitForTextAsync("Term history");
        await Assertions
            .Expect(page.Page.Locator(".rail a > span"))
            .ToHaveTextAsync(["Overview", "Jobs", "Runs", "Alerts", "System"]);
        await page.NavigateInAppAsync("pauses", "The disk is being replaced");
        await page.WaitForAddressAsync("jobs?state=paused");
        await page.LoadAsync("runs?job=sales-facts");
        await page.WaitForAddressAsync("jobs/sales-facts?tab=grid");
        await Assertions.Expect(page.Page.Locator(".run-grid")).ToBeVisibleAsync();

        await page.Page.Keyboard.TypeAsync("/channels");

        // Each letter reorders the results, so wait for those of the whole word.
        await Assertions.Expect(page.FindByRole(AriaRole.Option, "output for “channels”")).ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Option, "Channels").ClickAsync();
        await page.WaitForAddressAsync("alerts/channels");
        await page.NavigateInAppAsync("new?label=team%3Dops", "Create job");
        await Assertions
            .Expect(page.Page.GetByLabel("Labels", new PageGetByLabelOptions { Exact = true }))
            .ToHaveValueAsync("team=ops");
    }
}
