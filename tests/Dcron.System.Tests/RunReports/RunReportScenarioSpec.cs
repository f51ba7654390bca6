using Dcron.SystemTests.Ui;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace Dcron.SystemTests.RunReports;

[Collection(UiCollection.Name)]
public sealed class RunReportScenarioSpec(UiCluster ui)
{
    private const string Label = "label=team%3Dwarehouse";
    private const string TransformScript = """
        echo "read $$ orders"
        [ "$1" = net ] && exit
        echo 'joining tax_rates on country'
        echo "ERROR:  column $1 does not exist" >&2
        echo 'rolled back, nothing was written'
        exit 3
        """;

    private TestNode Node => ui.Cluster.Nodes[0];

    private string RunLogPath => Path.Combine(ui.Cluster.Directory, "warehouse.txt");

    [Fact]
    public async Task A_failed_workflow_is_shown_explained_and_rerun_for_its_due_time()
    {
        await File.WriteAllTextAsync(Path.Combine(ui.Cluster.Directory, "transform.sh"), TransformScript);
        await PutTransformAsync("net", "n1");
        await PutJobAsync("warehouse-load", after: "warehouse-transform");
        await PutJobAsync("report-sales", after: "warehouse-load");
        await RunChainAsync("4 scheduled, 4 succeeded, 0 failed, 0 did not run");
        await PutTransformAsync("vat_rate", "n2");
        var due = await RunChainAsync("8 scheduled, 5 succeeded, 1 failed, 2 did not run");

        var report = await CliRun.RunAsync(
            ["night", "last", "hour", "--label", "team=warehouse"],
            endpointVariable: Node.Http.BaseAddress!.ToString()
        );
        const string Sentence =
            "`warehouse-transform` failed: column vat_rate does not exist. As a result, `warehouse-load` and `report-sales` did not run.";
        Assert.Contains(Sentence, report.Out, StringComparison.Ordinal);
        Assert.Contains(
            "3 of 4 failing",
            await Node.Http.GetStringAsync("/api/badge?" + Label),
            StringComparison.Ordinal
        );

        await using var page = await ui.OpenAsync("wall?" + Label);
        await page.WaitForTextAsync("3 jobs are failing");
        await Expect(page.Page.GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
        await page.AssertAllLayoutsAsync("wall");

        await page.NavigateInAppAsync("night?when=10", "10 has no unit");
        await SearchAsync(page);
        await page.NavigateInAppAsync("night?when=1h&" + Label, "1 problem needs attention");
        var card = page.Page.Locator(".cause");
        await Expect(card.Locator(".chain-step"))
            .ToContainTextAsync(["extract succeeded", "transform failed", "load did not run", "sales did not run"]);
        await Expect(card.Locator("dd")).ToContainTextAsync(["n1 → n2", "1 → 2"]);
        await Expect(card.Locator("ins")).ToContainTextAsync(["transform.sh vat_rate"]);
        await Expect(card.Locator(".quoted div").First).ToHaveTextAsync("joining tax_rates on country");
        await page.AssertAllLayoutsAsync("night");

        await PutTransformAsync("net", "n2");
        await page.FindByRole(AriaRole.Button, "Rerun").PressAsync("Enter");
        await page.WaitForTextAsync("All runs succeeded");
        await Expect(card.Locator(".chain-step.ok")).ToHaveCountAsync(4);
        await Expect(card).ToBeFocusedAsync();
        await page.TakeScreenshotAsync("night-mended");
        Assert.Equal(
            [$"warehouse-extract {due}", $"warehouse-load {due}", $"report-sales {due}"],
            (await File.ReadAllLinesAsync(RunLogPath)).Skip(3)
        );
        await page.NavigateInAppAsync("wall?" + Label, "No jobs are failing");
    }

    private static async Task SearchAsync(UiPage page)
    {
        var box = page.Page.Locator("#find");
        await box.FillAsync("ware load");
        await Expect(page.Page.Locator("#found-0")).ToContainTextAsync("warehouse-load");
        await page.AssertAccessibleAsync();
        await box.PressAsync("Enter");
        await page.WaitForAddressAsync("jobs/warehouse-load");

        // A click opens the result that the user saw, although the server has replaced the list when it arrives.
        await Expect(box).ToHaveValueAsync("");
        await box.FillAsync("ware extract");
        await Expect(page.Page.Locator("#found-0")).ToContainTextAsync("warehouse-extract");
        await page.HoldMessagesAsync(whileShown: "#find");
        await box.FillAsync("ware transform");
        await page.Page.Locator("#found-0").ClickAsync();
        await page.ReleaseMessagesAsync();
        await page.WaitForAddressAsync("jobs/warehouse-extract");

        await Expect(box).ToHaveValueAsync("");
        await box.FillAsync("VAT_RATE");
        await box.PressAsync("ArrowUp");
        await box.PressAsync("Enter");
        await Expect(page.Page.Locator(".output-hit mark")).ToHaveTextAsync("vat_rate");
        await page.AssertAllLayoutsAsync("search");
    }

    private async Task<string> RunChainAsync(string counts)
    {
        var due = await DueSoon.PutAsync(async schedule =>
        {
            await PutJobAsync("warehouse-extract", schedule: schedule);
            return await Node.GetAsync("/api/jobs/warehouse-extract");
        });
        var response = "";
        async Task<bool> ContainsCountsAsync() =>
            (response = await Node.Http.GetStringAsync("/api/night?when=1h&format=text&" + Label)).Contains(counts);
        await Until.TrueAsync(counts, ContainsCountsAsync, () => response);
        return due;
    }

    private Task PutTransformAsync(string column, string node) =>
        PutJobAsync(
            "warehouse-transform",
            after: "warehouse-extract",
            command: $"cd '{ui.Cluster.Directory}'\nsh transform.sh {column}",
            node: node
        );

    private Task PutJobAsync(
        string name,
        string? after = null,
        string? schedule = null,
        string? command = null,
        string node = "n3"
    ) =>
        Node.PutJobAsync(
            name,
            new
            {
                schedule,
                after = after is null ? null : new { jobs = new[] { after } },
                labels = new { team = "warehouse" },
                target = new { tags = new { node } },
                work = new { kind = "shell", command = command ?? $"echo {name} $DCRON_DUE_TIME >> '{RunLogPath}'" },
            }
        );
}
