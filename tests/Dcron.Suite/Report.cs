using System.Collections.Concurrent;

namespace Dcron.Suite;

/// <summary>Prints results as they arrive, and finally the stage times, slowest specs, skips, failures and
/// totals.</summary>
internal sealed class Report
{
    private readonly ConcurrentQueue<Result> results = [];
    private readonly List<string> stages = [];

    /// <summary>Runs the given tasks concurrently as one stage, and records the stage's duration.</summary>
    /// <returns>True if nothing has failed so far.</returns>
    public async Task<bool> RunStageAsync(string name, params Func<Task>[] lanes)
    {
        Console.WriteLine($"== {name}");
        var since = TimeProvider.System.GetTimestamp();
        var before = CpuTicks.Read();
        await Task.WhenAll(lanes.Select(lane => lane()));
        var seconds = TimeProvider.System.GetElapsedTime(since).TotalSeconds;

        // CPU usage shows whether a stage is waiting or computing.
        var cpu = before.BusyPercentSince() is { } busy ? $", {busy, 3} % CPU" : "";
        stages.Add($"{seconds, 6:0} s{cpu}: {name}");
        return results.All(result => result.Failed == 0);
    }

    public void Add(Result result)
    {
        results.Enqueue(result);
        var counts = result is { Passed: 0, Failed: 0, Skips: [] }
            ? ""
            : $"{result.Passed} passed, {result.Failed} failed, {result.Skips.Count} skipped, ";
        Console.WriteLine($"{result.Name}: {counts}{result.Duration.TotalSeconds:0} s");
    }

    /// <returns>The exit code.</returns>
    public int Finish()
    {
        PrintSection("Stages", stages);
        var specs = results.SelectMany(result => result.Specs).OrderByDescending(spec => spec.Seconds).Take(15);
        PrintSection("Slowest specs", specs.Select(spec => $"{spec.Seconds, 6:0} s: {spec.Name}"));
        var skips = results.SelectMany(result => result.Skips).ToList();
        PrintSection("Skipped", skips.CountBy(reason => reason).Select(reason => $"{reason.Value, 6}: {reason.Key}"));

        // Failures come last, for readers who see only the end of the output.
        var failures = results.SelectMany(result => result.Failures).ToList();
        foreach (var line in failures.SelectMany(failure => $"\n{failure}".Split('\n')))
            Console.WriteLine(line[..Math.Min(line.Length, 400)]);
        foreach (var failure in failures)
            Console.WriteLine($"FAILED {failure.Split('\n', ';')[0]}");

        // It is also a failure if nothing ran.
        var passed = results.Sum(result => result.Passed);
        var failed = results.Sum(result => result.Failed);
        if (passed + failed == 0)
            failed = 1;
        Console.WriteLine($"{passed} passed, {failed} failed, {skips.Count} skipped");
        return failed == 0 ? 0 : 1;
    }

    private static void PrintSection(string title, IEnumerable<string> lines)
    {
        if (lines.ToList() is { Count: > 0 } all)
            Console.WriteLine($"{title}:\n{string.Join('\n', all)}");
    }
}
