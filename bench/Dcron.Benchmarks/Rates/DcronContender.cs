namespace Dcron.Benchmarks;

/// <summary>One node with all roles.</summary>
internal sealed class DcronContender(NodeUnderTest node, Store kind) : IContender
{
    // The load continues during this wait, so a history that is too slow never catches up.
    private static readonly TimeSpan HistoryCatchUpTimeout = TimeSpan.FromSeconds(10);

    private StoreUnderTest? store;
    private int jobCount;

    /// <summary>
    /// From the last measurement: bytes allocated per fire, the GC pause fraction, history lag in seconds and peak RSS.
    /// </summary>
    public (double Allocated, double Paused, double Lag, double PeakMiB) LastNodeStats { get; private set; }

    public static string JobName(int number) => $"bench-{number:000000}";

    public async Task StartAsync()
    {
        store = await StoreUnderTest.StartAsync(kind);
        await node.StartAsync(store.Settings);
        await Metrics.ReadAsync(node);
    }

    public async Task<LoadResult> MeasureAsync(int jobs, Timing timing)
    {
        await Jobs.ApplyAsync(
            node,
            Enumerable.Range(jobCount, jobs - jobCount).Select(i => (JobName(i), Jobs.Noop(Jobs.EachSecond)))
        );
        jobCount = jobs;
        await node.UntilAsync("the last job has run", TimeSpan.FromMinutes(2), async () =>
            (await History.GetStartTimesAsync(node, JobName(jobs - 1))).Any(s => s.Length > 0)
        );
        var window = timing.NextWindow();
        var fires = jobs * (long)timing.Seconds;

        await window.WaitForStartAsync();
        var own = Spent.ForProcess(node.RunningProcessId);
        var server = store!.Usage;
        var before = await Metrics.ReadAsync(node);
        await window.WaitForEndAsync();
        own = Spent.ForProcess(node.RunningProcessId).PerFireSince(own, fires);
        server = store.Usage.PerFireSince(server, fires);
        var resident = Measures.ResidentMiB(node.RunningProcessId);
        var peak = Measures.PeakResidentMiB(node.RunningProcessId);
        var after = await Metrics.ReadAsync(node);

        var (runs, lag) = await History.WaitForRunsAsync(node, window, jobs, HistoryCatchUpTimeout);
        LastNodeStats = (
            after.RateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") / jobs,
            after.RateSince(before, "dotnet_gc_pause_time_seconds_total"),
            runs.Count == fires ? lag : double.PositiveInfinity,
            peak
        );
        return new LoadResult(
            runs,
            runs.Count == fires && runs.P99 < LoadResult.MaxLatenessMillis,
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
