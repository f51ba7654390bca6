using System.Diagnostics;
using System.Globalization;

namespace Dcron.Suite;

internal static class Dotnet
{
    private const string LimitVariable = "DCRON_TEST_MINUTES";

    /// <summary>A test that waits on a fake clock can hang forever. The runner's log names it, and this ends it.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(
        int.TryParse(Environment.GetEnvironmentVariable(LimitVariable), CultureInfo.InvariantCulture, out var minutes) && minutes > 0 ? minutes : 30);

    /// <summary>Where a project lies that was built as this program was, for Debug or for Release.</summary>
    public static string ProgramOf(string project, string folder = "tests") =>
        Path.Combine(folder, project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net10.0", project + ".dll");

    /// <summary>What it writes goes to a log among the results: several run at once, and nodes within tests are talkative.</summary>
    /// <returns>Null where it ended with 0; else its last lines.</returns>
    public static async Task<string?> RunAsync(string name, params string[] arguments)
    {
        var path = Path.Combine(TestProject.Results, name.Split(' ')[0] + ".log");
        var start = new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false, RedirectStandardOutput = true, RedirectStandardError = true };
        // Nodes and jobs would inherit it, and tests check their DCRON_ variables.
        start.Environment.Remove(LimitVariable);
        using var process = Process.Start(start)!;
        await using (var log = TextWriter.Synchronized(new StreamWriter(path) { AutoFlush = true }))
        {
            var copied = Task.WhenAll(CopyAsync(process.StandardOutput, log), CopyAsync(process.StandardError, log));
            await process.WaitForExitAsync().WaitAsync(Limit, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!process.HasExited)
            {
                await log.WriteLineAsync($"Killed after {Limit.TotalMinutes} minutes. On a slow machine, set {LimitVariable} to a higher limit.");
                process.Kill(entireProcessTree: true);
                await process.WaitForExitAsync();
            }

            // A server that it has left behind, such as the compiler's, may hold the pipes open.
            await copied.WaitAsync(TimeSpan.FromSeconds(2), TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (process.ExitCode == 0) return null;
        return string.Join('\n', [$"{name} ended with {process.ExitCode}; the end of {path}:", .. File.ReadLines(path).TakeLast(Result.LinesOfAFailure - 1)]);
    }

    /// <summary>A program that counts as one test. One that could not run has failed as well.</summary>
    public static async Task<Result> CountAsync(string name, params string[] arguments)
    {
        var since = TimeProvider.System.GetTimestamp();
        var failure = await RunAsync(name, arguments);
        var took = TimeProvider.System.GetElapsedTime(since);
        return failure is null ? new Result(name, 1, 0, took) : new Result(name, 0, 1, took) { Failures = [failure] };
    }

    private static Task CopyAsync(StreamReader from, TextWriter to) => Task.Factory.StartNew(
        () => { while (from.ReadLine() is { } line) to.WriteLine(line); }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
