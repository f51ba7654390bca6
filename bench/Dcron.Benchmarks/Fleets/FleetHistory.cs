using Microsoft.Playwright;

namespace Dcron.Benchmarks;

/// <summary>Times the views of a job that has run many times on every node.</summary>
internal sealed class FleetHistory(int nodeCount, int runCount) : Scenario
{
    private const string Job = Fleet.AllNodesJob;
    private const string IdleJob = "idle";
    private const int SecondsBetweenRuns = 2;

    // Playwright's own wait polls as rarely as every 500 ms, which would count as the page's time.
    private const string WaitScript = """
        async ({ selector, text }) => {
            while (!document.querySelector(selector)?.textContent.includes(text)) {
                if (performance.now() > 30000) throw new Error(`${selector} did not appear`);
                await new Promise(resolve => setTimeout(resolve, 20));
            }
        }
        """;

    public override string Title => $"fleet-history: {runCount} runs on {nodeCount:#,0} simulated executors";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        await schedulers.StartAsync(Store.Etcd, withTls: true);
        using var fleet = new SimulatedFleet(node, watchesCrontab: false);
        await fleet.StartAsync(nodeCount);
        await schedulers.WaitForExecutorsUpAsync(nodeCount);

        await Jobs.PutAsync(node, 1, _ =>
            (Job, Fleet.CreateJobJson($"@every {SecondsBetweenRuns}s", SimulatedShell.FailsOnOnePercent))
        );
        await Task.Delay(TimeSpan.FromSeconds((runCount + 1) * SecondsBetweenRuns), TimeProvider.System);
        (await node.Http.PostAsync($"api/jobs/{Job}/pause", null)).EnsureSuccessStatusCode();
        await FleetRetries.WaitUntilIdleAsync(node, Job);
        report.AddFigure("attempts", (await fleet.ReadStartsAsync()).Count, atLeast: runCount * nodeCount);

        // A job without runs shows how much of each time is the start of the CLI or the browser's own work.
        await Jobs.PutAsync(node, 1, _ => (IdleJob, Fleet.CreateJobJson("@manually", "true")));
        await ViewTimes.MeasureAsync(
            report,
            "dcron job history, no runs",
            () => node.RunOnTerminalAsync($"job history {IdleJob}"),
            below: null
        );
        await ViewTimes.MeasureAsync(report, "dcron job history, terminal", () =>
            node.RunOnTerminalAsync($"job history {Job}")
        );
        await ViewTimes.MeasureAsync(report, "dcron job history, piped (every attempt)", () =>
            node.RunOnTerminalAsync($"job history {Job} >/dev/null")
        );
        await ViewTimes.MeasureAsync(report, "dcron report", () => node.RunOnTerminalAsync("report 1h"));
        await MeasurePageAsync(node, report);
    }

    private static async Task MeasurePageAsync(NodeUnderTest node, Report report)
    {
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await Pages.LaunchBrowserAsync(playwright);

        // The browser does not know the cluster's own CA.
        var page = await browser.NewPageAsync(new() { IgnoreHTTPSErrors = true });
        await page.GotoAsync($"{node.Endpoint}sign-in?to=%2Fjobs");
        await page.GetByLabel("API token").FillAsync(node.Http.DefaultRequestHeaders.Authorization!.Parameter!);
        await page.Keyboard.PressAsync("Enter");
        await page.WaitForSelectorAsync("table.rows tbody tr.job a");
        await ViewTimes.MeasureAsync(
            report,
            "job page, no runs",
            async () =>
            {
                await page.GotoAsync($"{node.Endpoint}jobs/{IdleJob}");
                await page.EvaluateAsync(WaitScript, new { selector = ".w7", text = "No runs yet" });
            },
            below: null
        );
        await ViewTimes.MeasureAsync(report, "job page with its runs", async () =>
        {
            await page.GotoAsync($"{node.Endpoint}jobs/{Job}");
            await page.EvaluateAsync(WaitScript, new { selector = ".w7 table a[href^='executions/']", text = "" });
        });
    }
}
