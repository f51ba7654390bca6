namespace Dcron.Benchmarks;

/// <summary>One node with all roles.</summary>
internal sealed class DcronContender(NodeUnderTest node, Store storeKind) : IContender
{
    // How long to wait for the history to catch up. The load continues during the wait, so a history that is too slow
    // never catches up.
    private static readonly TimeSpan HistoryCatchUpTimeout = TimeSpan.FromSeconds(10);

    private StoreUnderTest? store;
    private int jobCount;

    /// <summary>From the last measurement: bytes allocated per fire, the GC pause fraction, history lag in seconds and
    /// peak RSS.</summary>
    public (double Allocated, double Paused, double Lag, double PeakMiB) LastNodeStats { get; private set; }

    public static string GetJobName(int number) => $"bench-{number:000000}";

    public async Task StartAsync()
    {
        store = await StoreUnderTest.StartAsync(storeKind);
        await node.StartAsync(store.Settings);
        await Metrics.ScrapeAsync(node);
    }

    public async Task<LoadResult> MeasureAsync(int jobs, Timing timing)
    {
        await Jobs.ApplyAsync(
            node,
            Enumerable
                .Range(jobCount, jobs - jobCount)
                .Select(i => (GetJobName(i), Jobs.CreateNoopJobJson(Jobs.EverySecondSchedule)))
        );
        jobCount = jobs;
        await node.UntilAsync("the last job has run", TimeSpan.FromMinutes(2), async () =>
            (await History.GetStartTimesAsync(node, GetJobName(jobs - 1))).Any(s => s.Length > 0)
        );
        var window = timing.CreateNextWindow();
        var fires = jobs * (long)timing.MeasurementSeconds;

        await window.WaitForStartAsync();
        var own = ProcessResourceUsage.ForProcess(node.RunningProcessId);
        var server = store!.ServerResourceUsage;
        var before = await Metrics.ScrapeAsync(node);
        await window.WaitForEndAsync();
        own = ProcessResourceUsage.ForProcess(node.RunningProcessId).GetUsagePerFireSince(own, fires);
        server = store.ServerResourceUsage.GetUsagePerFireSince(server, fires);
        var resident = ProcessStats.ReadResidentMiB(node.RunningProcessId);
        var peak = ProcessStats.ReadPeakResidentMiB(node.RunningProcessId);
        var after = await Metrics.ScrapeAsync(node);

        var (runs, lag) = await History.WaitForRunsAsync(node, window, jobs, HistoryCatchUpTimeout);
        LastNodeStats = (
            after.GetRateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") / jobs,
            after.GetRateSince(before, "dotnet_gc_pause_time_seconds_total"),
            runs.SucceededCount == fires ? lag : double.PositiveInfinity,
            peak
        );
        return new LoadResult(
            runs,
            runs.SucceededCount == fires && runs.LatenessP99Millis < LoadResult.MaxLatenessMillis,
            own,
            server,
            resident
        );
    }

    public async ValueTask DisposeAsync()
    {
        await node.KillAsync();
        if (store is not null)
            await store.DisposeAsync();
    }
}
