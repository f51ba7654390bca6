namespace Dcron.Benchmarks;

/// <summary>Measures what it costs the scheduler node to update another node's read model, while a thousand jobs change several times a second.</summary>
internal sealed class Feed(int jobs, Timing timing) : Scenario
{
    public override string Title => $"feed: {jobs:#,0} jobs due every second, without and with another api node, {timing.Seconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await Jobs.PutAsync(node, jobs, i => ($"bench-{i:000000}", Jobs.Noop("* * * * * *")));
        report.Add("CPU per thousand fires, alone", await CostAsync(node, node), "s");

        await using var reader = node.Another();
        await reader.StartAsync("akka.cluster.roles=api", $"akka.cluster.seed-nodes={node.Address}", "dcron.node.name=reader");
        await reader.UntilAsync("the other node lists all jobs", TimeSpan.FromMinutes(2), async () => await Jobs.CountAsync(reader) == jobs);
        report.Add("CPU per thousand fires, with another api node", await CostAsync(node, node), "s");
        report.Add("CPU of that node per thousand fires", await CostAsync(reader, node), "s");
    }

    private async Task<double> CostAsync(NodeUnderTest measured, NodeUnderTest scheduler)
    {
        await timing.SettleAsync();
        _ = scheduler.RunningId;
        var cpu = new CpuMeter(measured.RunningId);
        await timing.PassAsync();
        return cpu.Cores / (jobs / 1000.0);
    }
}
