namespace Dcron.Benchmarks;

/// <summary>
/// Measures how many shells per second a bare loop runs, then schedules a fraction of that rate on a node and counts
/// completions.
/// </summary>
/// <param name="maxJobs">The maximum number of jobs, however fast the loop is.</param>
internal sealed class Shells(int maxJobs, Timing timing) : Scenario
{
    private const string Command = "echo hello";
    private const string AttemptsEndedMetric = "dcron_attempts_ended_total";

    /// <summary>Percentages of the bare loop's rate. The offered load is only slightly above the target, because
    /// planning runs that never start wastes CPU.</summary>
    private const int TargetPercentOfBaseline = 75,
        OfferedPercentOfBaseline = 80;

    public override string Title =>
        $"shell: sh -c '{Command}' by a bare loop and by a node, {timing.MeasurementSeconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        var before = ProcessStats.ReadCpuSecondsWithChildren(Environment.ProcessId);
        var since = TimeProvider.System.GetTimestamp();
        var count = await BareSpawn.CountCompletedShellsAsync(
            Command,
            TimeSpan.FromSeconds(timing.MeasurementSeconds),
            maxJobs * (long)timing.MeasurementSeconds
        );
        var bare = count / TimeProvider.System.GetElapsedTime(since).TotalSeconds;
        report.AddFigure("bare loop", bare, "/s");
        report.AddFigure(
            "bare loop: CPU a run, the shell included",
            (ProcessStats.ReadCpuSecondsWithChildren(Environment.ProcessId) - before) * 1000 / count,
            "ms"
        );

        await node.StartAsync();
        const string job =
            $$"""{"schedule": "{{Jobs.EverySecondSchedule}}", "work": {"kind": "shell", "command": "{{Command}}"} }""";
        var jobs = Math.Min(maxJobs, (int)(bare * OfferedPercentOfBaseline / 100) + 1);
        report.AddFigure("due on the node", jobs, "/s");
        await Jobs.ApplyAsync(node, Enumerable.Range(0, jobs).Select(i => ($"shell-{i:000000}", job)));
        await node.UntilAsync("a shell has run", TimeSpan.FromMinutes(1), async () =>
            (await node.Http.GetStringAsync("metrics")).Contains(AttemptsEndedMetric, StringComparison.Ordinal)
        );
        var window = timing.CreateNextWindow();
        await window.WaitForStartAsync();
        var first = await Metrics.ScrapeAsync(node);
        var own = new CpuMeter(node.RunningProcessId);
        var all = ProcessStats.ReadCpuSecondsWithChildren(node.RunningProcessId);
        var shims = ProcessStats.FindShims(node.RunningProcessId);
        var ofShims = shims.Select(shim => new CpuMeter(shim)).ToList();
        await window.WaitForEndAsync();
        var rate = (await Metrics.ScrapeAsync(node)).GetRateSince(first, AttemptsEndedMetric, "Succeeded");
        report.AddFigure("node", rate, "/s");
        report.AddFigure(
            "node: CPU a run, the shell included",
            (ProcessStats.ReadCpuSecondsWithChildren(node.RunningProcessId) - all)
                * 1000
                / rate
                / timing.MeasurementSeconds,
            "ms"
        );
        report.AddFigure("node: of that its own and its shims'", own.AverageCoresUsed * 1000 / rate, "ms");
        report.AddFigure("node: RSS, shims included", ProcessStats.ReadResidentMiB(node.RunningProcessId), "MiB");
        report.AddFigure(
            "node: PSS, shims included",
            ProcessStats.ReadProportionalSetMiB(node.RunningProcessId),
            "MiB"
        );
        report.AddFigure("shims", shims.Count);
        if (shims.Count > 0)
        {
            report.AddFigure(
                "shims: their own CPU a run",
                ofShims.Sum(meter => meter.AverageCoresUsed) * 1000 / rate,
                "ms"
            );
            report.AddFigure("shims: RSS", shims.Sum(ProcessStats.ReadResidentMiB), "MiB");
            // The target applies to PSS, because a shim's RSS includes the runtime files that it shares with the node.
            report.AddFigure("shims: PSS", shims.Sum(ProcessStats.ReadProportionalSetMiB), "MiB", below: 40);
        }

        report.AddFigure("node to bare loop", rate / bare * 100, "%", atLeast: TargetPercentOfBaseline);
    }
}
