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

    /// <summary>
    /// Percentages of the bare loop's rate. The offered load is only slightly above the target, because planning runs
    /// that never start wastes CPU.
    /// </summary>
    private const int TargetPercent = 75,
        OfferedPercent = 80;

    public override string Title => $"shell: sh -c '{Command}' by a bare loop and by a node, {timing.Seconds} s each";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        var before = Measures.CpuSecondsWithChildren(Environment.ProcessId);
        var since = TimeProvider.System.GetTimestamp();
        var count = await BareSpawn.CountAsync(
            Command,
            TimeSpan.FromSeconds(timing.Seconds),
            maxJobs * (long)timing.Seconds
        );
        var bare = count / TimeProvider.System.GetElapsedTime(since).TotalSeconds;
        report.Add("bare loop", bare, "/s");
        report.Add(
            "bare loop: CPU a run, the shell included",
            (Measures.CpuSecondsWithChildren(Environment.ProcessId) - before) * 1000 / count,
            "ms"
        );

        await node.StartAsync();
        const string job =
            $$"""{"schedule": "{{Jobs.EachSecond}}", "work": {"kind": "shell", "command": "{{Command}}"} }""";
        var jobs = Math.Min(maxJobs, (int)(bare * OfferedPercent / 100) + 1);
        report.Add("due on the node", jobs, "/s");
        await Jobs.ApplyAsync(node, Enumerable.Range(0, jobs).Select(i => ($"shell-{i:000000}", job)));
        await node.UntilAsync("a shell has run", TimeSpan.FromMinutes(1), async () =>
            (await node.Http.GetStringAsync("metrics")).Contains(AttemptsEndedMetric, StringComparison.Ordinal)
        );
        var window = timing.NextWindow();
        await window.WaitForStartAsync();
        var first = await Metrics.ReadAsync(node);
        var own = new CpuMeter(node.RunningProcessId);
        var all = Measures.CpuSecondsWithChildren(node.RunningProcessId);
        var shims = Measures.FindShims(node.RunningProcessId);
        var ofShims = shims.Select(shim => new CpuMeter(shim)).ToList();
        await window.WaitForEndAsync();
        var rate = (await Metrics.ReadAsync(node)).RateSince(first, AttemptsEndedMetric, "Succeeded");
        report.Add("node", rate, "/s");
        report.Add(
            "node: CPU a run, the shell included",
            (Measures.CpuSecondsWithChildren(node.RunningProcessId) - all) * 1000 / rate / timing.Seconds,
            "ms"
        );
        report.Add("node: of that its own and its shims'", own.Cores * 1000 / rate, "ms");
        report.Add("node: RSS, shims included", Measures.ResidentMiB(node.RunningProcessId), "MiB");
        report.Add("node: PSS, shims included", Measures.ProportionalMiB(node.RunningProcessId), "MiB");
        report.Add("shims", shims.Count);
        if (shims.Count > 0)
        {
            report.Add("shims: their own CPU a run", ofShims.Sum(meter => meter.Cores) * 1000 / rate, "ms");
            report.Add("shims: RSS", shims.Sum(Measures.ResidentMiB), "MiB");
            // RSS counts the runtime's files again, which the node has already mapped.
            report.Add("shims: PSS", shims.Sum(Measures.ProportionalMiB), "MiB", below: 40);
        }

        report.Add("node to bare loop", rate / bare * 100, "%", atLeast: TargetPercent);
    }
}
