namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler. It loads a file with one line per job: the due second within the period, and the URL.</summary>
internal sealed class PeerCaller(string name, PeerProcess peer) : ICaller
{
    /// <summary>Three periods, plus startup time.</summary>
    public static TimeSpan LoadWithin(Workload work) => TimeSpan.FromSeconds((3 * work.Period) + 20);

    public string Name => name;

    public int ProcessId => peer.ProcessId;

    public Spent Spent => Spent.By(ProcessId) + peer.ByServer;

    public async Task<bool> StartAsync(Workload work, string receiverUrl)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllLinesAsync(file, work.Numbers.Select(job => $"{work.SecondOf(job)} {receiverUrl}{Workload.PathOf(job)}"));
            await peer.StartAsync();
            return await peer.TryAskAsync($"calls {work.Period} {file}", LoadWithin(work)) is not null;
        }
        finally
        {
            File.Delete(file);
        }
    }

    public Task ObserveAsync(Window window, long fires, Report report) => window.EndsAsync();

    public Task QueryAsync(Report report) => Task.CompletedTask;

    public ValueTask DisposeAsync() => peer.DisposeAsync();
}
