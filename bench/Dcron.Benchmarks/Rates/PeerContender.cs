using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler, hosted by bench/Dcron.Peers.</summary>
internal sealed class PeerContender(string name, bool durable) : IContender
{
    // Peers do not arm attempts ahead, so once the JIT is warm a step needs little warm-up.
    private static readonly TimeSpan WarmSettleTime = TimeSpan.FromSeconds(3);

    private readonly PeerProcess peer = PeerProcess.CreateDotNet(name, durable);
    private bool isWarm;

    public Task StartAsync() => peer.StartAsync();

    public async Task<LoadResult> MeasureAsync(int jobs, Timing timing)
    {
        await peer.AskAsync($"jobs {jobs}");
        var window = (
            isWarm && timing.Settle > WarmSettleTime ? timing with { Settle = WarmSettleTime } : timing
        ).NextWindow();
        var fires = jobs * (long)timing.Seconds;
        isWarm = true;

        await window.WaitForStartAsync();
        var own = Spent.ForProcess(peer.ProcessId);
        var server = peer.ServerUsage;
        await window.WaitForEndAsync();
        own = Spent.ForProcess(peer.ProcessId).PerFireSince(own, fires);
        server = peer.ServerUsage.PerFireSince(server, fires);
        var resident = Measures.ResidentMiB(peer.ProcessId);

        await Task.Delay(TimeSpan.FromMilliseconds(LoadResult.MaxLatenessMillis), TimeProvider.System);
        var late = (await peer.AskAsync($"late {window.From} {window.To}"))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(millis => double.Parse(millis, CultureInfo.InvariantCulture))
            .Order()
            .ToList();
        return new LoadResult(
            new Runs(late.Count, LatenessPercentile(0.5), LatenessPercentile(0.99), LatenessPercentile(1)),
            late.Count(ms => ms < LoadResult.MaxLatenessMillis) >= fires * 0.99,
            own,
            server,
            resident
        );

        double LatenessPercentile(double part) =>
            late.Count == 0 ? double.PositiveInfinity : Measures.Percentile(late, part);
    }

    public ValueTask DisposeAsync() => peer.DisposeAsync();
}
