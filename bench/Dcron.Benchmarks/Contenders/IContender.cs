namespace Dcron.Benchmarks;

/// <summary>A scheduler under test. It runs either the HTTP jobs of a <see cref="Workload"/>, or no-op jobs.</summary>
internal interface IContender : IAsyncDisposable
{
    string Name { get; }

    int ProcessId { get; }

    ProcessResourceUsage StoreServerUsage { get; }

    /// <param name="receiverUrl">Null for no-op jobs.</param>
    Task StartAsync(string? receiverUrl = null);

    /// <summary>Returns false if the scheduler could not load the jobs in time.</summary>
    Task<bool> AddHttpJobsAsync(Workload work, string receiverUrl);

    /// <summary>Adds jobs that are due every second, up to the given count. Returns the window to measure.</summary>
    Task<Window> AddNoopJobsAsync(int jobs, Timing timing);

    /// <summary>The load was sustained if 99 % of the due times started within a second. Dcron must also have all of
    /// them in its history.</summary>
    Task<(Runs Runs, bool SustainedLoad)> WaitForNoopRunsAsync(Window window, int jobs);

    /// <summary>Null if the scheduler has no metrics.</summary>
    Task<Metrics?> ScrapeMetricsAsync();
}

/// <summary>What a scheduler used during a window.</summary>
internal sealed record WindowUsage(
    ProcessResourceUsage Process,
    ProcessResourceUsage StoreServer,
    double ResidentMiB,
    double PeakResidentMiB,
    (double AllocatedBytes, double PausePercent)? GarbageCollection
)
{
    private const int ScrapeLeadSeconds = 5;

    public ProcessResourceUsage Total => Process + StoreServer;

    public static async Task<WindowUsage> MeasureAsync(IContender contender, Window window)
    {
        // A scrape with thousands of per-job series takes half a second of CPU, so it precedes the window.
        await (window with { StartUnixSeconds = window.StartUnixSeconds - ScrapeLeadSeconds }).WaitForStartAsync();
        var before = await contender.ScrapeMetricsAsync();
        await window.WaitForStartAsync();
        var own = ProcessResourceUsage.ForProcess(contender.ProcessId);
        var server = contender.StoreServerUsage;
        await window.WaitForEndAsync();
        return new WindowUsage(
            ProcessResourceUsage.ForProcess(contender.ProcessId) - own,
            contender.StoreServerUsage - server,
            ProcessStats.ReadResidentMiB(contender.ProcessId),
            ProcessStats.ReadPeakResidentMiB(contender.ProcessId),
            before is not null && await contender.ScrapeMetricsAsync() is { } after
                ? (
                    after.GetRateSince(before, "dotnet_gc_heap_total_allocated_bytes_total") * window.DurationSeconds,
                    after.GetRateSince(before, "dotnet_gc_pause_time_seconds_total") * 100
                )
                : null
        );
    }
}
