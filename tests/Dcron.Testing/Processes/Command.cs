using System.Diagnostics;

namespace Dcron.Testing.Processes;

public sealed record Command(string Program, params string[] Arguments)
{
    public string Folder { get; init; } = Repository.Root;

    /// <summary>Overrides of the test process's environment. A null value removes the variable.</summary>
    public Dictionary<string, string?> Variables { get; init; } = [];

    public TimeSpan ExitTimeout { get; init; } = Until.Patience;

    public RunningCommand Start()
    {
        var start = new ProcessStartInfo(Program, Arguments)
        {
            WorkingDirectory = Folder,
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Variables)
        {
            if (value is null)
                start.Environment.Remove(name);
            else
                start.Environment[name] = value;
        }
        return new RunningCommand(this, Process.Start(start)!);
    }

    public async Task<ProcessResult> RunAsync()
    {
        await using var running = Start();
        return await running.WaitForExitAsync();
    }

    /// <summary>Runs the command and asserts that it exits with 0.</summary>
    /// <returns>Its standard output.</returns>
    public async Task<string> OutputAsync()
    {
        var ended = await RunAsync();
        Assert.True(ended.ExitCode == 0, $"{this} ended with {ended.ExitCode}:\n{ended.CombinedOutput}");
        return ended.Output;
    }

    public override string ToString() => string.Join(' ', Arguments.Prepend(Program));
}

public sealed record ProcessResult(int ExitCode, string Output, string Errors)
{
    public string CombinedOutput => Output + Errors;
}
