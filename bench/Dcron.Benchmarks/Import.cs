namespace Dcron.Benchmarks;

/// <summary>Creates distinct jobs spread over the day, first by <c>dcron crontab import</c> and then by HTTP.</summary>
internal sealed class Import(int jobs) : Scenario
{
    private const int MinutesPerDay = 24 * 60;

    public override string Title => $"import: {jobs:#,0} jobs spread over the day";

    protected override async Task RunAsync(NodeUnderTest node, Report report)
    {
        await node.StartAsync();
        await MeasureCrontabImportAsync(node, report);
        await MeasureHttpImportAsync(node, report);
        report.Add("RSS, peak", Measures.PeakResidentMiB(node.RunningProcessId), "MiB");
    }

    private async Task MeasureCrontabImportAsync(NodeUnderTest node, Report report)
    {
        var crontab = node.GetFilePath("crontab");
        await File.WriteAllLinesAsync(
            crontab,
            Enumerable.Range(0, jobs).Select(i => $"{GetMinuteOfDay(i) % 60} {GetMinuteOfDay(i) / 60} * * * true {i}")
        );
        var cpu = new CpuMeter(node.RunningProcessId);
        var since = TimeProvider.System.GetTimestamp();
        using var dcron = NodeUnderTest.Launch(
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

        report.Add("dcron crontab import", took, "s", below: jobs <= 10_000 ? 10 : null);
        report.Add("CPU of the node meanwhile", cpu.Seconds, "s");
        report.Add("jobs listed afterwards", await Jobs.CountAsync(node), "", exactly: jobs);
    }

    private async Task MeasureHttpImportAsync(NodeUnderTest node, Report report)
    {
        var cpu = new CpuMeter(node.RunningProcessId);
        var since = TimeProvider.System.GetTimestamp();
        var millis = await Jobs.PutAsync(node, jobs, i =>
            ($"http-{i:000000}", Jobs.Noop($"{GetMinuteOfDay(i) % 60} {GetMinuteOfDay(i) / 60} * * *"))
        );
        report.Add(
            $"PUT by {Jobs.Connections} connections",
            TimeProvider.System.GetElapsedTime(since).TotalSeconds,
            "s",
            below: jobs <= 10_000 ? 10 : null
        );
        report.Add("CPU of the node for the PUTs", cpu.Seconds, "s");
        report.Add("answer to a PUT, p50", Measures.Percentile(millis, 0.5), "ms");
        report.Add("answer to a PUT, p99", Measures.Percentile(millis, 0.99), "ms");
        report.Add("jobs listed after both", await Jobs.CountAsync(node), "", exactly: 2 * jobs);
    }

    private int GetMinuteOfDay(int i) => (int)((long)i * MinutesPerDay / jobs);
}
