using Dcron.Benchmarks;

if (args is [SimulatedExecutors.ChildProcessCommand, var first, var count, .. var set])
    return SimulatedExecutors.RunChildProcess(int.Parse(first), int.Parse(count), set);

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
    for (var run = 0; run < options.RepeatCount; run++)
    {
        Console.WriteLine($"\n{scenario.Title} ...");
        reports.Add(await scenario.MeasureAsync(options.NodeSettings));
        ConsoleReporter.PrintFooter(reports[^1]);
    }

    if (options.RepeatCount == 1)
        continue;
    reports.Add(Report.FromMedians(reports[^options.RepeatCount..]));
    Console.WriteLine($"\n{reports[^1].Title}");
    reports[^1].Figures.ForEach(ConsoleReporter.Print);
    reports[^1].Notes.ForEach(ConsoleReporter.Print);
    ConsoleReporter.PrintFooter(reports[^1]);
}

Console.WriteLine($"\nWritten to {ResultFile.Write(machine, options.NodeSettings, reports)}");
foreach (var failed in reports.Where(r => r.Failure is not null))
    Console.WriteLine($"NOT MEASURED: {failed.Title}: {failed.Failure}");
return reports.TrueForAll(r => r.Failure is null) ? 0 : 1;
