using System.Runtime.InteropServices;
using Dcron.Runners.Platform;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>
/// Catches SIGHUP and SIGUSR1, whose default action ends the process. An early SIGHUP is deferred until the node can
/// reload.
/// </summary>
internal sealed class ReloadSignals : IDisposable
{
    private const PosixSignal LinuxSigUsr1 = (PosixSignal)10;

    private readonly Lock gate = new();
    private readonly List<PosixSignalRegistration> registrations = [];
    private (Action Reload, ILogger Log)? node;
    private bool isPending;

    public ReloadSignals()
    {
        // On Windows, SIGHUP means that the console was closed. On macOS, the runtime uses SIGUSR1 itself.
        if (OperatingSystem.IsWindows())
            return;
        if (OperatingSystem.IsLinux())
            registrations.Add(PosixSignalRegistration.Create(LinuxSigUsr1, OnUserSignal));
        IgnoredSignals.Reset(IgnoredSignals.SigHup);
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnHangUp));
    }

    public void Attach(Action reload, ILogger log)
    {
        lock (gate)
        {
            node = (reload, log);
            if (isPending)
                reload();
        }
    }

    public void Dispose() => registrations.ForEach(registration => registration.Dispose());

    private void OnHangUp(PosixSignalContext signal)
    {
        signal.Cancel = true;
        lock (gate)
        {
            isPending = node is null;
            node?.Reload();
        }
    }

    private void OnUserSignal(PosixSignalContext signal)
    {
        signal.Cancel = true;
        lock (gate)
            node?.Log.Information("Ignoring SIGUSR1. Send SIGHUP to reload the configuration");
    }
}
