using Dcron.Core.Primitives;

namespace Dcron.Benchmarks;

/// <summary>
/// Measures the memory of many daily jobs, and their recovery time after a restart. Each partition also has a canary
/// job that is due every second. Its first start after a restart shows that the partition is scheduling again.
/// </summary>
internal sealed class Many(int jobs, TimeSpan settleTime) : Scenario
{
    private const int SecondsPerDay = 24 * 60 * 60;
    private const int Partitions = 8;
    private const double MaxMiB = 1536;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    private readonly IReadOnlyList<string> canaryJobs = [.. Enumerable.Range(0, Partitions).Select(FindCanaryJobName)];

    public override string Title => $"many: {jobs:#,0} jobs due once a day";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        var cpu = new CpuMeter(node.RunningProcessId);
        var daily = Enumerable
            .Range(0, jobs)
            .Select(i => ($"daily-{i:000000}", Jobs.Noop(DailySchedule((int)((long)i * SecondsPerDay / jobs)))));
        report.Add("apply", (await Jobs.ApplyAsync(node, daily)).TotalSeconds, "s", below: 60);
        report.Add("apply: CPU of the node", cpu.Seconds, "s");
        await Jobs.PutAsync(node, Partitions, i => (canaryJobs[i], Jobs.Noop("* * * * * *")));
        await Task.Delay(settleTime, TimeProvider.System);
        AddMemory(report, node, "with all jobs");
        report.Add("databases", node.StoredMiB, "MiB");

        report.Add("stop by SIGTERM", (await node.StopAsync()).TotalSeconds, "s");
        await MeasureRecoveryAsync(report, node, "after SIGTERM");
        await node.KillAsync();
        await MeasureRecoveryAsync(report, node, "after kill -9");
    }

    private async Task MeasureRecoveryAsync(Report report, NodeUnderTest node, string when)
    {
        var launched = TimeProvider.System.GetUtcNow();
        report.Add($"{when}: ready", (await node.StartAsync()).TotalSeconds, "s");
        var last = launched;
        foreach (var witness in canaryJobs)
            if (await WaitForFirstStartAsync(node, witness, launched) is var first && first > last)
                last = first;
        report.Add(
            $"{when}: all partitions start work",
            (last - launched).TotalSeconds,
            "s",
            below: jobs <= 100_000 ? 4 : 10
        );
        report.Add($"{when}: CPU of the node until that was seen", Measures.CpuSeconds(node.RunningProcessId), "s");

        await node.UntilAsync("jobs are listed", WaitTimeout, async () =>
            (await node.Http.GetAsync("api/jobs?limit=1")).IsSuccessStatusCode
        );
        report.Add($"{when}: jobs listed", await Jobs.CountAsync(node), "", exactly: jobs + Partitions);
        report.Add(
            $"{when}: all jobs have been listed",
            (TimeProvider.System.GetUtcNow() - launched).TotalSeconds,
            "s"
        );
        AddMemory(report, node, when);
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

    private static void AddMemory(Report report, NodeUnderTest node, string when)
    {
        report.Add($"RSS {when}", Measures.ResidentMiB(node.RunningProcessId), "MiB", below: MaxMiB);
        report.Add($"RSS {when}, peak", Measures.PeakResidentMiB(node.RunningProcessId), "MiB", below: MaxMiB);
    }

    private static string DailySchedule(int second) => $"{second % 60} {second / 60 % 60} {second / 3600} * * *";

    private static string FindCanaryJobName(int partition) =>
        Enumerable
            .Range(0, int.MaxValue)
            .Select(i => $"witness-{i}")
            .First(name => JobId.Of(name).PartitionOf(Partitions) == partition);
}
