using System.Diagnostics;

namespace Dcron.Suite;

internal static class Dotnet
{
    /// <summary>Where a project lies that was built as this program was, for Debug or for Release.</summary>
    public static string ProgramOf(string project, string folder = "tests") =>
        Path.Combine(folder, project, "bin", new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name, "net10.0", project + ".dll");

    /// <returns>Whether it ended with 0.</returns>
    public static async Task<bool> RunAsync(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { UseShellExecute = false })!;
        await process.WaitForExitAsync();
        return process.ExitCode == 0;
    }

    /// <summary>A program that counts as one test. One that could not run has failed as well.</summary>
    public static async Task<Result> CountAsync(string name, params string[] arguments)
    {
        var since = TimeProvider.System.GetTimestamp();
        var passed = await RunAsync(arguments) ? 1 : 0;
        return new Result(name, passed, 1 - passed, TimeProvider.System.GetElapsedTime(since));
    }
}
