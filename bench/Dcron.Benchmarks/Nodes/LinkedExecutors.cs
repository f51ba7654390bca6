using System.Diagnostics;

namespace Dcron.Benchmarks;

/// <summary>
/// Measures what thousands of simulated linked executors cost the scheduler nodes: idle, under load and during a
/// failover.
/// </summary>
internal sealed class LinkedExecutors(int executors, int jobs, Timing timing) : Scenario
{
    /// <summary>With three connections per executor, a process stays below 4,096 open files.</summary>
    private const int ExecutorsPerProcess = 1250;

    public override string Title => $"links: {executors:#,0} simulated executors, {jobs:#,0} fires a second";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        await schedulers.StartAsync();
        report.Add(
            "without executors: RSS of the scheduler's node",
            Measures.ResidentMiB(schedulers.First.RunningProcessId),
            "MiB"
        );
        var since = Stopwatch.StartNew();
        List<SimulatedExecutors> crowds = [];
        try
        {
            // Start one process at a time, or the executors that have already joined would get no CPU.
            foreach (var some in Enumerable.Range(0, executors).Chunk(ExecutorsPerProcess))
            {
                crowds.Add(new SimulatedExecutors(node, some[0], some.Length));
                await crowds[^1].WaitForAllHellosAsync();
            }

            await schedulers.UntilUpAsync(executors);
            report.Add("from their start until all are admitted", since.Elapsed.TotalSeconds, "s");
            await MeasureIdleAsync(schedulers, crowds, report);
            foreach (var path in new[] { "api/nodes", "api/nodes?q=r7", "api/node-groups?by=rack", "nodes" })
                await MeasureRequestAsync(node, path, report);

            await schedulers.ApplyAsync(jobs, Math.Min(executors, SimulatedExecutors.Pools));
            await schedulers.MeasureAsync(report, "at work", jobs, timing.NextWindow());
            report.Add(
                "at work: RSS of the scheduler's node",
                Measures.ResidentMiB(schedulers.First.RunningProcessId),
                "MiB"
            );
            await MeasureFailoverAsync(schedulers, crowds, report);
        }
        finally
        {
            foreach (var crowd in crowds)
                crowd.Dispose();
        }
    }

    private async Task MeasureIdleAsync(Schedulers schedulers, List<SimulatedExecutors> crowds, Report report)
    {
        await timing.SettleAsync();
        var meters = schedulers
            .All.Take(2)
            .Select(node => (node.RunningProcessId, Cpu: new CpuMeter(node.RunningProcessId)))
            .ToList();
        var simulating = crowds.ConvertAll(crowd => new CpuMeter(crowd.ProcessId));
        await timing.WaitForMeasurementAsync();
        report.Add("idle: CPU of all simulated executors, of one core", simulating.Sum(cpu => cpu.Cores) * 100, "%");
        foreach (var (name, (process, cpu)) in new[] { "the scheduler's node", "another scheduler node" }.Zip(meters))
        {
            report.Add($"idle: CPU of {name}, of one core", cpu.Cores * 100, "%");
            report.Add($"idle: RSS of {name}", Measures.ResidentMiB(process), "MiB");
        }
    }

    private async Task MeasureFailoverAsync(Schedulers schedulers, List<SimulatedExecutors> crowds, Report report)
    {
        foreach (var crowd in crowds)
            await crowd.ResetHellosAsync();
        // Extend the window past the attempts that were armed before the failover.
        var window = new Timing(TimeSpan.Zero, timing.Seconds + (int)timing.Settle.TotalSeconds).NextWindow();
        await window.WaitForStartAsync();
        var since = Stopwatch.StartNew();
        await schedulers.First.KillAsync();
        foreach (var crowd in crowds)
            await crowd.WaitForAllHellosAsync();
        report.Add("from kill -9 until the next scheduler has reached all", since.Elapsed.TotalSeconds, "s");
        await window.WaitForEndAsync();
        await schedulers.ReportRunsAsync(report, "takeover", jobs, window);
        report.Add("takeover: executors that are up", await schedulers.CountUpAsync(), exactly: executors);
    }

    private static async Task MeasureRequestAsync(NodeUnderTest node, string path, Report report)
    {
        List<double> millis = [];
        while (millis.Count < 5)
        {
            var since = Stopwatch.StartNew();
            await node.Http.GetByteArrayAsync(path);
            millis.Add(since.Elapsed.TotalMilliseconds);
        }

        report.Add($"GET /{path}", Measures.Percentile([.. millis.Order()], 0.5), "ms");
    }
}
