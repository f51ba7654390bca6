namespace Dcron.Benchmarks;

/// <summary>Measures completeness, lateness and cost for many no-op jobs that are each due every second.</summary>
internal sealed class Fires(Store store, int jobCount, Timing timing) : Scenario
{
    // The rate at which the cost targets apply. At lower rates, the node's fixed overhead dominates.
    public const int ReferenceFiresPerSecond = 10_000;

    private const int SampledJobCount = 20;

    public override string Title =>
        $"fires: {jobCount:#,0} jobs due every second on {store}, measured for {timing.MeasurementSeconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var dcron = new DcronContender(node, store);
        await dcron.StartAsync();
        var load = await LoadResult.MeasureAsync(dcron, jobCount, timing);
        var (allocatedBytes, pausePercent) = load.Usage.GarbageCollection!.Value;
        report.AddFigure("due times that ran and are in the history", load.Runs.SucceededCount, exactly: load.DueCount);
        report.AddFigure("until the history had all of it", dcron.HistoryLagSeconds, "s");
        report.AddFigure("lateness p50", load.Runs.LatenessP50Millis, "ms");
        report.AddFigure(
            "lateness p99",
            load.Runs.LatenessP99Millis,
            "ms",
            below: jobCount switch
            {
                <= 1000 => 2,
                <= 10_000 => 5,
                <= 20_000 => 10,
                _ => LoadResult.MaxLatenessMillis,
            }
        );
        report.AddFigure("lateness max", load.Runs.MaxLatenessMillis, "ms");
        report.AddFigure(
            "CPU per thousand fires",
            load.Usage.Process.CpuSeconds * 1000 / load.DueCount,
            "s",
            GetTargetIfAtReferenceRate(0.015)
        );
        if (store != Store.SQLite)
            report.AddFigure(
                "the same of the store's server",
                load.Usage.StoreServer.CpuSeconds * 1000 / load.DueCount,
                "s"
            );
        report.AddFigure("allocated a fire", allocatedBytes / load.DueCount, "B", GetTargetIfAtReferenceRate(2000));
        report.AddFigure("time in the collector's pauses", pausePercent, "%", below: 1);
        report.AddFigure(
            "written to disk a fire",
            load.Usage.Total.BytesWritten / load.DueCount,
            "B",
            GetTargetIfAtReferenceRate(500)
        );
        report.AddFigure("RSS at the end", load.Usage.ResidentMiB, "MiB", GetTargetIfAtReferenceRate(400));
        report.AddFigure("RSS, peak", load.Usage.PeakResidentMiB, "MiB");

        var doubled = 0;
        for (var i = 0; i < SampledJobCount; i++)
            doubled += (
                await History.GetStartTimesAsync(node, DcronContender.GetNoopJobName(i * jobCount / SampledJobCount))
            ).Count(s => s.Length > 1);
        report.AddFigure($"run twice, of {SampledJobCount} of the jobs", doubled, exactly: 0);
    }

    private double? GetTargetIfAtReferenceRate(double below) => jobCount == ReferenceFiresPerSecond ? below : null;
}
