using Dcron.Benchmarks;

if (args is [SimulatorProcess.Command, .. var set])
    return await SimulatorProcess.RunAsync(set);

var options = BenchOptions.Parse(args);
if (options.ExitCode is { } ended)
    return ended;
if (!OperatingSystem.IsLinux())
{
    Console.Error.WriteLine("bench: the measures are read from /proc, which only Linux has.");
    return BenchOptions.UsageExitCode;
}

var machine = Machine.DetectCurrent();
ConsoleReporter.Print(machine);
var reports = new List<Report>();
foreach (var scenario in options.Scenarios)
{
    List<Report> runs = [];
    List<Report> baselineRuns = [];
    // The builds alternate, so that a change in the machine's speed affects both.
    for (var run = 0; run < options.RepeatCount; run++)
    {
        if (options.Baseline is { } baseline)
            baselineRuns.Add(await MeasureAsync(scenario, $"baseline, {scenario.Title}", baseline));
        runs.Add(await MeasureAsync(scenario, scenario.Title, DcronBuild.Current));
    }

    var medians = Summarize(runs);
    if (baselineRuns.Count > 0)
        AddSummary(medians.CompareWith(Summarize(baselineRuns)));
}

Console.WriteLine($"\nWritten to {ResultFile.Write(machine, options.NodeSettings, reports)}");
foreach (var failed in reports.Where(r => r.Failure is not null))
    Console.WriteLine($"NOT MEASURED: {failed.Title}: {failed.Failure}");
return reports.TrueForAll(r => r.Failure is null) ? 0 : 1;

async Task<Report> MeasureAsync(Scenario scenario, string title, DcronBuild build)
{
    Console.WriteLine($"\n{title} ...");
    var report = await scenario.MeasureAsync(title, build, options.NodeSettings);
    ConsoleReporter.PrintFooter(report);
    reports.Add(report);
    return report;
}

Report Summarize(List<Report> runs) => runs is [var only] ? only : AddSummary(Report.FromMedians(runs));

Report AddSummary(Report summary)
{
    Console.WriteLine($"\n{summary.Title}");
    summary.Figures.ForEach(ConsoleReporter.Print);
    summary.Notes.ForEach(ConsoleReporter.Print);
    ConsoleReporter.PrintFooter(summary);
    reports.Add(summary);
    return summary;
}
