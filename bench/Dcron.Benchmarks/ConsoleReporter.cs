namespace Dcron.Benchmarks;

/// <summary>Prints the results to the console.</summary>
internal static class ConsoleReporter
{
    private const int LogLinesShown = 5;

    public static void Print(Machine machine)
    {
        Console.WriteLine($"Dcron {machine.Dcron}, {machine.DotNet}");
        Console.WriteLine(
            $"{machine.Cores} cores of {machine.Cpu}, {machine.MemoryGiB:0.0} GiB, Linux {machine.Kernel}, load average {machine.LoadAverage:0.0}"
        );
        Console.WriteLine(
            $"data in {machine.Folder} ({machine.FileSystem}): a write is on the disk after {machine.FlushMillis:0.00} ms (median)"
        );
    }

    public static void Print(Figure figure)
    {
        var verdict = figure.Met switch
        {
            null => "",
            true => $"  ({figure.Target}: met)",
            false => $"  ({figure.Target}: MISSED)",
        };
        Console.WriteLine($"{figure.ValueText, 12} {figure.Unit, -4} {figure.Name}{verdict}");
    }

    public static void Print(string note) => Console.WriteLine($"  {note}");

    public static void PrintFooter(Report report)
    {
        if (report.Failure is { } failure)
            Console.WriteLine($"  NOT MEASURED to the end: {failure}");
        var others =
            report.OtherCores <= BackgroundLoadMeter.MaxBackgroundCores
                ? ""
                : ": DISTURBED, measure again on a quiet machine";
        Console.WriteLine($"  other programs used {report.OtherCores:0.00} cores meanwhile{others}");
        if (report.NodeLog.Count == 0)
            return;
        Console.WriteLine($"  the nodes logged {report.NodeLog.Count} lines, first:");
        foreach (var line in report.NodeLog.Take(LogLinesShown))
            Console.WriteLine($"    {line}");
    }
}
