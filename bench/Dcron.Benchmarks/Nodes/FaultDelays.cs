using System.Globalization;
using Dcron.Core.Primitives;

namespace Dcron.Benchmarks;

/// <summary>Counts the runs that kills, stops and freezes delay. Three nodes have all roles, and two are linked executors.
/// Every run has the same faults, so that builds can be compared.</summary>
internal sealed class FaultDelays(int jobCount, Timing timing) : Scenario
{
    private const int NodeCount = 5,
        SchedulerCount = 3,
        SecondsBetweenFaults = 7,
        LongDelaySeconds = 10;

    private static readonly TimeSpan FreezeDuration = TimeSpan.FromSeconds(12),
        RestartDelay = TimeSpan.FromSeconds(1);

    public override string Title =>
        $"faults: {jobCount} shell jobs a second on five nodes, with a fault every {SecondsBetweenFaults} s for {timing.MeasurementSeconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var store = await StoreUnderTest.StartAsync(Store.Etcd);
        var nodes = Enumerable.Range(0, NodeCount).Select(_ => node.CreateSibling()).ToList();
        using var stop = new CancellationTokenSource();
        List<Task> supervising = [];
        try
        {
            foreach (var (index, one) in nodes.Index())
            {
                var settings = GetSettings(index, store, nodes);
                if (index < SchedulerCount)
                    await one.StartAsync(settings);
                supervising.Add(KeepRunningAsync(one, settings, stop.Token));
            }

            var ledger = node.GetFilePath("starts");
            await File.WriteAllTextAsync(ledger, "");
            var job =
                $$"""{"schedule": "* * * * * *", "work": {"kind": "shell", "command": "echo $DCRON_EXECUTION_ID $(date +%s%3N) >>'{{ledger}}'"} }""";
            await Jobs.ApplyAsync(nodes[0], Enumerable.Range(0, jobCount).Select(i => ($"job-{i}", job)));
            var window = timing.CreateNextWindow();
            await InjectFaultsAsync(nodes, window);
            await ReportDelaysAsync(ledger, window, report);
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(supervising);
            foreach (var one in nodes)
                await one.DisposeAsync();
        }
    }

    private static string[] GetSettings(int index, StoreUnderTest store, List<NodeUnderTest> nodes)
    {
        string[] common = [$"dcron.node.name=n{index}", "dcron.executor.orphans=adopt", "dcron.cluster.alone=off"];
        var seeds = string.Join(',', nodes.Take(SchedulerCount).Select(one => one.Address));
        return index < SchedulerCount
            ? [.. common, .. store.Settings]
            : [.. common, "akka.cluster.roles=executor", $"akka.cluster.seed-nodes={seeds}"];
    }

    private static async Task KeepRunningAsync(NodeUnderTest node, string[] settings, CancellationToken stop)
    {
        for (; !stop.IsCancellationRequested; await Task.Delay(RestartDelay, TimeProvider.System))
            if (node.ProcessId is null)
                node.StartWithoutWaiting(settings);
    }

    // Three kinds of fault rotate over five nodes, so each node gets each kind once in 15 faults. The stride avoids
    // striking all scheduler nodes in a row.
    private static async Task InjectFaultsAsync(List<NodeUnderTest> nodes, Window window)
    {
        List<Task> faults = [];
        for (var i = 0; i * SecondsBetweenFaults < window.DurationSeconds; i++)
        {
            await new Window(window.StartUnixSeconds + (i * SecondsBetweenFaults), 0).WaitForStartAsync();
            var node = nodes[2 * i % NodeCount];
            faults.Add(
                (i % 3) switch
                {
                    0 => node.SignalAsync("KILL"),
                    1 => node.SignalAsync("TERM"),
                    _ => FreezeAsync(node),
                }
            );
        }

        await Task.WhenAll(faults.Append(window.WaitForEndAsync()));
    }

    private static async Task FreezeAsync(NodeUnderTest node)
    {
        await node.SignalAsync("STOP");
        await Task.Delay(FreezeDuration, TimeProvider.System);
        await node.SignalAsync("CONT");
    }

    private async Task ReportDelaysAsync(string ledger, Window window, Report report)
    {
        var expected = jobCount * window.DurationSeconds;
        for (var waited = 0; waited < 60 && ReadDelays(ledger, window).Count < expected; waited++)
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
        var delays = ReadDelays(ledger, window);
        var punctual = delays.Count(starts => starts.Min() <= LongDelaySeconds);
        report.AddFigure("runs missing", expected - delays.Count, exactly: 0);
        report.AddFigure("runs repeated", delays.Count(starts => starts.Count() > 1), exactly: 0);
        report.AddFigure(
            $"runs more than {LongDelaySeconds} s late, or missing",
            100.0 * (expected - punctual) / expected,
            "%",
            baselineRatioBelow: 0.5
        );
        report.AddFigure("greatest lateness", delays.Select(starts => starts.Min()).DefaultIfEmpty().Max(), "s");
    }

    private static ILookup<ExecutionId, double> ReadDelays(string ledger, Window window)
    {
        List<(ExecutionId Id, double Seconds)> starts = [];
        foreach (var line in File.ReadLines(ledger))
            if (
                line.Split(' ') is [var text, var at]
                && ExecutionId.TryParse(text, out var id)
                && id.Due.ToUnixTimeSeconds() is var due
                && due >= window.StartUnixSeconds
                && due < window.EndUnixSeconds
            )
                starts.Add((id, (long.Parse(at, CultureInfo.InvariantCulture) / 1000.0) - due));
        return starts.ToLookup(start => start.Id, start => start.Seconds);
    }
}
