namespace Dcron.Benchmarks;

/// <summary>Measures the cost of TLS. The scheduler and the executor are separate nodes, so all messages between them
/// cross the network.</summary>
internal sealed class Tls(int jobCount, Timing timing) : Scenario
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    public override string Title =>
        $"tls: {jobCount:#,0} jobs due every second on another node, without and with certificates, {timing.MeasurementSeconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var open = node.CreateSibling();
        var plain = await MeasureCpuPerThousandFiresAsync(open, withTls: false, report);
        report.AddFigure(
            "CPU, TLS to plain",
            await MeasureCpuPerThousandFiresAsync(node, withTls: true, report) / plain
        );
    }

    private async Task<double> MeasureCpuPerThousandFiresAsync(NodeUnderTest scheduler, bool withTls, Report report)
    {
        await using var executor = scheduler.CreateSibling();
        await StartNodesAsync(scheduler, executor, withTls);
        await Jobs.PutAsync(scheduler, jobCount, i => ($"bench-{i:000000}", Jobs.CreateNoopJobJson("* * * * * *")));
        var window = timing.CreateNextWindow();
        var fires = jobCount * (long)timing.MeasurementSeconds;
        var how = withTls ? "TLS" : "plain";

        await window.WaitForStartAsync();
        CpuMeter[] meters = [new(scheduler.RunningProcessId), new(executor.RunningProcessId)];
        await window.WaitForEndAsync();
        var cost = meters.Sum(meter => meter.CpuSecondsUsed) / (fires / 1000.0);

        var (runs, _) = await History.WaitForRunsAsync(scheduler, window, jobCount, WaitTimeout);
        await Task.WhenAll(executor.KillAsync(), scheduler.KillAsync());
        report.AddFigure($"{how}: due times that ran", runs.SucceededCount, exactly: fires);
        report.AddFigure($"{how}: lateness p99", runs.LatenessP99Millis, "ms");
        report.AddFigure($"{how}: CPU of both per thousand fires", cost, "s");
        return cost;
    }

    // The executor has no other role, so its messages go through the authorization checks that scheduler nodes skip.
    private static async Task StartNodesAsync(NodeUnderTest scheduler, NodeUnderTest executor, bool withTls)
    {
        string[] first = ["akka.cluster.roles=scheduler,api"];
        string[] second =
        [
            "akka.cluster.roles=executor",
            "dcron.node.name=worker",
            $"akka.cluster.seed-nodes={scheduler.Address}",
        ];
        if (withTls)
            await scheduler.InitAsync(first);
        await scheduler.StartAsync(first);
        if (withTls)
            await executor.JoinAsync(scheduler, second);
        executor.StartWithoutWaiting(second);
        await executor.UntilAsync("the executor is known", WaitTimeout, async () =>
            (await scheduler.Http.GetStringAsync("api/nodes")).Contains("\"worker\"", StringComparison.Ordinal)
        );
    }
}
