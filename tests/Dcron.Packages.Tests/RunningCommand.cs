using System.Collections.Concurrent;
using System.Diagnostics;

namespace Dcron.Packages.Tests;

/// <summary>A process that a test has started. Disposing kills it with all below it.</summary>
internal sealed class RunningCommand : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> output = new();
    private readonly ConcurrentQueue<string> errors = new();
    private readonly Command command;
    private readonly Process process;
    private readonly Task read;

    public RunningCommand(Command command, Process process)
    {
        (this.command, this.process) = (command, process);
        process.StandardInput.Close();
        read = Task.WhenAll(ReadAsync(process.StandardOutput, output), ReadAsync(process.StandardError, errors));
    }

    public int Id => process.Id;

    public bool HasEnded => process.HasExited;

    public string Said => string.Concat(output.Concat(errors));

    /// <summary>Waits until it has written this, and fails as soon as it never will.</summary>
    public async Task SaysAsync(string text)
    {
        await Until.SeenAsync($"'{text}' from {command}", () => Task.FromResult(Said), said => read.IsCompleted || Has(said));
        Assert.True(Has(Said), $"{command} ended before it said '{text}':\n{Said}");

        bool Has(string said) => said.Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Sends a signal, and waits for the end.</summary>
    public async Task<Ended> StopAsync(string signal = "TERM")
    {
        await new Command("sh", "-c", $"kill -{signal} {Id}").RunAsync();
        return await EndAsync();
    }

    /// <summary>Waits for the end of its output too, which a child that it leaves behind may hold open.</summary>
    public async Task<Ended> EndAsync()
    {
        try
        {
            await Task.WhenAll(process.WaitForExitAsync(), read).WaitAsync(command.Patience, TimeProvider.System);
        }
        catch (TimeoutException e)
        {
            throw new TimeoutException($"{command} did not end:\n{Said}", e);
        }
        return new Ended(process.ExitCode, string.Concat(output), string.Concat(errors));
    }

    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited) process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private static async Task ReadAsync(StreamReader stream, ConcurrentQueue<string> lines)
    {
        while (await stream.ReadLineAsync() is { } line) lines.Enqueue(line + "\n");
    }
}
