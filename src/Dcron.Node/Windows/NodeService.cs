using System.ComponentModel;
using System.Diagnostics;
using System.ServiceProcess;

namespace Dcron.Node.Windows;

/// <summary>Runs the process as a Windows service. The generic host's service lifetime is unsuitable: Windows waits
/// only 30 s for a first response, which a node waiting for its store would miss. Windows also allows one service per
/// process, but a rejoining node builds a new host.</summary>
[SupportedOSPlatform("windows")]
internal sealed class NodeService(string[] arguments, Func<string[], WindowsServiceHooks, Task<int>> runNode)
    : ServiceBase
{
    /// <summary>The service's first argument. It sets the base directory for relative paths, which would otherwise be
    /// System32.</summary>
    public const string WorkingDirectoryOption = "--service-folder";

    private static readonly TimeSpan StopProgressInterval = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource stopSource = new();
    private Task<int> nodeTask = Task.FromResult(0);

    public int RunUntilStopped()
    {
        ServiceName = WindowsServiceHooks.DefaultServiceName;
        CanShutdown = true;
        AutoLog = false;
        Run(this);
        return ExitCode;
    }

    protected override void OnStart(string[] args) =>
        _ = StopWhenNodeExitsAsync(nodeTask = Task.Run(() => RunAsync(args.FirstOrDefault())));

    protected override void OnStop()
    {
        stopSource.Cancel();
        while (!nodeTask.Wait(StopProgressInterval))
            RequestAdditionalTime(StopProgressInterval * 4);
        ExitCode = nodeTask.Result;
    }

    protected override void OnShutdown() => Stop();

    private async Task<int> RunAsync(string? reportTo)
    {
        using var report = new StartupResultPipe(reportTo);
        var errors = new StringWriter();
        Console.SetError(errors);
        var code = (int)NodeExitCode.InternalError;
        try
        {
            var (folder, rest) = arguments is [WorkingDirectoryOption, var given, .. var others]
                ? (given, others)
                : (".", arguments);
            Environment.CurrentDirectory = folder;
            code = await runNode(rest, new WindowsServiceHooks(() => report.Send(0, ""), stopSource.Token));
        }
        catch (Exception e)
        {
            errors.WriteLine(e);
        }

        if (code == 0)
            return code;
        var why = $"dcrond exited with code {code}. {errors}".Trim();
        report.Send(code, why);
        WriteToEventLog(why);
        return code;
    }

    // Windows restarts a service whose process exits without reporting a stop. So report a stop only for exit codes
    // that should not cause a restart.
    private async Task StopWhenNodeExitsAsync(Task<int> ending)
    {
        var code = await ending;
        if (stopSource.IsCancellationRequested)
            return;
        if ((NodeExitCode)code is NodeExitCode.Ok or NodeExitCode.UsageError or NodeExitCode.ConfigurationError)
            Stop();
        else
            Environment.Exit(code);
    }

    private void WriteToEventLog(string why)
    {
        try
        {
            EventLog.WriteEntry(why, EventLogEntryType.Error);
        }
        catch (Exception e)
            when (e
                    is Win32Exception
                        or InvalidOperationException
                        or ArgumentException
                        or System.Security.SecurityException
            )
        {
            // This account cannot write to the event log. Windows records the exit code anyway.
        }
    }
}
