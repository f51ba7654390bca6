namespace Dcron.Benchmarks;

/// <summary>Measures completeness, lateness and cost for many no-op jobs that are each due every second.</summary>
internal sealed class Fires(Store store, int jobs, Timing timing) : Scenario
{
    // The rate at which the cost targets apply. At lower rates, the node's fixed overhead dominates.
    public const int ReferenceRate = 10_000;

    private const int SampleSize = 20;

    public override string Title =>
        $"fires: {jobs:#,0} jobs due every second on {store}, measured for {timing.Seconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var dcron = new DcronContender(node, store);
        await dcron.StartAsync();
        var load = await dcron.MeasureAsync(jobs, timing);
        report.Add("due times that ran and are in the history", load.Runs.Count, exactly: jobs * (long)timing.Seconds);
        report.Add("until the history had all of it", dcron.LastNodeStats.Lag, "s");
        report.Add("lateness p50", load.Runs.P50, "ms");
        report.Add(
            "lateness p99",
            load.Runs.P99,
            "ms",
            below: jobs switch
            {
                <= 1000 => 2,
                <= 10_000 => 5,
                <= 20_000 => 10,
                _ => LoadResult.MaxLatenessMillis,
            }
        );
        report.Add("lateness max", load.Runs.Worst, "ms");
        report.Add("CPU per thousand fires", load.ProcessUsage.CpuSeconds * 1000, "s", TargetAtReferenceRate(0.015));
        if (store != Store.SQLite)
            report.Add("the same of the store's server", load.ServerUsage.CpuSeconds * 1000, "s");
        report.Add("allocated a fire", dcron.LastNodeStats.Allocated, "B", TargetAtReferenceRate(2000));
        report.Add("time in the collector's pauses", dcron.LastNodeStats.Paused * 100, "%", below: 1);
        report.Add(
            "written to disk a fire",
            load.ProcessUsage.BytesWritten + load.ServerUsage.BytesWritten,
            "B",
            TargetAtReferenceRate(500)
        );
        report.Add("RSS at the end", load.ResidentMiB, "MiB", TargetAtReferenceRate(400));
        report.Add("RSS, peak", dcron.LastNodeStats.PeakMiB, "MiB");

        var doubled = 0;
        for (var i = 0; i < SampleSize; i++)
            doubled += (await History.GetStartTimesAsync(node, DcronContender.JobName(i * jobs / SampleSize))).Count(
                s => s.Length > 1
            );
        report.Add($"run twice, of {SampleSize} of the jobs", doubled, exactly: 0);
    }

    private double? TargetAtReferenceRate(double below) => jobs == ReferenceRate ? below : null;
}
