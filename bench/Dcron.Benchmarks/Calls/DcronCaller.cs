namespace Dcron.Benchmarks;

/// <summary>One node with all roles and an alert channel, configured by <c>dcrond init</c>.</summary>
internal sealed class DcronCaller(NodeUnderTest node, Store storeKind) : ICaller
{
    private StoreUnderTest? store;

    public string Name => $"Dcron on {storeKind}";

    public int ProcessId => node.RunningProcessId;

    public ProcessResourceUsage CumulativeUsage =>
        ProcessResourceUsage.ForProcess(ProcessId) + store!.ServerResourceUsage;

    public static async Task StartEmptyNodeAsync(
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

    public static IEnumerable<(string Name, string Document)> CreateJobDocuments(Workload work, string receiverUrl) =>
        work.JobNumbers.Select(job =>
            (
                Workload.GetJobName(job),
                $$"""
                {"schedule": "{{work.GetCronSecondsField(
                    job
                )}} * * * * *", "timezone": "Europe/Berlin", "labels": {"team": "team-{{job % 20}}"}, "timeout": "30s",
                 "overlap": "skip", "history": {"keep": {{work.GetHistoryKeep(job)}} },
                 "work": {"kind": "http", "url": "{{receiverUrl}}{{Workload.GetUrlPath(job)}}"} }
                """.ReplaceLineEndings(
                    ""
                )
            )
        );

    public async Task<bool> StartAsync(Workload work, string receiverUrl)
    {
        store = await StoreUnderTest.StartAsync(storeKind);
        await StartEmptyNodeAsync(node, store.Settings, receiverUrl);
        await Jobs.ApplyAsync(node, CreateJobDocuments(work, receiverUrl));
        return true;
    }

    public async Task MeasureWindowAsync(Window window, long fires, Report report)
    {
        var before = await Metrics.ScrapeAsync(node);
        await window.WaitForEndAsync();
        var after = await Metrics.ScrapeAsync(node);
        report.AddFigure(
            $"{Name}: allocated per fire",
            after.GetRateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") * window.DurationSeconds / fires,
            "B"
        );
        report.AddFigure(
            $"{Name}: garbage collection pauses",
            after.GetRateSince(before, "dotnet_gc_pause_time_seconds_total") * 100,
            "%"
        );
    }

    public async Task MeasureQueriesAsync(Report report)
    {
        // A low count shows that history trimming has kept up.
        report.AddFigure(
            $"{Name}: runs of one job left in the history",
            (await History.GetStartTimesAsync(node, Workload.GetJobName(0))).Count(start => start.Length > 0)
        );
        var now = TimeProvider.System.GetUtcNow();
        (string View, string Path)[] views =
        [
            ("timeline", $"api/timeline?from={now.AddHours(-1):s}Z&to={now.AddHours(1):s}Z&step=1m"),
            ("run report", "api/night?when=1h"),
            ("job list", "api/jobs?limit=100"),
            ("execution list", "api/executions?limit=100"),
            ("a job's executions", $"api/jobs/{Workload.GetJobName(0)}/executions?limit=100"),
        ];
        foreach (var (view, path) in views)
        {
            var since = TimeProvider.System.GetTimestamp();
            using var answer = await node.Http.GetAsync(path);
            var took = answer.IsSuccessStatusCode
                ? TimeProvider.System.GetElapsedTime(since).TotalMilliseconds
                : double.PositiveInfinity;
            report.AddFigure($"{Name}: {view}", took, "ms", below: 1000);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await node.KillAsync();
        if (store is not null)
            await store.DisposeAsync();
    }
}
