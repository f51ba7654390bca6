namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler. It loads a file with one line per job: the due second within the period, and the
/// URL.</summary>
internal sealed class PeerCaller(string name, PeerProcess peer) : ICaller
{
    /// <summary>The time allowed for loading the jobs: three of the workload's periods, plus startup time.</summary>
    public static TimeSpan GetLoadTimeout(Workload work) => TimeSpan.FromSeconds((3 * work.PeriodSeconds) + 20);

    public string Name => name;

    public int ProcessId => peer.ProcessId;

    public ProcessResourceUsage CumulativeUsage =>
        ProcessResourceUsage.ForProcess(ProcessId) + peer.DatabaseServerUsage;

    public async Task<bool> StartAsync(Workload work, string receiverUrl)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllLinesAsync(
                file,
                work.JobNumbers.Select(job => $"{work.GetDueSecond(job)} {receiverUrl}{Workload.GetUrlPath(job)}")
            );
            await peer.StartAsync();
            return await peer.TrySendCommandAsync($"calls {work.PeriodSeconds} {file}", GetLoadTimeout(work))
                is not null;
        }
        finally
        {
            File.Delete(file);
        }
    }

    public Task MeasureWindowAsync(Window window, long fires, Report report) => window.WaitForEndAsync();

    public Task MeasureQueriesAsync(Report report) => Task.CompletedTask;

    public ValueTask DisposeAsync() => peer.DisposeAsync();
}
