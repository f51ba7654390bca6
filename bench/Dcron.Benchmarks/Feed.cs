namespace Dcron.Benchmarks;

/// <summary>Measures what it costs the scheduler node to update another node's read model, while a thousand jobs change
/// several times a second.</summary>
internal sealed class Feed(int jobCount, Timing timing) : Scenario
{
    public override string Title =>
        $"feed: {jobCount:#,0} jobs due every second, without and with another api node, {timing.MeasurementSeconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await Jobs.PutAsync(node, jobCount, i => ($"bench-{i:000000}", Jobs.CreateNoopJobJson("* * * * * *")));
        report.AddFigure("CPU per thousand fires, alone", await MeasureCpuPerThousandFiresAsync(node, node), "s");

        await using var reader = node.CreateSibling();
        await reader.StartAsync(
            "akka.cluster.roles=api",
            $"akka.cluster.seed-nodes={node.Address}",
            "dcron.node.name=reader"
        );
        await reader.UntilAsync("the other node lists all jobs", TimeSpan.FromMinutes(2), async () =>
            await Jobs.CountAsync(reader) == jobCount
        );
        report.AddFigure(
            "CPU per thousand fires, with another api node",
            await MeasureCpuPerThousandFiresAsync(node, node),
            "s"
        );
        report.AddFigure(
            "CPU of that node per thousand fires",
            await MeasureCpuPerThousandFiresAsync(reader, node),
            "s"
        );
    }

    private async Task<double> MeasureCpuPerThousandFiresAsync(NodeUnderTest measured, NodeUnderTest scheduler)
    {
        await timing.WaitForWarmUpAsync();
        _ = scheduler.RunningProcessId;
        var cpu = new CpuMeter(measured.RunningProcessId);
        await timing.WaitForMeasurementAsync();
        return cpu.AverageCoresUsed / (jobCount / 1000.0);
    }
}
