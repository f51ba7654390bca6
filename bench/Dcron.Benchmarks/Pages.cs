using Microsoft.Playwright;

namespace Dcron.Benchmarks;

/// <summary>Measures the web UI with many jobs in a real browser: page load time, search latency, and what open pages
/// cost the active scheduler.</summary>
internal sealed class Pages(int jobCount, int runningJobCount, int openPageCount, Timing timing) : Scenario
{
    private const int MeasurementRounds = 12;
    private const int JobsPerSecond = 20;

    private static readonly TimeSpan DelayBetweenRounds = TimeSpan.FromMilliseconds(700);
    private static readonly string[] PagePaths = ["", "jobs", "timeline", "nodes", "jobs?state=running"];

    // Times a search from keystroke to result row inside the browser, which excludes the benchmark's own delays.
    private const string SearchScript = """
        text => new Promise((found, lost) => {
          const box = document.querySelector('.filters input[type=search]'), begun = performance.now();
          const look = () => {
            const first = document.querySelector('table.rows tbody tr.job a');
            if (first?.textContent.includes(text)) found(performance.now() - begun);
            else if (performance.now() - begun > 10000) lost(new Error('no row with ' + text));
            else requestAnimationFrame(look);
          };
          box.value = text;
          box.dispatchEvent(new Event('input', { bubbles: true }));
          look();
        })
        """;

    public override string Title =>
        $"pages: the web UI with {jobCount:#,0} jobs and {runningJobCount:#,0} running, and {openPageCount} pages open at once";

    public static Task<IBrowser> LaunchBrowserAsync(IPlaywright playwright) =>
        playwright.Chromium.LaunchAsync(
            new BrowserTypeLaunchOptions
            {
                ExecutablePath = "/usr/bin/chromium",
                Args = ["--disable-background-networking", "--disable-component-update", "--disable-sync"],
            }
        );

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync([$"dcron.executor.max-running={runningJobCount + (10 * JobsPerSecond)}"]);
        await Lists.CreateDailyJobsAsync(node, jobCount);
        await Jobs.PutAsync(node, runningJobCount, i =>
            ($"long-{i:0000}", """{"schedule": "@manually", "work": {"kind": "shell", "command": "exec sleep 240"} }""")
        );
        await Parallel.ForAsync(0, runningJobCount, async (i, cancel) =>
            (await node.Http.PostAsync($"api/jobs/long-{i:0000}/run", null, cancel)).EnsureSuccessStatusCode()
        );
        await Jobs.PutAsync(node, JobsPerSecond, i => ($"bench-{i:000000}", Jobs.CreateNoopJobJson("* * * * * *")));

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await LaunchBrowserAsync(playwright);
        await MeasurePageAsync(report, browser, node.Endpoint, "", "now", "main h1");
        var page = await MeasurePageAsync(report, browser, node.Endpoint, "jobs", "jobs", "table.rows tbody tr.job a");
        await MeasureSearchAsync(report, page);
        await page.CloseAsync();
        await MeasureOpenPagesAsync(node, report, browser);
    }

    private static async Task<IPage> MeasurePageAsync(
        Report report,
        IBrowser browser,
        Uri node,
        string address,
        string name,
        string content
    )
    {
        var page = await browser.NewPageAsync();
        var millis = new List<double>();
        for (var i = 0; i < MeasurementRounds; i++)
        {
            var since = TimeProvider.System.GetTimestamp();
            await page.GotoAsync(
                new Uri(node, address).AbsoluteUri,
                new PageGotoOptions { WaitUntil = WaitUntilState.Commit }
            );
            await page.WaitForSelectorAsync(content);
            // Skip the first two rounds, which warm up the browser and the node.
            if (i > 1)
                millis.Add(TimeProvider.System.GetElapsedTime(since).TotalMilliseconds);
            await Task.Delay(DelayBetweenRounds, TimeProvider.System);
        }

        ReportLatency(report, $"page '{name}' is there", millis, 1500);
        return page;
    }

    private async Task MeasureSearchAsync(Report report, IPage page)
    {
        var millis = new List<double>();
        for (var i = 0; i < MeasurementRounds; i++)
        {
            millis.Add(
                await page.EvaluateAsync<double>(SearchScript, $"{(jobCount / 2) + (i * 97 % (jobCount / 2)):000000}")
            );
            await Task.Delay(DelayBetweenRounds, TimeProvider.System);
        }

        ReportLatency(report, "a search is answered", millis, 300);
    }

    // A separate API node serves the pages, as it might behind a load balancer.
    private async Task MeasureOpenPagesAsync(NodeUnderTest node, Report report, IBrowser browser)
    {
        await using var apiNode = new NodeUnderTest(node.Build, []);
        await apiNode.StartAsync([
            "dcron.node.name=face",
            "dcron.cluster.alone=off",
            "akka.cluster.roles=[api]",
            $"akka.cluster.seed-nodes=[\"{node.Address}\"]",
        ]);
        await timing.WaitForWarmUpAsync();
        var (without, _) = await MeasureCpuAsync(node, apiNode);
        for (var i = 0; i < openPageCount; i++)
            await (await browser.NewPageAsync()).GotoAsync(
                new Uri(apiNode.Endpoint, PagePaths[i % PagePaths.Length]).AbsoluteUri
            );
        await timing.WaitForWarmUpAsync();
        var (with, shown) = await MeasureCpuAsync(node, apiNode);
        report.AddFigure("CPU of the active scheduler, without pages", without, "%");
        report.AddFigure($"the same with {openPageCount} pages of the other", with, "%", below: without + 5);
        report.AddFigure("CPU of the node that shows them", shown, "%");
    }

    private async Task<(double Scheduler, double Face)> MeasureCpuAsync(NodeUnderTest node, NodeUnderTest apiNode)
    {
        var scheduler = new CpuMeter(node.RunningProcessId);
        var api = new CpuMeter(apiNode.RunningProcessId);
        await timing.WaitForMeasurementAsync();
        return (scheduler.AverageCoresUsed * 100, api.AverageCoresUsed * 100);
    }

    private static void ReportLatency(Report report, string what, List<double> millis, double below)
    {
        millis.Sort();
        report.AddFigure($"{what}, median", ProcessStats.Percentile(millis, 0.5), "ms");
        report.AddFigure($"{what}, slowest of {millis.Count}", millis[^1], "ms", below: below);
    }
}
