namespace Dcron.Benchmarks;

/// <summary>Measures what many event stream subscribers on an API node cost the active scheduler. Every subscriber
/// receives the events of all jobs.</summary>
internal sealed class Watchers(int watcherCount, Timing timing) : Scenario
{
    private const int JobsPerSecond = 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public override string Title =>
        $"watchers: {watcherCount:#,0} of the events of {JobsPerSecond} jobs each second, {timing.MeasurementSeconds} s without and with them";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await using var apiNode = node.CreateSibling();
        await apiNode.StartAsync([
            "dcron.node.name=face",
            "dcron.cluster.alone=off",
            "akka.cluster.roles=[api]",
            $"akka.cluster.seed-nodes=[\"{node.Address}\"]",
        ]);
        await Jobs.PutAsync(node, JobsPerSecond, i => ($"bench-{i:000000}", Jobs.CreateNoopJobJson("* * * * * *")));
        await timing.WaitForWarmUpAsync();
        await ReportCpuUsageAsync(node, apiNode, report, "without watchers");

        using var http = new HttpClient(new SocketsHttpHandler()) { BaseAddress = apiNode.Endpoint };
        using var leave = new CancellationTokenSource();
        var received = new int[watcherCount];
        var watching = Enumerable
            .Range(0, watcherCount)
            .Select(i => ReadEventStreamAsync(http, count => received[i] += count, leave.Token))
            .ToList();
        await apiNode.UntilAsync("every watcher has seen something", WaitTimeout, () =>
            Task.FromResult(Array.TrueForAll(received, count => count > 0))
        );
        var before = received.Sum(count => (long)count);
        await ReportCpuUsageAsync(node, apiNode, report, "with them");
        report.AddFigure(
            "bytes to a watcher each second",
            (received.Sum(count => (long)count) - before) / (double)watcherCount / timing.MeasurementSeconds,
            "B"
        );
        await leave.CancelAsync();
        await Task.WhenAll(watching);
    }

    private async Task ReportCpuUsageAsync(NodeUnderTest node, NodeUnderTest apiNode, Report report, string when)
    {
        var scheduler = new CpuMeter(node.RunningProcessId);
        var api = new CpuMeter(apiNode.RunningProcessId);
        await timing.WaitForMeasurementAsync();
        report.AddFigure($"{when}: CPU of the active scheduler, of one core", scheduler.AverageCoresUsed * 100, "%");
        report.AddFigure($"{when}: CPU of the node that is watched", api.AverageCoresUsed * 100, "%");
    }

    private static async Task ReadEventStreamAsync(
        HttpClient http,
        Action<int> onBytesRead,
        CancellationToken cancellation
    )
    {
        var buffer = new byte[4096];
        try
        {
            await using var events = await http.GetStreamAsync("api/events", cancellation);
            while (await events.ReadAsync(buffer, cancellation) is > 0 and var count)
                onBytesRead(count);
        }
        catch (OperationCanceledException)
        {
            // The measurement is over.
        }
    }
}
