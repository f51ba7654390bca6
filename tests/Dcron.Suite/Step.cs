using System.Diagnostics;

namespace Dcron.Suite;

/// <summary>One program of a stage. Its output goes to a log file, because steps run concurrently.</summary>
internal sealed record Step(string Name, string Program, string[] Arguments)
{
    public const string Logs = "artifacts/test-results";

    // This timeout ends a hanging build or fixture. Each test also has its own timeout.
    private static readonly TimeSpan StepTimeout =
        Environment.GetEnvironmentVariable("TEST_DEPTH") == "explore"
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromHours(1);

    /// <summary>Output lines that contain this text are also printed as progress.</summary>
    public string? ProgressMarker { get; init; }

    /// <summary>Creates a step that runs an already built project.</summary>
    public static Step ForProject(string name, string project, params string[] arguments) =>
        new(
            name,
            "dotnet",
            [Path.Combine(GetOutputDirectory(project), Path.GetFileName(project) + ".dll"), .. arguments]
        );

    public static string GetOutputDirectory(string project) => Path.Combine(project, "bin", "Release", "net11.0");

    /// <summary>Runs the step and counts it as one test, which passes on exit code 0.</summary>
    public async Task<Result> RunAsync()
    {
        var path = Path.Combine(Logs, Name + ".log");
        var since = TimeProvider.System.GetTimestamp();
        var start = new ProcessStartInfo(Program, Arguments)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Steps are short-lived, so tiered recompilation pays off only for the hottest methods.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "0x1000";
        // Every first call of a method restarts this delay, so tests and the compiler would rarely get past it.
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "0";
        if (Arguments is ["build", ..])
        {
            // The compiler needs throughput, not short pauses or a small heap.
            start.Environment["DOTNET_gcConcurrent"] = "0";
            start.Environment["DOTNET_GCDynamicAdaptationMode"] = "0";
            start.Environment["DOTNET_GCgen0size"] = "0x8000000";
        }

        using var process = Process.Start(start)!;
        await using (var log = TextWriter.Synchronized(new StreamWriter(path) { AutoFlush = true }))
        {
            var copied = Task.WhenAll(CopyAsync(process.StandardOutput, log), CopyAsync(process.StandardError, log));
            await process
                .WaitForExitAsync()
                .WaitAsync(StepTimeout, TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!process.HasExited)
            {
                await log.WriteLineAsync($"Killed after {StepTimeout.TotalMinutes} minutes.");
                process.Kill(entireProcessTree: true);
                await process.WaitForExitAsync();
            }

            // A server that the step left running, such as the compiler server, may hold the pipes open.
            await copied
                .WaitAsync(TimeSpan.FromSeconds(2), TimeProvider.System)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var took = TimeProvider.System.GetElapsedTime(since);
        if (process.ExitCode == 0)
            return new Result(Name, 1, 0, took);
        string[] failure =
        [
            $"{Name} exited with {process.ExitCode}; the end of {path}:",
            .. File.ReadLines(path).TakeLast(Result.MaxFailureLines - 1),
        ];
        return new Result(Name, 0, 1, took) { Failures = [string.Join('\n', failure)] };
    }

    private Task CopyAsync(StreamReader from, TextWriter to) =>
        Task.Factory.StartNew(
            () =>
            {
                while (from.ReadLine() is { } line)
                {
                    to.WriteLine(line);
                    if (ProgressMarker is not null && line.Contains(ProgressMarker, StringComparison.Ordinal))
                        Console.WriteLine(line.Split(" -> ")[0]);
                }
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
}
