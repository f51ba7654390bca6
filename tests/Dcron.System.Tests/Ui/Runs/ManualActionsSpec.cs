using System.Net;
using System.Net.Http.Json;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.Ui.Runs;

/// <summary>Manual runs, backfills and pauses, operated by keyboard only.</summary>
[Collection(UiCollection.Name)]
public sealed class ManualActionsSpec(UiCluster ui)
{
    private TestNode Node => ui.Cluster.Nodes[0];

    [Fact]
    public async Task Inputs_defined_in_the_editor_reach_the_process_as_literal_text()
    {
        const string command =
            """echo "$DCRON_INPUT_DAY $DCRON_INPUT_REGION $DCRON_INPUT_NOTE"; echo sent $(seq 4100 4160); echo 'two have no address' >&2""";
        object[] inputs =
        [
            new
            {
                name = "region",
                choices = new[] { "eu", "us" },
                @default = "eu",
            },
            new { name = "note", @default = "" },
        ];
        await Node.PutJobAsync(
            "resend",
            new
            {
                schedule = "@manually",
                work = new { kind = "shell", command },
                inputs,
            }
        );
        await using var page = await ui.OpenAsync("jobs/resend/edit");
        await page.OpenSectionsAsync();
        await page.Page.GetByLabel("Mark stderr lines").PressAsync("Space");
        await page.FindByRole(AriaRole.Button, "Add an input").PressAsync("Enter");
        await page.FindByRole(AriaRole.Group, "Input 3").GetByLabel("Kind").SelectOptionAsync("date");
        await page.FillAndSubmitAsync("Input name", "day");
        await page.FillAndSubmitAsync("Hint", "Invoices written on this day");
        await page.TakeScreenshotAsync("editor-inputs");
        await page.FindByRole(AriaRole.Button, "Save").PressAsync("Enter");
        await page.WaitForAddressAsync("jobs/resend");
        await page.NavigateInAppAsync("jobs/resend?tab=definition", "kind: date");

        using var refused = await Node.Http.PostAsJsonAsync(
            "/api/jobs/resend/run",
            new { inputs = new { region = "mars" } }
        );
        Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
        Assert.Contains("must be one of eu, us", await refused.Content.ReadAsStringAsync());

        await page.FindByRole(AriaRole.Button, "Run now").PressAsync("Enter");
        await page.Page.GetByLabel("Invoices written").FillAsync("2027-01-31");
        await page.Page.GetByLabel("Region").SelectOptionAsync("us");
        await page.AssertAllLayoutsAsync("run-inputs");
        await page.FillAndSubmitAsync("Note", "$(date); <b>");
        var output = page.Page.GetByRole(AriaRole.Log);
        await Expect(output).ToContainTextAsync("2027-01-31 us $(date); <b>");
        await Expect(output.Locator(".stderr")).ToContainTextAsync("two have no address");
        Assert.True(
            await output.EvaluateAsync<bool>("o => o.scrollWidth <= o.clientWidth && o.clientHeight < 160"),
            "Not wrapped, or higher than its lines."
        );
        await Expect(page.Page.Locator("[data-label=CPU]")).ToContainTextAsync("s");
        await page.AssertAllLayoutsAsync("execution-ended");

        await page.FindByRole(AriaRole.Button, "Run now").PressAsync("Enter");
        await Expect(page.Page.GetByLabel("Region")).ToHaveValueAsync("us");
    }

    [Fact]
    public async Task A_scheduled_run_gets_default_inputs_and_long_output_shows_its_tail()
    {
        var work = new { kind = "shell", command = "seq -f 'row %g.' \"$DCRON_INPUT_ROWS\"" };
        await Node.PutJobAsync(
            "rows",
            new
            {
                schedule = "@every 1s",
                ephemeral = true,
                work,
                inputs = new[] { new { name = "rows", @default = 600 } },
            }
        );
        var id = "";
        await Until.TrueAsync("it has run", async () =>
        {
            var ran = (await Node.GetAsync("/api/executions?job=rows&outcome=succeeded")).GetProperty("items");
            id = ran.EnumerateArray().Select(run => run.GetProperty("id").GetString()).FirstOrDefault();
            return id is not null;
        });
        await using var page = await ui.OpenAsync("executions/" + id);

        await Expect(page.Page.GetByText("row 600.")).ToBeInViewportAsync();
        await page.FindByRole(AriaRole.Button, "Show earlier lines (100)").PressAsync("Enter");
        await page.WaitForTextAsync("row 1.");
    }

