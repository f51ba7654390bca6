namespace Dcron.Benchmarks;

/// <summary>One node with all roles and an alert channel, configured by <c>dcrond init</c>.</summary>
internal sealed class DcronCaller(NodeUnderTest node, Store kind) : ICaller
{
    private StoreUnderTest? store;

    public string Name => $"Dcron on {kind}";

    public int ProcessId => node.RunningProcessId;

    public Spent Usage => Spent.ForProcess(ProcessId) + store!.Usage;

    public static async Task SetUpAsync(NodeUnderTest node, IReadOnlyList<string> storeSettings, string receiverUrl)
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
                Workload.JobName(job),
                $$"""
                {"schedule": "{{work.CronSeconds(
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
        store = await StoreUnderTest.StartAsync(kind);
        await SetUpAsync(node, store.Settings, receiverUrl);
        await Jobs.ApplyAsync(node, CreateJobDocuments(work, receiverUrl));
        return true;
    }

    public async Task ObserveAsync(Window window, long fires, Report report)
    {
        var before = await Metrics.ReadAsync(node);
        await window.WaitForEndAsync();
        var after = await Metrics.ReadAsync(node);
        report.Add(
            $"{Name}: allocated per fire",
            after.RateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") * window.Seconds / fires,
            "B"
        );
        report.Add(
            $"{Name}: garbage collection pauses",
            after.RateSince(before, "dotnet_gc_pause_time_seconds_total") * 100,
            "%"
        );
    }

    public async Task MeasureQueriesAsync(Report report)
    {
        // A low count shows that history trimming has kept up.
        report.Add(
            $"{Name}: runs of one job left in the history",
            (await History.GetStartTimesAsync(node, Workload.JobName(0))).Count(start => start.Length > 0)
        );
        var now = TimeProvider.System.GetUtcNow();
        (string View, string Path)[] views =
        [
            ("timeline", $"api/timeline?from={now.AddHours(-1):s}Z&to={now.AddHours(1):s}Z&step=1m"),
            ("run report", "api/night?when=1h"),
            ("job list", "api/jobs?limit=100"),
            ("execution list", "api/executions?limit=100"),
            ("a job's executions", $"api/jobs/{Workload.JobName(0)}/executions?limit=100"),
        ];
        foreach (var (view, path) in views)
        {
            var since = TimeProvider.System.GetTimestamp();
            using var answer = await node.Http.GetAsync(path);
            var took = answer.IsSuccessStatusCode
                ? TimeProvider.System.GetElapsedTime(since).TotalMilliseconds
                : double.PositiveInfinity;
            report.Add($"{Name}: {view}", took, "ms", below: 1000);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await node.KillAsync();
        if (store is not null)
            await store.DisposeAsync();
    }
}
