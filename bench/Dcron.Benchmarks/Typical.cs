namespace Dcron.Benchmarks;

/// <summary>Measures the workload that most users have: shell jobs that are minutes or hours apart, so that no two runs
/// share a commit. A second window, in which nothing is due, separates the cost of a run from that of idling.</summary>
internal sealed class Typical(Timing timing) : Scenario
{
    public const int SecondsBetweenRuns = 4;

    /// <summary>The period for each fourth second of the minute. A period of N minutes has N jobs, which take turns.
    /// That makes 500 jobs, and the same load in every window.</summary>
    private static readonly int[] PeriodsInMinutes = [1, 5, 60, 1, 30, 120, 1, 5, 60, 1, 30, 120, 1, 5, 60];

    public override string Title =>
        $"typical: {PeriodsInMinutes.Sum()} shell jobs, measured for {timing.MeasurementSeconds} s";

    private static IEnumerable<string> Schedules =>
        PeriodsInMinutes.SelectMany(
            (period, index) =>
                Enumerable
                    .Range(0, period)
                    .Select(minute =>
                        period < 60
                            ? $"{index * SecondsBetweenRuns} {minute}/{period} * * * *"
                            : $"{index * SecondsBetweenRuns} {minute % 60} {minute / 60}/{period / 60} * * *"
                    )
        );

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        if (timing.MeasurementSeconds % SecondsBetweenRuns != 0)
            throw new BenchException($"--seconds must be a multiple of {SecondsBetweenRuns}");

        await using var receiver = new Receiver();
        await receiver.StartAsync();
        await DcronContender.StartSecuredNodeAsync(node, storeSettings: [], receiver.Url);
        var (window, busy) = await ApplyAndMeasureAsync(node, Schedules);
        report.AddFigure("RSS, shims included", ProcessStats.ReadResidentMiB(node.RunningProcessId), "MiB");
        report.AddFigure(
            "private memory, shims included",
            ProcessStats.ReadPrivateResidentMiB(node.RunningProcessId),
            "MiB"
        );

        var inHalfADay = $"0 {TimeProvider.System.GetUtcNow().AddHours(12).Hour} * * *";
        var (_, idle) = await ApplyAndMeasureAsync(node, Schedules.Select(_ => inHalfADay));
        var due = window.DurationSeconds / SecondsBetweenRuns;
        var runs = await History.GetRunStatisticsAsync(node, window);
        report.AddFigure("due times that ran and are in the history", runs.SucceededCount, exactly: due);
        report.AddFigure("lateness p50", runs.LatenessP50Millis, "ms");
        report.AddFigure("lateness max", runs.MaxLatenessMillis, "ms");
        report.AddFigure("CPU per run, with the shell and the idle time", busy.CpuSeconds * 1000 / due, "ms");
        report.AddFigure("CPU of one core while idle", idle.CpuSeconds * 100 / window.DurationSeconds, "%");
        report.AddFigure("CPU per run, above idle", (busy - idle).CpuSeconds * 1000 / due, "ms");
        report.AddFigure("written per run, with the idle writes", busy.BytesWritten / due, "B");
        report.AddFigure("written while idle", idle.BytesWritten / window.DurationSeconds, "B/s");
        report.AddFigure("written per run, above idle", (busy - idle).BytesWritten / due, "B", below: 40_000);
    }

    private async Task<(Window Window, ProcessResourceUsage Usage)> ApplyAndMeasureAsync(
        NodeUnderTest node,
        IEnumerable<string> schedules
    )
    {
        await Jobs.ApplyAsync(
            node,
            schedules.Select(
                (schedule, job) =>
                    (
                        $"shell-{job:000}",
                        $$"""{"schedule": "{{schedule}}", "work": {"kind": "shell", "command": "echo hello"} }"""
                    )
            )
        );
        var window = timing.CreateNextWindow();
        await window.WaitForStartAsync();
        var before = ProcessResourceUsage.ForProcess(node.RunningProcessId);
        await window.WaitForEndAsync();
        return (window, ProcessResourceUsage.ForProcess(node.RunningProcessId) - before);
    }
}
