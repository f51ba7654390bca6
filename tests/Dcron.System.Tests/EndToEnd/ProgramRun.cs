using System.Diagnostics;
using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>The exit code and output of one run of a real executable.</summary>
public sealed record ProgramRun(int ExitCode, string Out, string Error)
{
    public string[] OutLines => Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public string[] ErrorLines => Error.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public JsonElement Json => JsonElement.Parse(Out);

    /// <summary>Runs the <c>dcron</c> in the test output directory.</summary>
    public static Task<ProgramRun> RunDcronAsync(string endpoint, string input, params string[] arguments) =>
        RunDotnetAsync(
            Path.Combine(AppContext.BaseDirectory, "dcron.dll"),
            input,
            new() { ["DCRON_ENDPOINT"] = endpoint, ["TZ"] = "UTC" },
            arguments
        );

    /// <summary>Runs a <c>dcrond</c> that is expected to exit by itself.</summary>
    public static Task<ProgramRun> RunDcrondAsync(params string[] arguments) =>
        RunDotnetAsync(TestNode.Program, "", [], arguments);

    public static Task<ProgramRun> RunAsync(string[] command) => RunAsync(command, "", []);

    private static Task<ProgramRun> RunDotnetAsync(
        string program,
        string input,
        Dictionary<string, string> environment,
        string[] arguments
    ) => RunAsync(["dotnet", program, .. arguments], input, environment);

    private static async Task<ProgramRun> RunAsync(
        string[] command,
        string input,
        Dictionary<string, string> environment
    )
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        using var process = Process.Start(start)!;
        try
        {
            var output = process.StandardOutput.ReadToEndAsync();
            var error = process.StandardError.ReadToEndAsync();
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
            await process.WaitForExitAsync().WaitAsync(Patience, TimeProvider.System);
            return new ProgramRun(process.ExitCode, await output, await error);
        }
        finally
        {
            if (!process.HasExited)
                process.Kill();
        }
    }
}
