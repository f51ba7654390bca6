namespace Dcron.Benchmarks;

/// <summary>What certificates cost: one node schedules and another executes, so every order, report and record crosses, plainly and then by TLS.</summary>
internal sealed class Tls(int jobs, int seconds) : Scenario
{
    // As for fires.
    private const int Settle = 20;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    public override string Title => $"tls: {jobs:#,0} jobs due every second on another node, without and with certificates, {seconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var open = node.Another();
        var plain = await MeasureAsync(open, withTls: false, report);
        report.Add("CPU, TLS to plain", await MeasureAsync(node, withTls: true, report) / plain);
    }

    private async Task<double> MeasureAsync(NodeUnderTest scheduler, bool withTls, Report report)
    {
        await using var executor = scheduler.Another();
        await StartAsync(scheduler, executor, withTls);
        await Jobs.PutAsync(scheduler, jobs, i => ($"bench-{i:000000}", Jobs.Noop("* * * * * *")));
        var from = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1 + Math.Min(seconds, Settle);
        var (to, fires, how) = (from + seconds, jobs * (long)seconds, withTls ? "TLS" : "plain");

        await Fires.UntilAsync(from);
        CpuMeter[] meters = [new(scheduler.RunningId), new(executor.RunningId)];
        await Fires.UntilAsync(to);
        var cost = meters.Sum(meter => meter.Seconds) / (fires / 1000.0);

        await scheduler.UntilAsync("the history is complete", Patience, () => Task.FromResult(History.Count(scheduler, from, to) >= fires));
        await executor.StopAsync();
        await scheduler.StopAsync();
        var lateness = History.Read(scheduler).Where(r => r.Succeeded && r.Due >= from && r.Due < to).Select(r => r.Started - r.Due * 1000.0).Order().ToList();
        report.Add($"{how}: due times that ran", lateness.Count, exactly: fires);
        report.Add($"{how}: lateness p99", Measures.Percentile(lateness, 0.99), "ms");
        report.Add($"{how}: CPU of both per thousand fires", cost, "s");
        return cost;
    }

    // The executor has no other role: the gate looks into its messages, which it does not into those of a scheduler node.
    private static async Task StartAsync(NodeUnderTest scheduler, NodeUnderTest executor, bool withTls)
    {
        string[] first = ["akka.cluster.roles=scheduler,api"];
        string[] second = ["akka.cluster.roles=executor", "dcron.node.name=worker", $"akka.cluster.seed-nodes={scheduler.Address}"];
        if (withTls) await scheduler.InitAsync(first);
        await scheduler.StartAsync(first);
        if (withTls) await executor.JoinAsync(scheduler, second);
        executor.Begin(second);
        await executor.UntilAsync("the executor is a member", Patience, async () =>
            (await scheduler.Http.GetStringAsync("api/cluster")).Contains("\"worker\"", StringComparison.Ordinal));
    }
}
