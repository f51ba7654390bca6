namespace Dcron.Benchmarks;

/// <summary>A scheduler whose no-op jobs are each due on every whole second.</summary>
internal interface IContender : IAsyncDisposable
{
    Task StartAsync();

    /// <summary>Adds jobs up to the given count, waits for the warm-up, and measures.</summary>
    Task<LoadResult> MeasureAsync(int jobs, Timing timing);
}

/// <summary>A scheduler's results at one job count.</summary>
/// <param name="SustainedLoad">True if 99 % of the due times started within a second. Dcron must also have all of them in its
/// history.</param>
/// <param name="ProcessUsage">Usage of the scheduler's process, per due time.</param>
/// <param name="StoreServerUsage">Usage of the store's server, per due time.</param>
internal sealed record LoadResult(
    Runs Runs,
    bool SustainedLoad,
    ProcessResourceUsage ProcessUsage,
    ProcessResourceUsage StoreServerUsage,
    double ResidentMiB
)
{
    public const int MaxLatenessMillis = 1000;

    public double CpuSecondsPerThousandFires => (ProcessUsage.CpuSeconds + StoreServerUsage.CpuSeconds) * 1000;
}
