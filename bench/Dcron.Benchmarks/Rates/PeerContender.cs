using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler, hosted by bench/Dcron.Peers.</summary>
internal sealed class PeerContender(string name, bool durable) : IContender
{
    // Peers do not arm attempts ahead, so after JIT warm-up a new step needs little time to settle.
    private static readonly TimeSpan WhenWarm = TimeSpan.FromSeconds(3);

    private readonly PeerProcess peer = PeerProcess.DotNet(name, durable);
    private bool isWarm;

    public Task StartAsync() => peer.StartAsync();

    public async Task<Load> MeasureAsync(int jobs, Timing timing)
    {
        await peer.AskAsync($"jobs {jobs}");
        var window = (isWarm && timing.Settle > WhenWarm ? timing with { Settle = WhenWarm } : timing).NextWindow();
        var fires = jobs * (long)timing.Seconds;
        isWarm = true;

        await window.BeginsAsync();
        var (own, server) = (Spent.By(peer.ProcessId), peer.ByServer);
        await window.EndsAsync();
        (own, server) = (Spent.By(peer.ProcessId).Since(own, fires), peer.ByServer.Since(server, fires));
        var resident = Measures.ResidentMiB(peer.ProcessId);

        await Task.Delay(TimeSpan.FromMilliseconds(Load.InTimeMillis), TimeProvider.System);
        var late = (await peer.AskAsync($"late {window.From} {window.To}")).Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(millis => double.Parse(millis, CultureInfo.InvariantCulture)).Order().ToList();
        return new Load(new Runs(late.Count, At(0.5), At(0.99), At(1)), late.Count(ms => ms < Load.InTimeMillis) >= fires * 0.99, own, server, resident);

        double At(double part) => late.Count == 0 ? double.PositiveInfinity : Measures.Percentile(late, part);
    }

    public ValueTask DisposeAsync() => peer.DisposeAsync();
}
