using Dcron.Core.Primitives;

namespace Dcron.Benchmarks;

/// <summary>Measures the memory of many daily jobs, and their recovery time after a restart. Each partition also has a
/// canary job that is due every second. Its first start after a restart shows that the partition is scheduling
/// again.</summary>
internal sealed class ManyJobsScenario(int jobCount, TimeSpan warmUpTime) : Scenario
{
    private const int SecondsPerDay = 24 * 60 * 60;
    private const int PartitionCount = 8;
    private const double MaxResidentMiB = 1536;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    private readonly IReadOnlyList<string> canaryJobs =
    [
        .. Enumerable.Range(0, PartitionCount).Select(FindCanaryJobName),
    ];

    public override string Title => $"many: {jobCount:#,0} jobs due once a day";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        var cpu = new CpuMeter(node.RunningProcessId);
        var daily = Enumerable
            .Range(0, jobCount)
            .Select(i =>
                (
                    $"daily-{i:000000}",
                    Jobs.CreateNoopJobJson(CreateDailySchedule((int)((long)i * SecondsPerDay / jobCount)))
                )
            );
        report.AddFigure("apply", (await Jobs.ApplyAsync(node, daily)).TotalSeconds, "s", below: 60);
        report.AddFigure("apply: CPU of the node", cpu.CpuSecondsUsed, "s");
        await Jobs.PutAsync(node, PartitionCount, i => (canaryJobs[i], Jobs.CreateNoopJobJson("* * * * * *")));
        await Task.Delay(warmUpTime, TimeProvider.System);
        ReportMemory(report, node, "with all jobs");
        report.AddFigure("databases", node.StoredMiB, "MiB");

        report.AddFigure("stop by SIGTERM", (await node.StopAsync()).TotalSeconds, "s");
        await MeasureRecoveryAsync(report, node, "after SIGTERM");
        await node.KillAsync();
        await MeasureRecoveryAsync(report, node, "after kill -9");
    }

    private async Task MeasureRecoveryAsync(Report report, NodeUnderTest node, string when)
    {
        var launched = TimeProvider.System.GetUtcNow();
        report.AddFigure($"{when}: ready", (await node.StartAsync()).TotalSeconds, "s");
        var last = launched;
        foreach (var witness in canaryJobs)
            if (await WaitForFirstStartAsync(node, witness, launched) is var first && first > last)
                last = first;
        report.AddFigure(
            $"{when}: all partitions start work",
            (last - launched).TotalSeconds,
            "s",
            below: jobCount <= 100_000 ? 4 : 10
        );
        report.AddFigure(
            $"{when}: CPU of the node until that was seen",
            ProcessStats.ReadCpuSeconds(node.RunningProcessId),
            "s"
        );

        await node.UntilAsync("jobs are listed", WaitTimeout, async () =>
            (await node.Http.GetAsync("api/jobs?limit=1")).IsSuccessStatusCode
        );
        report.AddFigure($"{when}: jobs listed", await Jobs.CountAsync(node), "", exactly: jobCount + PartitionCount);
        report.AddFigure(
            $"{when}: all jobs have been listed",
            (TimeProvider.System.GetUtcNow() - launched).TotalSeconds,
            "s"
        );
        ReportMemory(report, node, when);
    }

    private static async Task<DateTimeOffset> WaitForFirstStartAsync(
        NodeUnderTest node,
        string witness,
        DateTimeOffset launched
    )
    {
        var starts = new List<DateTimeOffset>();
        await node.UntilAsync($"{witness} has run", WaitTimeout, async () =>
        {
            starts.AddRange(
                (await History.GetStartTimesAsync(node, witness)).SelectMany(all => all).Where(at => at >= launched)
            );
            return starts.Count > 0;
        });
        return starts.Min();
    }

    private static void ReportMemory(Report report, NodeUnderTest node, string when)
    {
        report.AddFigure(
            $"RSS {when}",
            ProcessStats.ReadResidentMiB(node.RunningProcessId),
            "MiB",
            below: MaxResidentMiB
        );
        report.AddFigure(
            $"RSS {when}, peak",
            ProcessStats.ReadPeakResidentMiB(node.RunningProcessId),
            "MiB",
            below: MaxResidentMiB
        );
    }

    private static string CreateDailySchedule(int second) => $"{second % 60} {second / 60 % 60} {second / 3600} * * *";

    private static string FindCanaryJobName(int partition) =>
        Enumerable
            .Range(0, int.MaxValue)
            .Select(i => $"witness-{i}")
            .First(name => JobId.Parse(name).GetPartition(PartitionCount) == partition);
}
