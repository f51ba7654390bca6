using Dcron.Benchmarks;

if (args is [Crowd.Verb, var first, var count, .. var set]) return Crowd.Run(int.Parse(first), int.Parse(count), set);

var call = Call.Parse(args);
if (call.Ended is { } ended) return ended;
if (!OperatingSystem.IsLinux())
{
    Console.Error.WriteLine("bench: the measures are read from /proc, which only Linux has.");
    return Call.Usage;
}

var machine = Machine.Describe();
Printing.Print(machine);
var reports = new List<Report>();
foreach (var scenario in call.Scenarios)
{
    for (var run = 0; run < call.Runs; run++)
    {
        Console.WriteLine($"\n{scenario.Title} ...");
        reports.Add(await scenario.MeasureAsync(call.NodeSettings));
        Printing.Print(reports[^1]);
    }

    if (call.Runs == 1) continue;
    reports.Add(Report.MedianOf(reports[^call.Runs..]));
    Console.WriteLine($"\n{reports[^1].Title}");
    reports[^1].Figures.ForEach(Printing.Print);
    reports[^1].Notes.ForEach(Printing.Print);
    Printing.Print(reports[^1]);
}

Console.WriteLine($"\nWritten to {ResultFile.Write(machine, call.NodeSettings, reports)}");
foreach (var failed in reports.Where(r => r.Failure is not null)) Console.WriteLine($"NOT MEASURED: {failed.Title}: {failed.Failure}");
return reports.TrueForAll(r => r.Failure is null) ? 0 : 1;
