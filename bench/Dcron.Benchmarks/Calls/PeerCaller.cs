namespace Dcron.Benchmarks;

/// <summary>Another scheduler. It is given a file with a line for each job: the second of the period, and the URL.</summary>
internal sealed class PeerCaller(string name, PeerProcess peer) : ICaller
{
    public string Name => name;

    public int ProcessId => peer.ProcessId;

    public Spent Spent => Spent.By(ProcessId) + peer.ByServer;

    public async Task StartAsync(Workload work, string receiverUrl)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllLinesAsync(file, Enumerable.Range(0, work.Jobs).Select(job => $"{work.SecondOf(job)} {receiverUrl}{Workload.PathOf(job)}"));
            await peer.StartAsync();
            await peer.AskAsync($"calls {work.Period} {file}");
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
