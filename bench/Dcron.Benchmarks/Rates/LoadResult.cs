namespace Dcron.Benchmarks;

/// <summary>A scheduler's results at one count of no-op jobs, which are each due on every whole second.</summary>
internal sealed record LoadResult(long DueCount, Runs Runs, bool SustainedLoad, WindowUsage Usage)
{
    public const int MaxLatenessMillis = 1000;

    public double CpuSecondsPerThousandFires => Usage.Total.CpuSeconds * 1000 / DueCount;

    /// <summary>Adds jobs up to the given count, waits for the warm-up, and measures.</summary>
    public static async Task<LoadResult> MeasureAsync(IContender contender, int jobs, Timing timing)
    {
        var window = await contender.AddNoopJobsAsync(jobs, timing);
        var usage = await WindowUsage.MeasureAsync(contender, window);
        var (runs, sustained) = await contender.WaitForNoopRunsAsync(window, jobs);
        return new LoadResult(jobs * (long)window.DurationSeconds, runs, sustained, usage);
    }
}
