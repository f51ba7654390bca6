using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.Versioning;
using System.ServiceProcess;

namespace Dcron.Node.Windows;

/// <summary>
/// The process as a service of Windows. Not the host's own lifetime for services: Windows waits only 30 s for a first answer, which a node that waits
/// for its store would miss, and takes one service a process, where a node that joins again makes another host.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class NodeService(string[] arguments, Func<string[], Supervision, Task<int>> runNode) : ServiceBase
{
    /// <summary>Comes first in the service's command line, with the folder that relative paths count from. Windows would begin in System32.</summary>
    public const string FolderOption = "--service-folder";

    private static readonly TimeSpan StillStopping = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource stop = new();
    private Task<int> node = Task.FromResult(0);

    public int RunToEnd()
    {
        (ServiceName, CanShutdown, AutoLog) = (Supervision.DefaultName, true, false);
        Run(this);
        return ExitCode;
    }

    protected override void OnStart(string[] args) => _ = EndWithAsync(node = Task.Run(() => RunAsync(args.FirstOrDefault())));

    protected override void OnStop()
    {
        stop.Cancel();
        while (!node.Wait(StillStopping)) RequestAdditionalTime(StillStopping * 4);
        ExitCode = node.Result;
    }

    protected override void OnShutdown() => Stop();

    private async Task<int> RunAsync(string? reportTo)
    {
        using var report = new StartReport(reportTo);
        var complaints = new StringWriter();
        Console.SetError(complaints);
        var code = (int)NodeExitCode.Internal;
        try
        {
            var (folder, rest) = arguments is [FolderOption, var given, .. var others] ? (given, others) : (".", arguments);
            Environment.CurrentDirectory = folder;
            code = await runNode(rest, new Supervision(() => report.Tell(0, ""), stop.Token));
        }
        catch (Exception e)
        {
            complaints.WriteLine(e);
        }

        if (code == 0) return code;
        var why = $"dcrond exited with code {code}. {complaints}".Trim();
        report.Tell(code, why);
        TellEventLog(why);
        return code;
    }

    // Windows starts a service again whose process ends without a word, and leaves one alone that says that it has stopped.
    private async Task EndWithAsync(Task<int> ending)
    {
        var code = await ending;
        if (stop.IsCancellationRequested) return;
        if ((NodeExitCode)code is NodeExitCode.Ok or NodeExitCode.Usage or NodeExitCode.Configuration) Stop();
        else Environment.Exit(code);
    }

    private void TellEventLog(string why)
    {
        try
        {
            EventLog.WriteEntry(why, EventLogEntryType.Error);
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or ArgumentException or System.Security.SecurityException)
        {
            // This account may not write there. Windows notes the exit code by itself.
        }
    }
}
