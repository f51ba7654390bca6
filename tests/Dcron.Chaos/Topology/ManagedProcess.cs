using System.Diagnostics;

namespace Dcron.Chaos.Topology;

/// <summary>Supervises one program like a service manager: it restarts after each exit, unless a fault holds it down.
/// Its output goes to a file.</summary>
internal sealed class ManagedProcess(
    string name,
    IReadOnlyList<string> command,
    IReadOnlyDictionary<string, string> environment,
    string log,
    EventLog events
)
{
    private static readonly TimeSpan RestartAfter = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource shutdown = new();
    private readonly SemaphoreSlim restartLock = new(1);
    private volatile Process? process;
    private Task running = Task.CompletedTask;
    private string? exitReason;

    public string Name => name;

    /// <summary>Called with the time of each start.</summary>
    public Action<DateTimeOffset>? OnStart { get; init; }

    /// <summary>Called with the time and cause of each exit.</summary>
    public Action<DateTimeOffset, string>? OnEnd { get; init; }

    public int? Id => process is { HasExited: false } live ? live.Id : null;

    public void Start() => running = RunAsync();

    /// <summary>Prevents a restart after the next exit, until the returned object is disposed.</summary>
    /// <param name="because">The cause of the exit, for the log.</param>
    public async Task<IAsyncDisposable> BlockRestartAsync(string because)
    {
        await restartLock.WaitAsync();
        exitReason = because;
        return new Undo(() =>
        {
            restartLock.Release();
            return Task.CompletedTask;
        });
    }

    /// <summary>Sends the signal to the running process. SIGKILL goes to the whole process group, if the process leads
    /// one.</summary>
    public void Send(Signal signal)
    {
        if (Id is not { } id)
            return;
        if (signal == Signal.Kill)
            Tool.SignalGroup(id, signal);
        else
            Tool.Signal(id, signal);
    }

    /// <summary>Returns when the current process has exited.</summary>
    public async Task WaitForExitAsync(CancellationToken stop)
    {
        if (process is { HasExited: false } live)
            await live.WaitForExitAsync(stop);
    }

    /// <summary>Kills the process without restarting it.</summary>
    public async Task StopAsync()
    {
        await shutdown.CancelAsync();
        Send(Signal.Kill);
        await running;
    }

    private async Task RunAsync()
    {
        while (!shutdown.IsCancellationRequested)
        {
            try
            {
                await restartLock.WaitAsync(shutdown.Token);
                // The exit reason is cleared just before the next start. Clearing it when the restart block is released
                // could lose it before the exit is logged.
                exitReason = null;
                restartLock.Release();
                using var launched = Launch();
                process = launched;
                OnStart?.Invoke(TimeProvider.System.GetUtcNow());
                if (shutdown.IsCancellationRequested)
                    launched.Kill();
                await launched.WaitForExitAsync();
                process = null;
                if (shutdown.IsCancellationRequested)
                    return;
                var how = exitReason ?? $"ended by itself with {launched.ExitCode}";
                events.Write($"{name}: {how}");
                OnEnd?.Invoke(TimeProvider.System.GetUtcNow(), how);
                await Task.Delay(RestartAfter, TimeProvider.System, shutdown.Token);
            }
            catch (OperationCanceledException)
            {
                return;
            }
        }
    }

    // The shell uses exec, so signals go directly to the program.
    private Process Launch()
    {
        var start = new ProcessStartInfo(
            "/bin/sh",
            ["-c", "log=$1; shift; exec \"$@\" >>\"$log\" 2>&1 </dev/null", "sh", log, .. command]
        )
        {
            UseShellExecute = false,
        };
        foreach (var (key, value) in environment)
            start.Environment[key] = value;
        var launched = Process.Start(start)!;
        events.Write($"{name}: started as {launched.Id}");
        return launched;
    }
}
