using System.Globalization;

namespace Dcron.Benchmarks;

/// <summary>A third-party scheduler, hosted by bench/Dcron.Peers.</summary>
internal sealed class PeerContender(string name, bool usesPostgres) : IContender
{
    // Peers do not arm attempts ahead, so once the JIT is warm a step needs little warm-up.
    private static readonly TimeSpan WarmUpForLaterSteps = TimeSpan.FromSeconds(3);

    private readonly PeerProcess peer = PeerProcess.CreateDotNet(name, usesPostgres);
    private bool isWarmedUp;

    public Task StartAsync() => peer.StartAsync();

    public async Task<LoadResult> MeasureAsync(int jobs, Timing timing)
    {
        await peer.SendCommandAsync($"jobs {jobs}");
        var window = (
            isWarmedUp && timing.WarmUpTime > WarmUpForLaterSteps
                ? timing with
                {
                    WarmUpTime = WarmUpForLaterSteps,
                }
                : timing
        ).CreateNextWindow();
        var fires = jobs * (long)timing.MeasurementSeconds;
        isWarmedUp = true;

        await window.WaitForStartAsync();
        var own = ProcessResourceUsage.ForProcess(peer.ProcessId);
        var server = peer.DatabaseServerUsage;
        await window.WaitForEndAsync();
        own = ProcessResourceUsage.ForProcess(peer.ProcessId).GetUsagePerFireSince(own, fires);
        server = peer.DatabaseServerUsage.GetUsagePerFireSince(server, fires);
        var resident = ProcessStats.ReadResidentMiB(peer.ProcessId);

        await Task.Delay(TimeSpan.FromMilliseconds(LoadResult.MaxLatenessMillis), TimeProvider.System);
        var late = (await peer.SendCommandAsync($"late {window.StartUnixSeconds} {window.EndUnixSeconds}"))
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
            late.Count == 0 ? double.PositiveInfinity : ProcessStats.Percentile(late, part);
    }

    public ValueTask DisposeAsync() => peer.DisposeAsync();
}
