namespace Dcron.Benchmarks;

/// <summary>One node with all roles.</summary>
internal sealed class DcronContender(NodeUnderTest node, Store kind) : IContender
{
    // The load continues during this wait, so a history that is too slow never catches up.
    private static readonly TimeSpan CatchUpWithin = TimeSpan.FromSeconds(10);

    private StoreUnderTest? store;
    private int present;

    /// <summary>From the last measurement: bytes allocated per fire, the GC pause fraction, history lag in seconds and peak RSS.</summary>
    public (double Allocated, double Paused, double Lag, double PeakMiB) Inside { get; private set; }

    public static string JobName(int number) => $"bench-{number:000000}";

    public async Task StartAsync()
    {
        store = await StoreUnderTest.StartAsync(kind);
        await node.StartAsync(store.Settings);
        await Metrics.ReadAsync(node);
    }

    public async Task<Load> MeasureAsync(int jobs, Timing timing)
    {
        await Jobs.ApplyAsync(node, Enumerable.Range(present, jobs - present).Select(i => (JobName(i), Jobs.Noop(Jobs.EachSecond))));
        present = jobs;
        await node.UntilAsync("the last job has run", TimeSpan.FromMinutes(2), async () =>
            (await History.StartsAsync(node, JobName(jobs - 1))).Any(s => s.Length > 0));
        var (window, fires) = (timing.NextWindow(), jobs * (long)timing.Seconds);

        await window.BeginsAsync();
        var (own, server, before) = (Spent.By(node.RunningId), store!.Spent, await Metrics.ReadAsync(node));
        await window.EndsAsync();
        (own, server) = (Spent.By(node.RunningId).Since(own, fires), store.Spent.Since(server, fires));
        var (resident, peak, after) = (Measures.ResidentMiB(node.RunningId), Measures.PeakResidentMiB(node.RunningId), await Metrics.ReadAsync(node));

        var (runs, lag) = await History.AwaitAsync(node, window, jobs, CatchUpWithin);
        Inside = (
            after.RateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") / jobs, after.RateSince(before, "dotnet_gc_pause_time_seconds_total"),
            runs.Count == fires ? lag : double.PositiveInfinity, peak);
        return new Load(runs, runs.Count == fires && runs.P99 < Load.InTimeMillis, own, server, resident);
    }

    public async ValueTask DisposeAsync()
    {
        await node.KillAsync();
        if (store is not null) await store.DisposeAsync();
    }
}
