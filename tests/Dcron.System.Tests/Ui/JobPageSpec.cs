using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Microsoft.Playwright;

namespace Dcron.SystemTests.Ui;

[Collection(UiCollection.Name)]
public sealed class JobPageSpec(UiCluster ui)
{
    [Fact]
    public async Task Runs_a_job_with_overrides_streams_its_output_and_kills_it()
    {
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync(
                "by-hand",
                new
                {
                    schedule = "@manually",
                    work = new
                    {
                        kind = "shell",
                        command = "echo \"for $WHOM: <b>&</b>\"; printf '\\033[31mred\\033[0m\\n'; for i in $(seq 600); do echo line $i; sleep 0.1; done",
                    },
                }
            );
        await using var page = await ui.OpenAsync("jobs/by-hand", node: ui.Cluster.Nodes[1]);

        await page.FindByRole(AriaRole.Button, "Run now").ClickAsync();
        await page.Page.GetByLabel("Variables for this run").FillAsync("WHOM=Ada");
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Run", Exact = true })
            .ClickAsync();
        await page.WaitForAddressAsync("executions/by-hand.*");

        var output = page.Page.GetByRole(AriaRole.Log);
        await Assertions.Expect(output).ToContainTextAsync("line 20");
        Assert.True(
            await output.EvaluateAsync<bool>("screen => screen.getBoundingClientRect().bottom <= innerHeight"),
            "The last line is below the window."
        );
        await page.Page.GetByLabel("Filter lines").FillAsync("for ada");
        await Assertions.Expect(output).ToContainTextAsync("for Ada: <b>&</b>");
        await page.Page.GetByLabel("Filter lines").FillAsync("red");
        await Assertions.Expect(output.Locator(".ansi-red")).ToHaveTextAsync("red");
        await page.Page.GetByLabel("Filter lines").FillAsync("");
        await page.TakeScreenshotAsync("execution-1440-light");
        await page.AssertAccessibleAsync();

        await page.FindByRole(AriaRole.Button, "Kill").ClickAsync();
        await page.Page.GetByLabel("Reason").FillAsync("seen enough");
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Kill" })
            .ClickAsync();
        await Assertions.Expect(page.Page.GetByText("Cancelled").First).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.GetByText("seen enough").First).ToBeVisibleAsync();

