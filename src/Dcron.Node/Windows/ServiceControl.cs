using System.ComponentModel;
using System.Diagnostics;
using System.ServiceProcess;
using Dcron.Runners.Shell.Windows;

namespace Dcron.Node.Windows;

/// <summary>Controls one service through the Windows service manager. Returned strings are messages for the
/// user.</summary>
[SupportedOSPlatform("windows")]
internal sealed class ServiceControl(string name, TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly ServiceController service = new(name);

    public async Task InstallAsync(string[] arguments)
    {
        if (
            ServiceController
                .GetServices()
                .Any(other => other.ServiceName.Equals(name, StringComparison.OrdinalIgnoreCase))
        )
            throw new StartException(
                NodeExitCode.UsageError,
                $"The service {name} already exists. To change its options, run 'dcrond service uninstall' first."
            );
        var line = $"\"{Path.Combine(AppContext.BaseDirectory, "dcrond.exe")}\" {WindowsArguments.Join(arguments)}";
        await RunScAsync("create", "binPath=", line, "start=", "auto", "DisplayName=", $"Dcron node ({name})");
        try
        {
            await RunScAsync("description", "Runs the jobs of Dcron, the distributed cron.");
            await RunScAsync("failure", "reset=", "3600", "actions=", "restart/2000/restart/2000/restart/10000");
        }
        catch (Win32Exception)
        {
            await RunScAsync("delete");
            throw;
        }
    }

    public async Task<string> StartAsync(CancellationToken cancel)
    {
        if (await WaitWhileStatusPendingAsync(cancel) == ServiceControllerStatus.Running)
            return $"The service {name} is already running.";
        await StartupResultPipe.StartServiceAndWaitAsync(id => service.Start([id]), cancel);
        return $"The service {name} is running.";
    }

    public async Task<string> StopAsync(CancellationToken cancel)
    {
        const int cannotAcceptNow = 1061,
            notActive = 1062;
        try
        {
            if (await WaitWhileStatusPendingAsync(cancel) != ServiceControllerStatus.Stopped)
                service.Stop(stopDependentServices: false);
        }
        catch (InvalidOperationException e)
            when (e.InnerException is Win32Exception { NativeErrorCode: cannotAcceptNow or notActive })
        {
            // The service is already stopping.
        }

        await WaitForStatusAsync(status => status == ServiceControllerStatus.Stopped, cancel);
        return $"The service {name} is stopped.";
    }

    public async Task<string> UninstallAsync(CancellationToken cancel)
    {
        await StopAsync(cancel);
        await RunScAsync("delete");
        return $"The service {name} was removed. Its data directory is unchanged.";
    }

    public string GetStatusMessage() =>
        service.Status switch
        {
            ServiceControllerStatus.Running => $"The service {name} is running.",
            ServiceControllerStatus.StartPending => throw CreateNotRunningException("starting"),
            ServiceControllerStatus.StopPending => throw CreateNotRunningException("stopping"),
            _ => throw CreateNotRunningException("stopped"),
        };

    public void Dispose() => service.Dispose();

    private StartException CreateNotRunningException(string state) =>
        new(NodeExitCode.Unreachable, $"The service {name} is {state}.");

    private Task<ServiceControllerStatus> WaitWhileStatusPendingAsync(CancellationToken cancel) =>
        WaitForStatusAsync(
            status => status is not (ServiceControllerStatus.StartPending or ServiceControllerStatus.StopPending),
            cancel
        );

    private async Task<ServiceControllerStatus> WaitForStatusAsync(
        Func<ServiceControllerStatus, bool> isWanted,
        CancellationToken cancel
    )
    {
        for (service.Refresh(); !isWanted(service.Status); service.Refresh())
            await Task.Delay(PollInterval, clock, cancel);
        return service.Status;
    }

    // .NET cannot create or delete a service. The exit code of sc.exe is the Win32 error code.
    private async Task RunScAsync(string verb, params string[] arguments)
    {
        var start = new ProcessStartInfo(
            Path.Combine(Environment.SystemDirectory, "sc.exe"),
            [verb, name, .. arguments]
        )
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        using var sc = Process.Start(start)!;
        await sc.StandardOutput.ReadToEndAsync();
        await sc.WaitForExitAsync();
        if (sc.ExitCode != 0)
            throw new Win32Exception(sc.ExitCode);
    }
}
