using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class JobsPageSpec(UiCluster ui)
{
    [Fact]
    public async Task Pauses_the_selected_jobs_and_reports_the_result()
    {
        await PutAsync("many-one", "many-two", "many-three", "many-not-this");
        await using var page = await ui.OpenAsync("jobs?q=many-");
        var rows = page.Page.Locator("tr.job");
        await Assertions.Expect(rows).ToHaveCountAsync(4);

        foreach (var name in new[] { "many-one", "many-two", "many-three" })
            await page.Page.GetByLabel("Select " + name, new PageGetByLabelOptions { Exact = true }).CheckAsync();
        await Assertions.Expect(page.Page.GetByText("3 selected")).ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Button, "Pause").ClickAsync();
        await page.Page.GetByLabel("Reason").FillAsync("The tape is full");
        await page.TakeScreenshotAsync("jobs-pause");
        await page.FindByRole(AriaRole.Button, "Pause 3 jobs").ClickAsync();
        await Assertions.Expect(page.Page.GetByText("3 jobs done")).ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Button, "Done").ClickAsync();

        await Assertions
            .Expect(rows.Filter(new LocatorFilterOptions { HasText = "The tape is full" }))
            .ToHaveCountAsync(3);
        await Assertions.Expect(page.Page.GetByText("3 selected")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task Keeps_filters_and_sort_order_after_a_reload()
    {
        await PutAsync("kept-one", "kept-two", "kept-three");
        await using var page = await ui.OpenAsync("jobs");

        await page.Page.GetByLabel("Search by name, description, label or command").FillAsync("kept-t");
        await page.WaitForAddressAsync("jobs?q=kept-t");
        await Assertions.Expect(page.Page.Locator("tr.job")).ToHaveCountAsync(2);
        await page.ChooseLabelAsync("team=night");
        await page.Page.Locator("th .sort").First.ClickAsync();
        var rows = page.Page.Locator("tr.job .name a:first-child");
        await Assertions.Expect(rows).ToHaveTextAsync(["kept-two", "kept-three"]);

        await page.Page.ReloadAsync();
        await page.WaitUntilInteractiveAsync();

        await Assertions.Expect(rows).ToHaveTextAsync(["kept-two", "kept-three"]);
        await page.ChooseLabelAsync("");
        await Assertions
            .Expect(page.Page)
            .ToHaveURLAsync(
                new System.Text.RegularExpressions.Regex(
                    @"jobs\?q=kept-t&order=desc$",
                    System.Text.RegularExpressions.RegexOptions.None,
                    TimeSpan.FromSeconds(1)
                )
            );
    }

    [Fact]
    public async Task Restores_the_scroll_position_on_back_navigation()
    {
        await using var page = await ui.OpenAsync("jobs");
        await page.Page.SetViewportSizeAsync(1440, 300);
        var link = page.Page.GetByRole(
            AriaRole.Link,
            new PageGetByRoleOptions { Name = "bank-statements", Exact = true }
        );
        await link.HoverAsync();
        var place = await page.Page.EvaluateAsync<int>("scrollY");
        Assert.True(place > 0, "The job is to be seen without going down.");

        await link.ClickAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Heading, "bank-statements")).ToBeFocusedAsync();
        await page.Page.GoBackAsync();

        await page.Page.WaitForFunctionAsync(
            "place => document.querySelector('tr.job') && Math.abs(scrollY - place) < 2",
            place
        );
    }

    /// <summary>Only the rows after the first forty are virtualized.</summary>
    [Fact]
    public async Task A_long_list_scrolls_to_its_end_and_keeps_its_position_when_a_job_is_added()
    {
        string[] names = [.. Enumerable.Range(0, 150).Select(number => $"long-{number:000}")];
        try
        {
            await PutAsync(names[2..]);
            await using var page = await ui.OpenAsync("jobs?q=long-");
            await page.Page.SetViewportSizeAsync(1440, 800);
            ILocator FindRow(int number) => page.FindByRole(AriaRole.Link, names[number]);

            // These keys must move only the caret.
            await page.Page.GetByLabel("Search by name").PressAsync("Home");
            await page.Page.Keyboard.PressAsync("End");

            await page.Page.Mouse.WheelAsync(0, 1000);
            await Assertions.Expect(FindRow(43)).ToBeInViewportAsync();
            await PutAsync(names[1]);
            await Assertions.Expect(FindRow(1)).ToBeAttachedAsync();
            await Assertions.Expect(FindRow(41)).ToBeInViewportAsync();
            await Assertions.Expect(FindRow(30)).ToBeInViewportAsync();

            await page.Page.Mouse.WheelAsync(0, 10_000);
            await Assertions.Expect(FindRow(149)).ToBeInViewportAsync();
            await Assertions.Expect(FindRow(60)).Not.ToBeAttachedAsync();
            await PutAsync(names[0]);
            await Assertions.Expect(FindRow(0)).ToBeAttachedAsync();
            await Assertions.Expect(FindRow(140)).ToBeInViewportAsync();

            // In a taller window, Back cannot reach the old position. The page keeps trying until a key is pressed.
            await FindRow(140).ClickAsync();
            await Assertions.Expect(page.FindByRole(AriaRole.Heading, names[140])).ToBeFocusedAsync();
            await page.Page.SetViewportSizeAsync(1440, 1200);
            await page.Page.GoBackAsync();
            await Assertions.Expect(page.FindByRole(AriaRole.Heading, "Jobs")).ToBeFocusedAsync();
            await page.Page.Keyboard.PressAsync("Home");
            await Assertions.Expect(FindRow(0)).ToBeInViewportAsync();
        }
        finally
        {
            foreach (var name in names)
                (await ui.Cluster.Nodes[0].Http.DeleteAsync($"/api/jobs/{name}")).Dispose();
        }
    }

    [Theory]
    [InlineData(1440)]
    [InlineData(1200)]
    public async Task Shows_the_whole_reason_why_a_job_cannot_run(int width)
    {
        await using var page = await ui.OpenAsync("jobs?q=recommendations", width);
        var reason = page.Page.Locator("tr.job .reason");

        await Assertions.Expect(reason).ToContainTextAsync("none of");
        Assert.True(
            await reason.EvaluateAsync<bool>(
                "e => e.scrollWidth <= e.clientWidth && e.scrollHeight <= e.clientHeight + 1"
            ),
            "The reason is cut off."
        );
        Assert.Equal(32, (await page.Page.Locator("tr.job").BoundingBoxAsync())!.Height, tolerance: 0.5);
    }

    [Fact]
    public async Task Lists_failing_jobs_first_filters_by_state_and_fits_twenty_rows()
    {
        await using var page = await ui.OpenAsync("jobs?label=team%3Dshop");
        var names = page.Page.Locator("tr.job .name a");
        await Assertions.Expect(names.First).ToHaveTextAsync("import-orders");
        await page.FindByRole(AriaRole.Link, "Failing 1").ClickAsync();
        await Assertions.Expect(names).ToHaveTextAsync(["import-orders"]);

        await page.NavigateInAppAsync("jobs", "ad-spend");
        await Assertions
            .Expect(names.Nth(19))
            .ToBeInViewportAsync(new LocatorAssertionsToBeInViewportOptions { Ratio = 1 });
    }

    private async Task PutAsync(params string[] names)
    {
        foreach (var name in names)
            await ui
                .Cluster.Nodes[0]
                .PutJobAsync(
                    name,
                    new
                    {
                        schedule = "0 3 * * *",
                        work = new { kind = "noop" },
                        labels = new { team = "night" },
                    }
                );
    }
}
