namespace Dcron.Benchmarks;

/// <summary>One node with all roles.</summary>
internal sealed class DcronContender(NodeUnderTest node, Store storeKind) : IContender
{
    // How long to wait for the history to catch up. The load continues during the wait, so a history that is too slow
    // never catches up.
    private static readonly TimeSpan HistoryCatchUpTimeout = TimeSpan.FromSeconds(10);

    private StoreUnderTest? store;
    private int noopJobCount;

    public string Name => $"Dcron on {storeKind}";

    public Store StoreKind => storeKind;

    public int ProcessId => node.RunningProcessId;

    public ProcessResourceUsage StoreServerUsage => store!.ServerResourceUsage;

    /// <summary>How long the history took to record all runs of the last window.</summary>
    public double HistoryLagSeconds { get; private set; }

    public static string GetNoopJobName(int number) => $"bench-{number:000000}";

    /// <summary>Starts a node as in production: configured by <c>dcrond init</c>, and with an alert channel.</summary>
    public static async Task StartSecuredNodeAsync(
        NodeUnderTest node,
        IReadOnlyList<string> storeSettings,
        string receiverUrl
    )
    {
        string[] settings = [.. storeSettings, $"dcron.alerts.webhook.url={receiverUrl}/alerts"];
        await node.InitAsync(settings);
        await node.StartAsync(settings);
        await node.UntilAsync("the token is accepted", TimeSpan.FromMinutes(1), async () =>
            (await node.Http.GetAsync("metrics")).IsSuccessStatusCode
        );
    }

    public async Task StartAsync(string? receiverUrl = null)
    {
        store = await StoreUnderTest.StartAsync(storeKind);
        if (receiverUrl is not null)
        {
            await StartSecuredNodeAsync(node, store.Settings, receiverUrl);
            return;
        }

        await node.StartAsync(store.Settings);
        await Metrics.ScrapeAsync(node);
    }

    public async Task<bool> AddHttpJobsAsync(Workload work, string receiverUrl)
    {
        await Jobs.ApplyAsync(node, work.CreateJobDocuments(receiverUrl));
        return true;
    }

    public async Task<Window> AddNoopJobsAsync(int jobs, Timing timing)
    {
        await Jobs.ApplyAsync(
            node,
            Enumerable
                .Range(noopJobCount, jobs - noopJobCount)
                .Select(i => (GetNoopJobName(i), Jobs.CreateNoopJobJson(Jobs.EverySecondSchedule)))
        );
        noopJobCount = jobs;
        await node.UntilAsync("the last job has run", TimeSpan.FromMinutes(2), async () =>
            (await History.GetStartTimesAsync(node, GetNoopJobName(jobs - 1))).Any(s => s.Length > 0)
        );
        return timing.CreateNextWindow();
    }

    public async Task<(Runs Runs, bool SustainedLoad)> WaitForNoopRunsAsync(Window window, int jobs)
    {
        var (runs, lag) = await History.WaitForRunsAsync(node, window, jobs, HistoryCatchUpTimeout);
        var isComplete = runs.SucceededCount == jobs * (long)window.DurationSeconds;
        HistoryLagSeconds = isComplete ? lag : double.PositiveInfinity;
        return (runs, isComplete && runs.LatenessP99Millis < LoadResult.MaxLatenessMillis);
    }

    public async Task<Metrics?> ScrapeMetricsAsync() => await Metrics.ScrapeAsync(node);

    /// <summary>Reports API response times under the load of HTTP jobs. Call it after the window, because the requests
    /// would distort it.</summary>
    public async Task MeasureQueriesAsync(Report report)
    {
        // A low count shows that history trimming has kept up.
        report.AddFigure(
            $"{Name}: runs of one job left in the history",
            (await History.GetStartTimesAsync(node, Workload.GetJobName(0))).Count(start => start.Length > 0)
        );
        var now = TimeProvider.System.GetUtcNow();
        (string View, string Path, int TargetMillis)[] views =
        [
            ("timeline", $"api/timeline?from={now.AddHours(-1):s}Z&to={now.AddHours(1):s}Z&step=1m", 3000),
            ("run report", "api/night?when=1h", 3000),
            ("job list", "api/jobs?limit=100", 1000),
            ("execution list", "api/executions?limit=100", 1000),
            ("a job's executions", $"api/jobs/{Workload.GetJobName(0)}/executions?limit=100", 1000),
        ];
        foreach (var (view, path, target) in views)
        {
            var since = TimeProvider.System.GetTimestamp();
            using var answer = await node.Http.GetAsync(path);
            var took = answer.IsSuccessStatusCode
                ? TimeProvider.System.GetElapsedTime(since).TotalMilliseconds
                : double.PositiveInfinity;
            report.AddFigure($"{Name}: {view}", took, "ms", below: target);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await node.KillAsync();
        if (store is not null)
            await store.DisposeAsync();
    }
}
