using System.Runtime.InteropServices;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>Handles stop signals for the lifetime of the process, including the moment when a rejoining node has no
/// host.</summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource stopSource;
    private readonly List<PosixSignalRegistration> registrations = [];
    private readonly ILogger log;
    private readonly Func<bool> mayRestart;
    private int interruptCount;

    /// <param name="service">Cancelled when Windows stops the service, for which there is no signal.</param>
    public StopSignals(ILogger log, Func<bool> mayRestart, CancellationToken service)
    {
        this.log = log;
        this.mayRestart = mayRestart;
        stopSource = CancellationTokenSource.CreateLinkedTokenSource(service);
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnStopSignal));
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGQUIT, OnStopSignal));
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, OnInterrupt));
        if (!OperatingSystem.IsWindows())
            registrations.Add(PosixSignalRegistration.Create((PosixSignal)Unix.Current.SigUsr2, OnRestartSignal));
    }

    /// <summary>Canceled when the process must stop.</summary>
    public CancellationToken StoppingToken => stopSource.Token;

    /// <summary>The stop came from SIGUSR2, so a new process is about to replace this one.</summary>
    public bool IsRestartRequested { get; private set; }

    public void Dispose()
    {
        foreach (var registration in registrations)
            registration.Dispose();
        stopSource.Dispose();
    }

    private void OnStopSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        stopSource.Cancel();
    }

    private void OnRestartSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        if (stopSource.IsCancellationRequested || !mayRestart())
            return;
        IsRestartRequested = !stopSource.IsCancellationRequested;
        stopSource.Cancel();
    }

    private void OnInterrupt(PosixSignalContext signal)
    {
        OnStopSignal(signal);
        if (Interlocked.Increment(ref interruptCount) < 2)
            return;
        log.Warning("dcrond is exiting immediately: received a second interrupt");
        Environment.Exit((int)NodeExitCode.Interrupted);
    }
}
