using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>Acts as init when dcrond is process 1 in a container. There the runtime reaps all children, which would
/// lose the exit codes of jobs. So process 1 only starts the node as a child, forwards signals and returns its exit
/// code. Because its own exit kills the whole container, it restarts a node whose commands must outlive it.</summary>
public static class ContainerInit
{
    [SupportedOSPlatformGuard("linux")]
    public static bool IsRunningAsPid1 => OperatingSystem.IsLinux() && Environment.ProcessId == 1;

    /// <param name="arguments">This program's command-line arguments.</param>
    /// <param name="adopts">Whether the node adopts its predecessor's commands. If so, it is restarted as
    /// <see cref="NodeRestartPolicy"/> decides.</param>
    /// <returns>The exit code of the last node.</returns>
    [SupportedOSPlatform("linux")]
    public static async Task<int> RunNodeAsync(IEnumerable<string> arguments, bool adopts)
    {
        var own = CurrentExecutable.CommandLine;
        var start = new ProcessStartInfo(own[0], [.. own.Skip(1), .. arguments]) { UseShellExecute = false };
        var clock = TimeProvider.System;
        var restarts = new NodeRestartPolicy();
        var exitCode = 0;
        using var node = new ChildNodeProcess();
        while (true)
        {
            var started = clock.GetTimestamp();
            if (await node.RunAsync(start) is not { } ended)
                return exitCode;
            exitCode = ended.ExitCode;
            if (!adopts || node.StopRequested.IsCompleted)
                return exitCode;
            var uptime = clock.GetElapsedTime(started);
            if (restarts.GetRestartDelay(exitCode, uptime, ended.WasRestartRequested) is not { } pause)
                return exitCode;
            if (pause == TimeSpan.Zero)
                continue;
            await Console.Error.WriteLineAsync(
                $"dcrond: the node exited with code {exitCode}. Restarting it in {pause.TotalSeconds:0} s."
            );
            await Task.WhenAny(node.StopRequested, Task.Delay(pause, clock));
        }
    }

    /// <summary>Forwards signals to the current node process, and remembers a stop request that arrives between two
    /// node processes.</summary>
    [SupportedOSPlatform("linux")]
    private sealed class ChildNodeProcess : IDisposable
    {
        private const int SigHup = 1,
            SigQuit = 3;

        // SIGINT is forwarded as SIGTERM: a terminal also sends SIGINT to the node, which exits immediately on a second
        // one.
        private static readonly (PosixSignal Signal, int Number)[] ForwardedSignals =
        [
            (PosixSignal.SIGTERM, LibC.SigTerm),
            (PosixSignal.SIGINT, LibC.SigTerm),
            (PosixSignal.SIGQUIT, SigQuit),
            (PosixSignal.SIGHUP, SigHup),
            ((PosixSignal)Unix.Current.SigUsr1, Unix.Current.SigUsr1),
            ((PosixSignal)Unix.Current.SigUsr2, Unix.Current.SigUsr2),
        ];

        private readonly Lock gate = new();
        private readonly TaskCompletionSource stopRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly List<PosixSignalRegistration> registrations;
        private int? pid;
        private bool isRestartRequested;

        public ChildNodeProcess() =>
            registrations = [
                .. ForwardedSignals.Select(s =>
                    PosixSignalRegistration.Create(s.Signal, signal => ForwardSignal(signal, s.Number))
                ),
            ];

        public Task StopRequested => stopRequested.Task;

        /// <summary>Returns null, without starting a node, if the container is stopping.</summary>
        public async Task<(int ExitCode, bool WasRestartRequested)?> RunAsync(ProcessStartInfo start)
        {
            using var process = new Process { StartInfo = start };
            lock (gate)
            {
                if (StopRequested.IsCompleted)
                    return null;
                process.Start();
                pid = process.Id;
                isRestartRequested = false;
            }

            await process.WaitForExitAsync();
            lock (gate)
            {
                pid = null;
                return (process.ExitCode, isRestartRequested);
            }
        }

        public void Dispose() => registrations.ForEach(registration => registration.Dispose());

        private void ForwardSignal(PosixSignalContext signal, int number)
        {
            signal.Cancel = true;
            lock (gate)
            {
                if (number is LibC.SigTerm or SigQuit)
                    stopRequested.TrySetResult();
                isRestartRequested |= number == Unix.Current.SigUsr2;
                if (pid is { } node)
                    _ = LibC.kill(node, number);
            }
        }
    }
}
