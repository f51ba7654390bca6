using System.Runtime.InteropServices;
using Dcron.Runners.Platform;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>Handles stop signals for the lifetime of the process, including the moment when a rejoining node has no host.</summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource told;
    private readonly PosixSignalRegistration[] registrations;
    private readonly ILogger log;
    private readonly Func<bool> mayRestart;
    private int interrupts;

    /// <param name="service">Cancelled when Windows stops the service, for which there is no signal.</param>
    public StopSignals(ILogger log, Func<bool> mayRestart, CancellationToken service)
    {
        (this.log, this.mayRestart, told) = (log, mayRestart, CancellationTokenSource.CreateLinkedTokenSource(service));
        registrations = [PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop), PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt)];
        if (!OperatingSystem.IsWindows()) registrations = [.. registrations, PosixSignalRegistration.Create((PosixSignal)Unix.Current.SigUsr2, Restart)];
    }

    /// <summary>Canceled when the process must stop.</summary>
    public CancellationToken Told => told.Token;

    /// <summary>The stop came from SIGUSR2, so a new process is about to replace this one.</summary>
    public bool IsRestart { get; private set; }

    public void Dispose()
    {
        foreach (var registration in registrations) registration.Dispose();
        told.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        told.Cancel();
    }

    private void Restart(PosixSignalContext signal)
    {
        signal.Cancel = true;
        if (told.IsCancellationRequested || !mayRestart()) return;
        IsRestart = !told.IsCancellationRequested;
        told.Cancel();
    }

    private void Interrupt(PosixSignalContext signal)
    {
        Stop(signal);
        if (Interlocked.Increment(ref interrupts) < 2) return;
        log.Warning("dcrond is exiting immediately: received a second interrupt");
        Environment.Exit((int)NodeExitCode.Interrupted);
    }
}
