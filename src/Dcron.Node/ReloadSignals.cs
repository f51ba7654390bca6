using System.Runtime.InteropServices;
using ILogger = Serilog.ILogger;

namespace Dcron.Node;

/// <summary>Catches SIGHUP and SIGUSR1, whose default action ends the process. An early SIGHUP is deferred until the
/// node can reload.</summary>
internal sealed class ReloadSignals : IDisposable
{
    private const PosixSignal LinuxSigUsr1 = (PosixSignal)10;

    private readonly Lock gate = new();
    private readonly List<PosixSignalRegistration> registrations = [];
    private (Action Reload, ILogger Log)? reloadHandler;
    private bool isReloadPending;

    public ReloadSignals()
    {
        // On Windows, SIGHUP means that the console was closed. On macOS, the runtime uses SIGUSR1 itself.
        if (OperatingSystem.IsWindows())
            return;
        if (OperatingSystem.IsLinux())
            registrations.Add(PosixSignalRegistration.Create(LinuxSigUsr1, OnSigUsr1));
        IgnoredSignals.RestoreDefaultAction(IgnoredSignals.SigHup);
        registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSigHup));
    }

    public void SetReloadHandler(Action reload, ILogger log)
    {
        lock (gate)
        {
            reloadHandler = (reload, log);
            if (isReloadPending)
                reload();
        }
    }

    public void Dispose() => registrations.ForEach(registration => registration.Dispose());

    private void OnSigHup(PosixSignalContext signal)
    {
        signal.Cancel = true;
        lock (gate)
        {
            isReloadPending = reloadHandler is null;
            reloadHandler?.Reload();
        }
    }

    private void OnSigUsr1(PosixSignalContext signal)
    {
        signal.Cancel = true;
        lock (gate)
            reloadHandler?.Log.Information("Ignoring SIGUSR1. Send SIGHUP to reload the configuration");
    }
}