        await page.FindByRole(AriaRole.Button, "Delete output").ClickAsync();
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Delete output" })
            .ClickAsync();
        await Assertions.Expect(output).ToHaveTextAsync("1[output deleted]");
    }

    [Fact]
    public async Task Shows_a_hung_run_first_and_collapses_the_skipped_runs()
    {
        var work = new { kind = "shell", command = "echo waiting for a lock; sleep 600" };
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync(
                "hung",
                new
                {
                    schedule = "@every 1s",
                    overlap = "skip",
                    work,
                }
            );
        await using var page = await ui.OpenAsync("jobs/hung");

        await Assertions
            .Expect(page.FindByRole(AriaRole.Region, "Latest run"))
            .ToContainTextAsync("waiting for a lock");
        await Assertions
            .Expect(page.Page.Locator(".run-table tbody tr"))
            .ToContainTextAsync(["Running", "times since"]);
        await Assertions.Expect(page.Page.Locator(".run-table tbody tr")).ToHaveCountAsync(2);
        await page.TakeScreenshotAsync("job-hung");
        (await ui.Cluster.Nodes[0].Http.PostAsJsonAsync("/api/jobs/hung/pause", new { }))
            .EnsureSuccessStatusCode()
            .Dispose();
        await page.FindByRole(AriaRole.Button, "Kill hung").ClickAsync();
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Kill" })
            .ClickAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Region, "Latest run")).ToContainTextAsync("Cancelled");

        await page.NavigateInAppAsync("jobs/sync-crm", "This job is flapping");
        await page.NavigateInAppAsync("jobs/orders-extract", "Workflow");
        await Assertions.Expect(page.Page.Locator(".chain-step")).ToHaveCountAsync(5);
    }

    [Fact]
    public async Task Shows_who_triggered_a_run()
    {
        await ui.Cluster.Nodes[0].PutJobAsync("by-whom", new { schedule = "@manually", work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("jobs/by-whom");

        await page.FindByRole(AriaRole.Button, "Identify yourself").ClickAsync();
        await page.Page.GetByLabel("Your name").FillAsync("Grace Höpper");
        await page.FindByRole(AriaRole.Button, "Save").ClickAsync();
        // Saving reloads the page, which closes the dialog.
        await page.WaitForDialogToCloseAsync();
        await page.WaitUntilInteractiveAsync();
        await page.FindByRole(AriaRole.Button, "Run now").ClickAsync();
        await page
            .Page.GetByRole(AriaRole.Dialog)
            .GetByRole(AriaRole.Button, new LocatorGetByRoleOptions { Name = "Run", Exact = true })
            .ClickAsync();

        await Assertions.Expect(page.Page.GetByText("Trigger: manual, by Grace Höpper")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Explains_why_a_due_time_did_not_run()
    {
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync(
                "nowhere",
                new
                {
                    schedule = "@every 1s",
                    work = new { kind = "noop" },
                    target = new { tags = new { dc = "mars" } },
                }
            );
        await using var page = await ui.OpenAsync("jobs/nowhere");

        await page.Page.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Why", Exact = true }).ClickAsync();

        await Assertions.Expect(page.Page.GetByText("no node has the tag dc=mars").First).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Explanations_use_the_browser_time_zone_and_omit_CLI_commands()
    {
        await ui.Cluster.Nodes[0].PutJobAsync("at-rest", new { schedule = "0 3 * * *", work = new { kind = "noop" } });
        using var pause = await ui
            .Cluster.Nodes[0]
            .Http.PostAsJsonAsync("/api/jobs/at-rest/pause", new { reason = "migration", by = "Ada" });
        pause.EnsureSuccessStatusCode();
        await using var page = await ui.OpenAsync("jobs/at-rest?tab=why");

        const string expected = @"^The job was paused at [0-9-]{10} [0-9:]{8} UTC\+0[12]:00 by Ada \(migration\)\.$";
        await Assertions
            .Expect(page.Page.GetByText(new Regex(expected, RegexOptions.None, TimeSpan.FromSeconds(1))))
            .ToBeVisibleAsync();
    }

    [Fact]
    public async Task Shows_the_diff_to_an_earlier_revision_and_restores_it()
    {
        foreach (var command in (string[])["echo first", "echo second"])
            await ui
                .Cluster.Nodes[0]
                .PutJobAsync("changed", new { schedule = "0 3 * * *", work = new { kind = "shell", command } });
        await using var page = await ui.OpenAsync("jobs/changed?tab=definition");

        await page.Page.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Revision 1" }).ClickAsync();
        await Assertions.Expect(page.Page.Locator(".diff .gone")).ToContainTextAsync("echo first");
        await Assertions.Expect(page.Page.Locator(".diff .new")).ToContainTextAsync("echo second");
        await page.TakeScreenshotAsync("job-changes-1440-light");
        await page.AssertAccessibleAsync();

        await page.Page.GetByText("Edit from revision 1").ClickAsync();
        await Assertions
            .Expect(page.Page.GetByText("1 change", new PageGetByTextOptions { Exact = true }))
            .ToBeVisibleAsync();
        await page.FindByRole(AriaRole.Button, "Save").ClickAsync();
        await page.WaitForAddressAsync("jobs/changed");
        await page.Page.GotoAsync(page.Page.Url + "?tab=definition");
        await Assertions.Expect(page.Page.Locator(".source")).ToContainTextAsync("echo first");
    }

    [Fact]
    public async Task Explains_what_was_due_at_a_given_time()
    {
        await ui.Cluster.Nodes[0].PutJobAsync("asked", new { schedule = "0 3 * * *", work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("jobs/asked?tab=why");

        await page.Page.GetByLabel("At", new PageGetByLabelOptions { Exact = true }).FillAsync("2020-02-03T04:05");
        await page.FindByRole(AriaRole.Button, "Explain").ClickAsync();

        await Assertions
            .Expect(page.Page.GetByText("Nothing was due at 2020-02-03 04:05:00 UTC+01:00"))
            .ToBeVisibleAsync();
    }

    [Fact]
    public async Task Deleting_returns_to_the_job_list_and_the_job_can_be_restored()
    {
        await ui
            .Cluster.Nodes[0]
            .PutJobAsync("not-wanted", new { schedule = "@manually", work = new { kind = "noop" } });
        await using var page = await ui.OpenAsync("jobs/not-wanted");

        await page.FindByRole(AriaRole.Button, "More").ClickAsync();
        await page.Page.Locator(".mud-popover-open").GetByText("Delete", new() { Exact = true }).ClickAsync();
        await page.FindByRole(AriaRole.Button, "Delete 1 job").ClickAsync();
        await page.FindByRole(AriaRole.Button, "Done").ClickAsync();
        await page.WaitForAddressAsync("jobs");

        await page.NavigateInAppAsync("deleted?label=team%3Dnone", "No deleted job has this label");
        await page.ChooseLabelAsync("");
        await Assertions.Expect(page.FindByRole(AriaRole.Link, "not-wanted")).ToBeVisibleAsync();
        await page.AssertAccessibleAsync();
        await page.LoadAsync("jobs/not-wanted");
        await page.FindByRole(AriaRole.Button, "Restore job").ClickAsync();
        await Assertions.Expect(page.FindByRole(AriaRole.Button, "Run now")).ToBeVisibleAsync();
    }

    [Theory]
    [InlineData("jobs/never-was")]
    [InlineData("jobs/My%20Job")]
    public async Task Shows_not_found_for_an_unknown_job(string address)
    {
        await using var page = await ui.OpenAsync(address);

        await Assertions.Expect(page.Page.GetByText("Job not found")).ToBeVisibleAsync();
        await Assertions.Expect(page.Page.GetByText("Loading history")).ToHaveCountAsync(0);
    }
}
