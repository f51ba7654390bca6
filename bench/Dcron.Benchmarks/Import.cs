namespace Dcron.Benchmarks;

/// <summary>Creates distinct jobs spread over the day, first by <c>dcron crontab import</c> and then by HTTP.</summary>
internal sealed class Import(int jobCount) : Scenario
{
    private const int MinutesPerDay = 24 * 60;

    public override string Title => $"import: {jobCount:#,0} jobs spread over the day";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await MeasureCrontabImportAsync(node, report);
        await MeasureHttpImportAsync(node, report);
        report.AddFigure("RSS, peak", ProcessStats.ReadPeakResidentMiB(node.RunningProcessId), "MiB");
    }

    private async Task MeasureCrontabImportAsync(NodeUnderTest node, Report report)
    {
        var crontab = node.GetFilePath("crontab");
        await File.WriteAllLinesAsync(
            crontab,
            Enumerable
                .Range(0, jobCount)
                .Select(i => $"{GetMinuteOfDay(i) % 60} {GetMinuteOfDay(i) / 60} * * * true {i}")
        );
        var cpu = new CpuMeter(node.RunningProcessId);
        var since = TimeProvider.System.GetTimestamp();
        using var dcron = node.Launch(
            "dcron.dll",
            ["--endpoint", node.Endpoint.ToString(), "crontab", "import", "--timezone", "UTC", crontab]
        );
        var output = new List<string>();
        NodeUnderTest.CaptureOutput(dcron, line =>
        {
            lock (output)
                output.Add(line);
        });
        await dcron.WaitForExitAsync();
        var took = TimeProvider.System.GetElapsedTime(since).TotalSeconds;
        if (dcron.ExitCode != 0)
            throw new BenchException(
                $"dcron crontab import ended with {dcron.ExitCode}: {string.Join(" | ", output.TakeLast(3))}"
            );

        report.AddFigure("dcron crontab import", took, "s", below: jobCount <= 10_000 ? 10 : null);
        report.AddFigure("CPU of the node meanwhile", cpu.CpuSecondsUsed, "s");
        report.AddFigure("jobs listed afterwards", await Jobs.CountAsync(node), "", exactly: jobCount);
    }

    private async Task MeasureHttpImportAsync(NodeUnderTest node, Report report)
    {
        var cpu = new CpuMeter(node.RunningProcessId);
        var since = TimeProvider.System.GetTimestamp();
        var millis = await Jobs.PutAsync(node, jobCount, i =>
            ($"http-{i:000000}", Jobs.CreateNoopJobJson($"{GetMinuteOfDay(i) % 60} {GetMinuteOfDay(i) / 60} * * *"))
        );
        report.AddFigure(
            $"PUT by {Jobs.MaxConcurrentRequests} connections",
            TimeProvider.System.GetElapsedTime(since).TotalSeconds,
            "s",
            below: jobCount <= 10_000 ? 10 : null
        );
        report.AddFigure("CPU of the node for the PUTs", cpu.CpuSecondsUsed, "s");
        report.AddFigure("answer to a PUT, p50", ProcessStats.Percentile(millis, 0.5), "ms");
        report.AddFigure("answer to a PUT, p99", ProcessStats.Percentile(millis, 0.99), "ms");
        report.AddFigure("jobs listed after both", await Jobs.CountAsync(node), "", exactly: 2 * jobCount);
    }

    private int GetMinuteOfDay(int i) => (int)((long)i * MinutesPerDay / jobCount);
}
