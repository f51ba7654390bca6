using System.Diagnostics;

namespace Dcron.Benchmarks;

/// <summary>Measures what thousands of simulated linked executors cost the scheduler nodes: idle, under load and during
/// a failover.</summary>
internal sealed class LinkedExecutors(int executorCount, int jobCount, Timing timing) : Scenario
{
    /// <summary>With three connections per executor, a process stays below 4,096 open files.</summary>
    private const int ExecutorsPerProcess = 1250;

    /// <summary>A second is on time if all its due times ran, with a p99 lateness below the jobs' interval.</summary>
    private const int OnTimeMillis = 1000;

    public override string Title => $"links: {executorCount:#,0} simulated executors, {jobCount:#,0} fires a second";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await using var schedulers = new Schedulers(node);
        await schedulers.StartAsync();
        report.AddFigure(
            "without executors: RSS of the scheduler's node",
            ProcessStats.ReadResidentMiB(schedulers.FirstNode.RunningProcessId),
            "MiB"
        );
        var since = Stopwatch.StartNew();
        List<SimulatedExecutors> crowds = [];
        try
        {
            // Start one process at a time, or the executors that have already joined would get no CPU.
            foreach (var some in Enumerable.Range(0, executorCount).Chunk(ExecutorsPerProcess))
            {
                crowds.Add(new SimulatedExecutors(node));
                await crowds[^1].StartAsync(some[0], some.Length);
                await crowds[^1].WaitForAllHellosAsync();
            }

            await schedulers.WaitForExecutorsUpAsync(executorCount);
            report.AddFigure("from their start until all are admitted", since.Elapsed.TotalSeconds, "s");
            await MeasureIdleAsync(schedulers, crowds, report);
            foreach (var path in new[] { "api/nodes", "api/nodes?q=r7", "api/node-groups?by=rack", "nodes" })
                await MeasureRequestAsync(node, path, report);

            await schedulers.CreateNoopJobsAsync(jobCount, Math.Min(executorCount, SimulatedExecutors.PoolCount));
            var window = timing.CreateNextWindow();
            await schedulers.MeasureCpuAsync(report, "at work", jobCount, window);
            report.AddFigure(
                "at work: RSS of the scheduler's node",
                ProcessStats.ReadResidentMiB(schedulers.FirstNode.RunningProcessId),
                "MiB"
            );
            await MeasureFailoverAsync(node, schedulers, crowds, report);
            // Counted last, because polling the timeline would add to the load just before the failover.
            await schedulers.ReportRunsAsync(report, "at work", jobCount, window);
        }
        finally
        {
            foreach (var crowd in crowds)
                crowd.Dispose();
        }
    }

    private async Task MeasureIdleAsync(Schedulers schedulers, List<SimulatedExecutors> crowds, Report report)
    {
        await timing.WaitForWarmUpAsync();
        var meters = schedulers
            .AllNodes.Take(2)
            .Select(node => (node.RunningProcessId, Cpu: new CpuMeter(node.RunningProcessId)))
            .ToList();
        var simulating = crowds.ConvertAll(crowd => new CpuMeter(crowd.ProcessId));
        await timing.WaitForMeasurementAsync();
        report.AddFigure(
            "idle: CPU of all simulated executors, of one core",
            simulating.Sum(cpu => cpu.AverageCoresUsed) * 100,
            "%"
        );
        foreach (var (name, (process, cpu)) in new[] { "the scheduler's node", "another scheduler node" }.Zip(meters))
        {
            report.AddFigure($"idle: CPU of {name}, of one core", cpu.AverageCoresUsed * 100, "%");
            report.AddFigure($"idle: RSS of {name}", ProcessStats.ReadResidentMiB(process), "MiB");
        }
    }

    private async Task MeasureFailoverAsync(
        NodeUnderTest node,
        Schedulers schedulers,
        List<SimulatedExecutors> crowds,
        Report report
    )
    {
        foreach (var crowd in crowds)
            await crowd.ResetHellosAsync();
        // Lengthen the window, so that it also covers due times that were not yet armed when the failover began.
        var window = new Timing(
            TimeSpan.Zero,
            timing.MeasurementSeconds + (2 * (int)timing.WarmUpTime.TotalSeconds)
        ).CreateNextWindow();
        await window.WaitForStartAsync();
        var since = Stopwatch.StartNew();
        await schedulers.FirstNode.KillAsync();
        foreach (var crowd in crowds)
            await crowd.WaitForAllHellosAsync();
        report.AddFigure("from kill -9 until the next scheduler has reached all", since.Elapsed.TotalSeconds, "s");
        await window.WaitForEndAsync();
        await schedulers.ReportRunsAsync(report, "takeover", jobCount, window);
        var seconds = await History.GetTimelineAsync(node, window, stepSeconds: 1);
        var lateFor =
            1 + seconds.FindLastIndex(s => s.SucceededCount < jobCount || s.LatenessP99Millis >= OnTimeMillis);
        var recovery = lateFor < seconds.Count ? lateFor : double.PositiveInfinity;
        report.AddFigure("takeover: from kill -9 until on time again", recovery, "s", below: 16);
        report.AddFigure(
            "takeover: executors that are up",
            await schedulers.CountExecutorsUpAsync(),
            exactly: executorCount
        );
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

        report.AddFigure($"GET /{path}", ProcessStats.Percentile([.. millis.Order()], 0.5), "ms");
    }
}
