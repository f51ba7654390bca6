namespace Dcron.Benchmarks;

/// <summary>Measures completeness, lateness and cost for many no-op jobs that are each due every second.</summary>
internal sealed class Fires(Store store, int jobs, Timing timing) : Scenario
{
    // The rate at which the cost targets apply. At lower rates, the node's fixed overhead dominates.
    public const int Yardstick = 10_000;

    private const int Sample = 20;

    public override string Title => $"fires: {jobs:#,0} jobs due every second on {store}, measured for {timing.Seconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var dcron = new DcronContender(node, store);
        await dcron.StartAsync();
        var load = await dcron.MeasureAsync(jobs, timing);
        report.Add("due times that ran and are in the history", load.Runs.Count, exactly: jobs * (long)timing.Seconds);
        report.Add("until the history had all of it", dcron.Inside.Lag, "s");
        report.Add("lateness p50", load.Runs.P50, "ms");
        report.Add("lateness p99", load.Runs.P99, "ms", below: jobs switch { <= 1000 => 2, <= 10_000 => 5, <= 20_000 => 10, _ => Load.InTimeMillis });
        report.Add("lateness max", load.Runs.Worst, "ms");
        report.Add("CPU per thousand fires", load.Own.CpuSeconds * 1000, "s", Target(0.015));
        if (store != Store.SQLite) report.Add("the same of the store's server", load.Server.CpuSeconds * 1000, "s");
        report.Add("allocated a fire", dcron.Inside.Allocated, "B", Target(2000));
        report.Add("time in the collector's pauses", dcron.Inside.Paused * 100, "%", below: 1);
        report.Add("written to disk a fire", load.Own.Written + load.Server.Written, "B", Target(500));
        report.Add("RSS at the end", load.ResidentMiB, "MiB", Target(400));
        report.Add("RSS, peak", dcron.Inside.PeakMiB, "MiB");

        var doubled = 0;
        for (var i = 0; i < Sample; i++) doubled += (await History.StartsAsync(node, DcronContender.JobName(i * jobs / Sample))).Count(s => s.Length > 1);
        report.Add($"run twice, of {Sample} of the jobs", doubled, exactly: 0);
    }

    private double? Target(double below) => jobs == Yardstick ? below : null;
}
