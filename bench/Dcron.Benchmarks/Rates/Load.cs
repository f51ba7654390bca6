namespace Dcron.Benchmarks;

/// <summary>A scheduler whose no-op jobs are each due on every whole second.</summary>
internal interface IContender : IAsyncDisposable
{
    Task StartAsync();

    /// <summary>Adds jobs up to the given count, waits for the scheduler to settle, and measures.</summary>
    Task<Load> MeasureAsync(int jobs, Timing timing);
}

/// <summary>A scheduler's results at one job count.</summary>
/// <param name="Kept">True if 99 % of the due times started within a second. Dcron must also have all of them in its history.</param>
/// <param name="Own">Usage of the scheduler's process, per due time.</param>
/// <param name="Server">Usage of the store's server, per due time.</param>
internal sealed record Load(Runs Runs, bool Kept, Spent Own, Spent Server, double ResidentMiB)
{
    public const int InTimeMillis = 1000;

    public double CpuPerThousand => (Own.CpuSeconds + Server.CpuSeconds) * 1000;
}
