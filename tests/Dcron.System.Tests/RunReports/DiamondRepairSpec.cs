using Dcron.SystemTests.Ui;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.RunReports;

/// <summary>Repairs a failed workflow in a browser, starting from the link in an alert.</summary>
[Collection(UiCollection.Name)]
public sealed class DiamondRepairSpec(UiCluster ui) : IAsyncDisposable
{
    private readonly List<string> created = [];
    private string team = "";

    private TestNode Node => ui.Cluster.Nodes[0];

    private string RunLogPath => Path.Combine(ui.Cluster.Directory, team + ".txt");

    private string FixMarkerPath => Path.Combine(ui.Cluster.Directory, team + ".fixed");

    [Fact]
    public async Task Two_clicks_on_the_execution_page_rerun_both_failed_workflow_branches()
    {
        var due = (await RunFailingWorkflowAsync("sales", times: 1))[0];
        await using var page = await ui.OpenAsync(
            $"executions/sales-rates.{due}",
            width: 390,
            node: ui.Cluster.Nodes[1]
        );
        var steps = page.Page.Locator(".chain-step");
        await Expect(page.Page.Locator(".cause h2")).ToHaveTextAsync("sales-rates failed: KeyError: 'CHF'");
        await Expect(steps)
            .ToContainTextAsync(["extract succeeded", "orders failed", "rates failed", "load did not run"]);
        await Expect(steps.Last).ToContainTextAsync("depends on sales-orders and sales-rates");
        await Expect(page.Page.Locator(".flow li > svg path")).ToHaveCountAsync(4);
        var boxes = await Task.WhenAll((await steps.AllAsync()).Select(step => step.BoundingBoxAsync()));
        Assert.True(
            boxes[0]!.Y < boxes[1]!.Y && boxes[1]!.Y == boxes[2]!.Y && boxes[2]!.Y < boxes[3]!.Y,
            "The branches are not side by side."
        );
        await Expect(page.FindByRole(AriaRole.Button, "Rerun")).ToBeInViewportAsync();
        await page.AssertAllLayoutsAsync("execution-diamond");

        await File.WriteAllTextAsync(FixMarkerPath, "");
        await page.FindByRole(AriaRole.Button, "Rerun").ClickAsync();
        await page.FindByRole(AriaRole.Button, "Yes, run all 2").ClickAsync();
        await Expect(page.Page.Locator(".chain-step.ok")).ToHaveCountAsync(4);
        await page.WaitForTextAsync("This run was already repaired.");
        await page.AssertAllLayoutsAsync("execution-repaired");
        Assert.Equal(
            ["load", "orders", "rates"],
            (await File.ReadAllLinesAsync(RunLogPath)).Select(line => line.Split(' ')[1]).Order()
        );

        await page.FindByRole(AriaRole.Link, "Open the rerun").ClickAsync();
        await page.WaitForAddressAsync($"executions/sales-rates.{due}.r*");
        await page.NavigateInAppAsync(
            $"executions/sales-load.{due}",
            "Repaired by a rerun of sales-orders, sales-rates"
        );

        await page.NavigateInAppAsync($"executions/sales-rates.{due}", "This run was already repaired.");
        await page.FindByRole(AriaRole.Button, "Run now").ClickAsync();
        await Expect(page.Page.GetByLabel("Use the original due time")).ToBeCheckedAsync();
        await page
            .Page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = "Run", Exact = true })
            .ClickAsync();
        await page.WaitForAddressAsync($"executions/sales-rates.{due}.m*");
    }

    [Fact]
    public async Task The_command_that_the_report_suggests_repairs_both_branches()
    {
        await RunFailingWorkflowAsync("hint", times: 1);
        var report = await CliRun.RunAsync(["night", "1h", "--label", "team=hint"], "", $"{Node.Http.BaseAddress}");
        var suggested = report
            .Out.Split('\n')
            .Single(line => line.StartsWith("To rerun: dcron rerun ", StringComparison.Ordinal));
        await File.WriteAllTextAsync(FixMarkerPath, "");

        var parts = suggested.Split('"', StringSplitOptions.TrimEntries);
        var rerun = await CliRun.RunAsync(
            [.. parts[0].Split(' ')[3..], parts[1], "--yes"],
            "",
            $"{Node.Http.BaseAddress}"
        );

        Assert.Equal(0, rerun.ExitCode);
        await UntilReportedAsync("4 scheduled, 4 succeeded");
    }

    [Fact]
    public async Task Rerun_repairs_the_due_time_once_and_asks_first_after_a_manual_success()
    {
        var due = (await RunFailingWorkflowAsync("once", times: 1))[0];
        await PutOneTimeJobAsync("once-later", "true", team);
        await UntilReportedAsync("2 succeeded");
        Assert.Contains("dcron rerun once-rates", await Node.Http.GetStringAsync("/api/causes"));
        Assert.Equal(
            "once-load\nonce-orders\nonce-rates\n",
            (await RunAsync("job list --state failing -l team=once -o name")).Out
        );
        Assert.Contains("dcron rerun once-", (await RunAsync("why once-load")).Out);
        Assert.Equal(1, (await RunAsync("run once-orders --wait")).ExitCode);
        await File.WriteAllTextAsync(FixMarkerPath, "");
        Assert.Equal(0, (await RunAsync("run once-rates --wait")).ExitCode);

        Assert.Contains("waiting for an upstream job", (await RunAsync("rerun once-load")).Error);
        Assert.StartsWith($"once-orders.{due}.r", (await RunAsync("rerun once-orders")).Out);
        await RunAsync("rerun once-orders");
        Assert.Matches("(?s)A manual run has succeeded since.*--yes", (await RunAsync("rerun once-rates")).Error);
        Assert.Contains("A manual run has succeeded since", (await RunAsync("rerun once-rates --period 1h")).Error);
        Assert.StartsWith($"once-rates.{due}.r", (await RunAsync("rerun once-rates --yes")).Out);

        await UntilReportedAsync("5 scheduled, 5 succeeded");
        Assert.Contains("already succeeded", (await RunAsync("rerun once-orders")).Error);
        Assert.Equal(
            ["load", "orders", "rates", "rates"],
            (await File.ReadAllLinesAsync(RunLogPath)).Select(line => line.Split(' ')[1]).Order()
        );

        Task<CliRun> RunAsync(string line) =>
            CliRun.RunAsync(line.Split(' '), "", $"{Node.Http.BaseAddress}", terminal =>
                terminal with
                {
                    Clock = TimeProvider.System,
                }
            );
    }

    [Fact]
    public async Task Marks_failed_branches_as_succeeded_from_the_execution_page_and_the_report()
    {
        var due = (await RunFailingWorkflowAsync("fx", times: 1))[0];
        await using var page = await ui.OpenAsync($"executions/fx-rates.{due}", width: 390, node: ui.Cluster.Nodes[1]);
        var mark = page.FindByRole(AriaRole.Button, "Mark as succeeded");
        var confirm = page.FindByRole(AriaRole.Button, "Mark and continue");

        await Expect(mark).ToBeInViewportAsync();
        await mark.ClickAsync();
        await Expect(confirm).ToBeDisabledAsync();
        await page.Page.GetByLabel("Reason").FillAsync("entered <b>CHF</b> manually");
        await page.WaitForTextAsync("1 other run still needs a repair");
        await page.AssertAllLayoutsAsync("mark-dialog");
        await confirm.ClickAsync();

        await page.WaitForTextAsync("This run was marked as succeeded.");
        await Expect(page.Page.Locator(".chain-step"))
            .ToContainTextAsync(["extract succeeded", "orders failed", "rates marked as", "load did not run"]);
        await page.AssertAllLayoutsAsync("execution-marked");

        await page.NavigateInAppAsync("night?when=1h&label=team%3Dfx", "1 problem needs attention");
        await mark.ClickAsync();
        await page.Page.GetByLabel("Reason").FillAsync("no orders today");
        await confirm.ClickAsync();

        await page.WaitForTextAsync("Nothing needs attention");
        await Expect(page.Page.Locator(".cause h2"))
            .ToContainTextAsync(["no orders today", "entered <b>CHF</b> manually"]);
        await UntilReportedAsync("4 scheduled, 2 succeeded, 0 failed, 0 did not run, 2 marked as succeeded");
        await page.AssertAllLayoutsAsync("night-marked");
        Assert.Equal(["load"], (await File.ReadAllLinesAsync(RunLogPath)).Select(line => line.Split(' ')[1]));

        await page.NavigateInAppAsync($"executions/fx-rates.{due}", "This run was marked as succeeded.");
        await page.Page.Locator(".repaired a").ClickAsync();
        await Expect(page.Page.Locator(".badge.marked").First).ToHaveTextAsync("Marked");
        await page.AssertAllLayoutsAsync("execution-mark");
    }

    [Fact]
    public async Task Queued_reruns_continue_in_order_after_the_page_is_closed()
    {
        var dueTimes = await RunFailingWorkflowAsync("stock", times: 3);
        await using (var page = await ui.OpenAsync("runs?job=stock-load"))
        {
            await Expect(page.Page.Locator(".run-grid tbody th"))
                .ToHaveTextAsync(["stock-extract", "stock-orders", "stock-rates", "stock-load"]);
            await Expect(page.Page.Locator(".run-grid td a")).ToHaveCountAsync(12);
            await page.AssertAllLayoutsAsync("run-grid");
            await page.Page.Locator(".run-grid a[aria-label^=stock-load][aria-label$='did not run']").Last.ClickAsync();
            await page.WaitForAddressAsync($"executions/stock-load.{dueTimes[0]}");
            await Expect(page.FindByRole(AriaRole.Button, "Rerun")).ToBeVisibleAsync();

            await page.NavigateInAppAsync("runs?outcome=skipped&q=stock-load", "stock-load");
            await Expect(page.Page.Locator(".run-table .badge").First).ToContainTextAsync("Did not run");

            await page.NavigateInAppAsync("night?when=1h&label=team%3Dstock", "2 problems need attention");
            await File.WriteAllTextAsync(FixMarkerPath, "");
            await page.FindByRole(AriaRole.Button, "Rerun").ClickAsync();
            await Expect(page.Page.Locator(".cause-acts").First).ToContainTextAsync("oldest first and one at a time");
            await File.WriteAllTextAsync(FixMarkerPath + ".hold", "");
            await page.FindByRole(AriaRole.Button, "Yes, run all 6").ClickAsync();
            await page.WaitForTextAsync("Queued: 4 more");
            await Expect(page.Page.Locator(".cause-acts button")).ToHaveCountAsync(0);
            await page.TakeScreenshotAsync("night-queued");
        }

        File.Delete(FixMarkerPath + ".hold");
        await UntilReportedAsync("12 scheduled, 12 succeeded");
        var ran = (await File.ReadAllLinesAsync(RunLogPath)).Select(line => line.Split(' ')[0]).ToList();
        Assert.Equal((9, 3), (ran.Count, ran.Distinct().Count()));
        Assert.Equal(ran.Order(StringComparer.Ordinal), ran);
    }

    [Fact]
    public async Task Reruns_only_the_latest_due_time()
    {
        var dueTimes = await RunFailingWorkflowAsync("latest", times: 2);
        await File.WriteAllTextAsync(FixMarkerPath, "");
        await using var page = await ui.OpenAsync("night?when=1h&label=team%3Dlatest");

        await page.FindByRole(AriaRole.Button, "Rerun").ClickAsync();
        await page.FindByRole(AriaRole.Button, "Run only the latest").ClickAsync();

        await UntilReportedAsync("8 scheduled, 5 succeeded, 2 failed, 1 did not run");
        Assert.All(await File.ReadAllLinesAsync(RunLogPath), line =>
            Assert.StartsWith(dueTimes[1], line.Replace("-", "").Replace(":", ""))
        );
    }

    [Fact]
    public async Task On_a_phone_the_failure_causes_and_the_first_repair_action_are_visible_without_scrolling()
    {
        string[] causes =
        [
            "certificate has expired",
            "permission denied",
            "no route to host",
            "quota exceeded",
            "table is locked",
            "bad password",
        ];
        foreach (var (i, cause) in causes.Index())
            await PutOneTimeJobAsync($"busy-{i}", $"echo 'ERROR: {cause}'; exit 1", "busy");
        await RunFailingWorkflowAsync("busy", times: 1, failedBefore: causes.Length);
        await using var page = await ui.OpenAsync("night?when=1h&label=team%3Dbusy", width: 390);
        var lines = page.Page.Locator(".causes li");
        await Expect(lines).ToHaveCountAsync(5);
        await Expect(lines.First).ToContainTextAsync("1 failed, blocks 1 job");
        var button = await page.Page.Locator(".cause-acts button").First.BoundingBoxAsync();
        Assert.InRange(button!.Y, 0, 844);
        await page.AssertAllLayoutsAsync("night-summary");

        await page.FindByRole(AriaRole.Button, "Show all 8 causes").ClickAsync();
        await Expect(lines).ToHaveCountAsync(8);
        await lines.Last.Locator("a").ClickAsync();
        await Expect(page.Page.Locator(".cause").Last).ToBeInViewportAsync();

        await page.NavigateInAppAsync("?label=team%3Dbusy", "9 jobs are failing");
        await Expect(page.Page.Locator(".inbox > li")).ToHaveCountAsync(8);
        await Expect(page.Page.Locator(".inbox > li").First).ToContainTextAsync("Blocks 1 job");
        await Expect(page.Page.Locator(".channel-hint")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task Workflow_graphs_fit_the_page_when_long_wide_or_with_edges_that_skip_a_level()
    {
        team = "shape";
        await PutJobAsync("shape-0", "exit 1", schedule: "@manually");
        for (var i = 1; i < 7; i++)
            await PutJobAsync($"shape-{i}", "true", after: i == 3 ? ["shape-2", "shape-0"] : [$"shape-{i - 1}"]);
        await PutJobAsync("shape-hub", "exit 1", schedule: "@manually");
        for (var i = 0; i < 34; i++)
            await PutJobAsync($"shape-export-customer-{i}", "true", after: ["shape-hub"]);
        await using var page = await ui.OpenAsync("not-found");
        foreach (var (job, steps) in new[] { ("shape-0", 7), ("shape-hub", 30) })
        {
            using var run = await Node.Http.PostAsync($"/api/jobs/{job}/run", null);
            await page.NavigateInAppAsync(
                "executions/" + run.Headers.Location!.ToString().Split('/')[^1],
                $"{job} failed"
            );
            await Expect(page.Page.Locator(".chain-step.warn")).ToHaveCountAsync(steps - 1);
            await page.AssertAllLayoutsAsync("graph-" + job);
        }

        await page.WaitForTextAsync("Showing 30 of 35 jobs");
    }

    [Fact]
    public async Task The_run_grid_shows_older_runs_and_explains_a_skip_without_an_execution()
    {
        created.Add("homeless");
        var target = new { tags = new { gpu = "none" }, wait = "0s" };
        await Node.PutJobAsync(
            "homeless",
            new
            {
                schedule = "@every 1s",
                target,
                labels = new { team = "homeless" },
                work = new { kind = "noop" },
            }
        );
        await using var page = await ui.OpenAsync("jobs/homeless?tab=grid");
        await Expect(page.Page.Locator(".run-grid tbody th")).ToHaveTextAsync(["homeless"]);
        await page.FindByRole(AriaRole.Link, "Older runs").WaitForAsync();
        await page.AssertAllLayoutsAsync("run-grid-full");
        var history = await CliRun.RunAsync(["job", "history", "homeless"], "", $"{Node.Http.BaseAddress}", terminal =>
            terminal with
            {
                OutIsTerminal = true,
            }
        );
        Assert.Matches("Recently missed.*\n.*no eligible node", history.Out);

        await page.FindByRole(AriaRole.Link, "Older runs").ClickAsync();
        await page.WaitForTextAsync("Latest runs");
        await page.Page.Locator(".run-grid a[aria-label$='did not run']").Last.ClickAsync();
        await Expect(page.Page.Locator(".cause h2")).ToContainTextAsync("homeless did not run");
        await Expect(page.Page.GetByText("Execution not found")).ToHaveCountAsync(0);
        await page.NavigateInAppAsync("runs?job=homeless&before=soon", "'soon' is not a valid time");
    }

    // Deletes the jobs, because other tests share the cluster and expect their own jobs on the first screen of a list.
    public async ValueTask DisposeAsync()
    {
        foreach (var job in created.Distinct().Reverse())
            (await Node.Http.DeleteAsync($"/api/jobs/{job}")).Dispose();
    }

    /// <returns>The due times, formatted as in execution IDs.</returns>
    private async Task<List<string>> RunFailingWorkflowAsync(string name, int times, int failedBefore = 0)
    {
        team = name;
        await PutJobAsync($"{team}-extract", "true", schedule: "@manually");
        foreach (
            var (branch, error) in new[]
            {
                ("orders", "ERROR: relation orders does not exist"),
                ("rates", "KeyError: 'CHF'"),
            }
        )
            await PutJobAsync(
                $"{team}-{branch}",
                $"test -e '{FixMarkerPath}' || {{ echo \"{error}\"; exit 1; }}; {RecordRunCommand(branch)}",
                after: [$"{team}-extract"]
            );
        await PutJobAsync(
            $"{team}-load",
            $"while test -e '{FixMarkerPath}.hold'; do sleep 0.1; done; {RecordRunCommand("load")}",
            after: [$"{team}-orders", $"{team}-rates"]
        );
        var dueTimes = new List<string>();
        for (var i = 1; i <= times; i++)
        {
            dueTimes.Add((await PutOneTimeJobAsync($"{team}-extract", "true", team)).Replace("-", "").Replace(":", ""));
            await UntilReportedAsync($"{i} succeeded, {(2 * i) + failedBefore} failed, {i} did not run");
        }

        return dueTimes;

        string RecordRunCommand(string step) => $"echo $DCRON_DUE_TIME {step} >> '{RunLogPath}'";
    }

    private Task<string> PutOneTimeJobAsync(string name, string command, string label) =>
        DueSoon.PutAsync(async schedule =>
        {
            team = label;
            await PutJobAsync(name, command, schedule);
            return await Node.GetAsync($"/api/jobs/{name}");
        });

    private Task UntilReportedAsync(string counts)
    {
        var report = "";
        async Task<bool> ContainsCountsAsync() =>
            (report = await Node.Http.GetStringAsync($"/api/night?when=1h&format=text&label=team%3D{team}")).Contains(
                counts
            );
        return Until.TrueAsync(counts, ContainsCountsAsync, () => report);
    }

    private Task PutJobAsync(string name, string command, string? schedule = null, string[]? after = null)
    {
        created.Add(name);
        return Node.PutJobAsync(
            name,
            new
            {
                schedule,
                after = after is null ? null : new { jobs = after },
                labels = new { team },
                work = new { kind = "shell", command },
            }
        );
    }
}
