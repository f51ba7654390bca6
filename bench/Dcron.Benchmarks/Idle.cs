namespace Dcron.Benchmarks;

/// <summary>Measures the CPU and memory of a node and a separate executor while no job is due.</summary>
internal sealed class Idle(int jobCount, Timing timing) : Scenario
{
    public override string Title => $"idle: {jobCount:#,0} jobs due hourly, measured for {timing.MeasurementSeconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await using var executor = node.CreateSibling();
        executor.StartWithoutWaiting([
            "akka.cluster.roles=executor",
            "dcron.node.name=worker",
            $"akka.cluster.seed-nodes={node.Address}",
        ]);
        await executor.UntilAsync("the executor is known", TimeSpan.FromMinutes(2), async () =>
            (await node.Http.GetStringAsync("api/nodes")).Contains("\"worker\"", StringComparison.Ordinal)
        );
        var minute = TimeProvider.System.GetUtcNow().AddMinutes(30).Minute;
        await Jobs.ApplyAsync(
            node,
            Enumerable
                .Range(0, jobCount)
                .Select(i => ($"hourly-{i:000000}", Jobs.CreateNoopJobJson($"{minute} * * * *")))
        );
        await timing.WaitForWarmUpAsync();

        var ofNode = new CpuMeter(node.RunningProcessId);
        var ofExecutor = new CpuMeter(executor.RunningProcessId);
        await timing.WaitForMeasurementAsync();
        Add("node", node.RunningProcessId, ofNode, 120);
        Add("executor", executor.RunningProcessId, ofExecutor, 70);

        void Add(string name, int process, CpuMeter cpu, double maxMiB)
        {
            report.AddFigure($"{name}: CPU, of one core", cpu.AverageCoresUsed * 100, "%", below: 2);
            report.AddFigure($"{name}: RSS", ProcessStats.ReadResidentMiB(process), "MiB", below: maxMiB);
            report.AddFigure(
                $"{name}: of that its own, without the program's files",
                ProcessStats.ReadPrivateResidentMiB(process),
                "MiB"
            );
        }
    }
}
