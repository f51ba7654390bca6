namespace Dcron.Benchmarks;

/// <summary>Measures a node that replaces cron, while no line of its crontab is due.</summary>
internal sealed class Idle(int lineCount, Timing timing) : Scenario
{
    public override string Title =>
        $"idle: a crontab of {lineCount:#,0} lines, measured for {timing.MeasurementSeconds} s";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        // One line runs at the start, so that the node has loaded everything that a run needs.
        var minute = TimeProvider.System.GetLocalNow().AddMinutes(30).Minute;
        var crontab = node.GetFilePath("crontab");
        await File.WriteAllLinesAsync(
            crontab,
            Enumerable
                .Range(0, lineCount)
                .Select(line => $"{(line == 0 ? "@reboot" : $"{minute} * * * *")} true {line}")
        );
        // This setting is all that dcrond --crontab sets.
        await node.StartAsync($"dcron.crontabs.file={crontab}");
        await timing.WaitForWarmUpAsync();

        var process = node.RunningProcessId;
        var cpu = new CpuMeter(process);
        report.AddFigure("wake-ups, shims included", await MeasureWakeUpRateAsync(process), "/s", below: 60);
        report.AddFigure("CPU of one core, shims included", cpu.AverageCoresUsed * 100, "%", below: 0.5);
        report.AddFigure(
            "private memory, shims included",
            ProcessStats.ReadPrivateResidentMiB(process),
            "MiB",
            baselineRatioBelow: 0.7
        );
        var shims = ProcessStats.FindShims(process);
        report.AddFigure("private memory of the shims", shims.Sum(ProcessStats.ReadPrivateResidentMiB), "MiB");
        report.AddFigure("shims", shims.Count);
        report.AddFigure("RSS, shims included", ProcessStats.ReadResidentMiB(process), "MiB");
        report.AddFigure("jobs listed afterwards", await Jobs.CountAsync(node), exactly: lineCount);
    }

    // A thread's counters vanish when it exits, so they are read every second.
    private async Task<double> MeasureWakeUpRateAsync(int process)
    {
        var since = TimeProvider.System.GetTimestamp();
        var switchesByThread = ProcessStats.ReadContextSwitchesByThread(process);
        var before = switchesByThread.Values.Sum();
        for (var second = 0; second < timing.MeasurementSeconds; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System);
            foreach (var (thread, count) in ProcessStats.ReadContextSwitchesByThread(process))
                switchesByThread[thread] = count;
        }

        return (switchesByThread.Values.Sum() - before) / TimeProvider.System.GetElapsedTime(since).TotalSeconds;
    }
}
