using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dcron.Testing.Processes;

/// <summary>A process that a test started. Disposing it kills the whole process tree.</summary>
public sealed class RunningCommand : INodeRun
{
    private readonly ConcurrentQueue<(bool IsError, string Text)> lines = new();
    private readonly Command command;
    private readonly Process process;
    private readonly Task outputReaders;

    public RunningCommand(Command command, Process process)
    {
        this.command = command;
        this.process = process;
        process.StandardInput.Close();
        outputReaders = Task.WhenAll(
            ReadAsync(process.StandardOutput, isError: false),
            ReadAsync(process.StandardError, isError: true)
        );
    }

    public int Id => process.Id;

    public bool HasEnded => process.HasExited;

    public int ExitCode => process.ExitCode;

    /// <summary>Standard output and error so far, in the order of their arrival.</summary>
    public string CombinedOutput => string.Concat(lines.Select(line => line.Text));

    /// <summary>Standard output so far.</summary>
    public string Out => GetText(isError: false);

    /// <summary>Waits until the process prints the text, and fails as soon as its output ends without it.</summary>
    public async Task WaitForOutputAsync(string text)
    {
        await Until.SeenAsync(
            $"'{text}' from {command}",
            () => Task.FromResult(CombinedOutput),
            said => outputReaders.IsCompleted || Has(said)
        );
        Assert.True(Has(CombinedOutput), $"{command} ended before it said '{text}':\n{CombinedOutput}");

        bool Has(string said) => said.Contains(text, StringComparison.Ordinal);
    }

    /// <param name="signal">A signal name, such as <c>STOP</c>.</param>
    public Task SignalAsync(string signal) => new Command("sh", "-c", $"kill -{signal} {Id}").RunAsync();

    /// <summary>Sends a signal and waits for the process to exit.</summary>
    public async Task<ProcessResult> StopAsync(string signal = "TERM", TimeSpan? within = null)
    {
        await SignalAsync(signal);
        return await WaitForExitAsync(within);
    }

    /// <summary>Kills this process but not its children, as a crash would.</summary>
    public Task<ProcessResult> KillAsync()
    {
        process.Kill();
        return WaitForExitAsync();
    }

    /// <summary>Waits for the exit and for the end of the output, which a leftover child process may hold
    /// open.</summary>
    public async Task<ProcessResult> WaitForExitAsync(TimeSpan? within = null)
    {
        try
        {
            await Task.WhenAll(process.WaitForExitAsync(), outputReaders)
                .WaitAsync(within ?? command.ExitTimeout, TimeProvider.System);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{command} did not end:\n{CombinedOutput}", e);
        }
        return new ProcessResult(process.ExitCode, GetText(isError: false), GetText(isError: true));
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
            process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private string GetText(bool isError) =>
        string.Concat(lines.Where(line => line.IsError == isError).Select(line => line.Text));

    private async Task ReadAsync(StreamReader stream, bool isError)
    {
        while (await stream.ReadLineAsync() is { } line)
            lines.Enqueue((isError, line + "\n"));
    }
}