    [Fact]
    public async Task A_queued_backfill_is_partly_cancelled_and_appears_on_the_timeline()
    {
        var labels = new { pool = "warehouse" };
        var day = $"{TimeProvider.System.GetUtcNow().AddDays(-3):yyyy-MM-dd}";
        await Node.PutJobAsync(
            "vacuum",
            new
            {
                schedule = "@manually",
                labels,
                work = new { kind = "shell", command = "sleep 600" },
            }
        );
        var work = new { kind = "shell", command = "case $DCRON_DUE_TIME in *T10*) exit 1; esac" };
        await Node.PutJobAsync(
            "stock",
            new
            {
                schedule = $"0 9-13 {day[^2..]} * *",
                labels,
                work,
            }
        );
        using var holding = await Node.Http.PostAsync("/api/jobs/vacuum/run", null);
        await using var page = await ui.OpenAsync("jobs/stock?tab=backfill");

        await page.FillAndSubmitAsync("From", day + "T00:00");
        await page.WaitForTextAsync("5 missing, 0 already executed.");
        await page.AssertAllLayoutsAsync("backfill");
        await page.FillAndSubmitAsync("Max parallel", "3");
        await page.FindByRole(AriaRole.Button, "Cancel remaining runs").PressAsync("Enter");
        await page.WaitForTextAsync("2 cancelled");
        await page.TakeScreenshotAsync("backfill-under-way");
        await page.NavigateInAppAsync("queue", "1 of 1 slots used, 3 waiting");
        await page.AssertAllLayoutsAsync("queue");
        using var killed = await Node.Http.PostAsync(holding.Headers.Location + "/kill", null);
        killed.EnsureSuccessStatusCode();
        await page.WaitForTextAsync("0 of 1 slots used");
        await page.NavigateInAppAsync("jobs/stock", "2 of 3 succeeded");
        await Expect(page.Page.Locator(".lengths rect")).ToHaveCountAsync(3);
        await page.WaitForTextAsync("Due in Europe/Berlin");
        await page.TakeScreenshotAsync("job-three-runs");

        await page.NavigateInAppAsync($"timeline?day={day}&label=pool%3Dnone", "0 total");
        await page.ChooseLabelAsync("pool=warehouse");
        await page.WaitForTextAsync("3 total");
        await page.Page.Locator(".tallies").GetByText("1 failed").PressAsync("Enter");
        await page.FindByRole(AriaRole.Region, "Run history").GetByRole(AriaRole.Link).PressAsync("Enter");
        await page.WaitForTextAsync("(10:00 in UTC)");
    }

    [Fact]
    public async Task Pauses_and_resumes_a_label_and_all_jobs()
    {
        await Node.PutJobAsync(
            "to-archive",
            new
            {
                schedule = "0 3 * * *",
                work = new { kind = "noop" },
                labels = new { pool = "archive" },
            }
        );
        await using var page = await ui.OpenAsync("jobs?state=paused", width: 390);
        await page.FindByRole(AriaRole.Button, "Pause by label").PressAsync("Enter");
        await page.FillAndSubmitAsync("For example team", "archive");
        await page.WaitForTextAsync("'archive' is not a valid label");
        await page.Page.GetByLabel("For example team").FillAsync("pool=archive");
        await page.Page.GetByLabel("Duration").SelectOptionAsync("Until a date");
        await page.Page.GetByLabel("End time").FillAsync("2099-01-01T12:00");
        await Expect(page.FindByRole(AriaRole.Region, "In the next 24 hours")).ToContainTextAsync("to-archive");
        await page.AssertAllLayoutsAsync("pause");
        await page.FillAndSubmitAsync("Reason", "It is being moved");
        await page.WaitForTextAsync("until 2099-01-01 12:00:00 UTC+01:00");
        await page.WaitForDialogToCloseAsync();
        await page.TakeScreenshotAsync("pauses");
        await page.FindByRole(AriaRole.Button, "Undo").PressAsync("Enter");
        await Expect(page.Page.GetByText("It is being moved")).ToHaveCountAsync(0);

        await page.FindByRole(AriaRole.Button, "Pause all jobs").PressAsync("Enter");
        await page.FillAndSubmitAsync("Reason", "Power is cut");
        await page.WaitForTextAsync("All jobs are paused: Power is cut");
        await page.WaitForDialogToCloseAsync();
        await page.FindByRole(AriaRole.Button, "Resume").PressAsync("Enter");
        await page.WaitForTextAsync("Removed the pause on all jobs");
        Assert.Empty((await Node.GetAsync("/api/pauses")).GetProperty("items").EnumerateArray());
    }

    [Fact]
    public async Task Shows_each_node_of_an_execution_and_reruns_only_the_failed_ones()
    {
        const string command =
            """[ $DCRON_NODE = n1 ] || [ $DCRON_TRIGGER != manual ] || { echo disk full; exit 1; }; echo done on $DCRON_NODE""";
        await Node.PutJobAsync(
            "rotate-all",
            new
            {
                schedule = "@manually",
                target = new { nodes = "all" },
                work = new { kind = "shell", command },
            }
        );
        using var started = await Node.Http.PostAsJsonAsync("/api/jobs/rotate-all/run", new { });
        await using var page = await ui.OpenAsync(started.Headers.Location!.OriginalString["/api/".Length..]);
        var nodes = page.Page.Locator(".node-results");

        await Expect(nodes).ToContainTextAsync("2 failed disk full");
        await page.WaitForTextAsync("Only nodes that failed");
        await page.AssertAllLayoutsAsync("execution-nodes");
        await page.Page.GetByLabel("Filter nodes").FillAsync("n1");
        await Expect(nodes.GetByRole(AriaRole.Link)).ToHaveCountAsync(1);
        await nodes.GetByRole(AriaRole.Link).PressAsync("Enter");
        await Expect(page.Page.GetByRole(AriaRole.Log)).ToContainTextAsync("done on n1");

        await page.FindByRole(AriaRole.Button, "Rerun").PressAsync("Enter");
        await page.FindByRole(AriaRole.Button, "Yes, run it").PressAsync("Enter");
        await page.WaitForTextAsync("already repaired");
        await page.FindByRole(AriaRole.Link, "Open the rerun").PressAsync("Enter");
        await Expect(nodes.GetByRole(AriaRole.Link)).ToHaveTextAsync(["n2", "n3"]);
        await page.NavigateInAppAsync("nodes/n2?outcome=failed", "All runs");
        await Expect(page.Page.Locator(".run-table tr:has-text('rotate-all')")).ToHaveCountAsync(1);
        (await Node.Http.DeleteAsync("/api/jobs/rotate-all")).EnsureSuccessStatusCode();
    }
}
