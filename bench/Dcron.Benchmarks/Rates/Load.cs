namespace Dcron.Benchmarks;

/// <summary>A scheduler whose no-op jobs are each due on every whole second.</summary>
internal interface IContender : IAsyncDisposable
{
    Task StartAsync();

    /// <summary>Adds jobs until it has so many, lets it settle, and measures.</summary>
    Task<Load> MeasureAsync(int jobs, Timing timing);
}

/// <summary>What a scheduler made of so many jobs.</summary>
/// <param name="Kept">99 % of the due times started within a second; of Dcron it is asked besides that all are in its history.</param>
/// <param name="Own">By its process, for each due time.</param>
/// <param name="Server">By the server of its store, for each due time.</param>
internal sealed record Load(Runs Runs, bool Kept, Spent Own, Spent Server, double ResidentMiB)
{
    public const int InTimeMillis = 1000;

    public double CpuPerThousand => (Own.CpuSeconds + Server.CpuSeconds) * 1000;
}
