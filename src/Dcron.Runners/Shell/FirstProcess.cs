using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// In a container a program is often process 1, which inherits every process whose parent has died. There the runtime collects all that
/// end, also the jobs of this node, and nobody would learn how they ended. So process 1 does nothing but start the node as its child,
/// pass on signals, and end as it does.
/// </summary>
public static class FirstProcess
{
    // The numbers that Linux gives them. A terminal interrupts the node as well, which ends at once when it is interrupted twice.
    private static readonly (PosixSignal Signal, int Number)[] PassedOn =
        [(PosixSignal.SIGHUP, 1), (PosixSignal.SIGINT, LibC.SigTerm), (PosixSignal.SIGQUIT, 3), (PosixSignal.SIGTERM, LibC.SigTerm)];

    [SupportedOSPlatformGuard("linux")]
    public static bool IsThis => OperatingSystem.IsLinux() && Environment.ProcessId == 1;

    /// <param name="arguments">Of this program.</param>
    /// <returns>The exit code of the node.</returns>
    [SupportedOSPlatform("linux")]
    public static async Task<int> RunNodeAsync(IEnumerable<string> arguments)
    {
        // Started as 'dotnet dcrond.dll', the program is the runtime.
        var program = Environment.ProcessPath!;
        string[] itself = Path.GetFileNameWithoutExtension(program) == "dotnet" ? [Environment.GetCommandLineArgs()[0]] : [];
        using var node = Process.Start(new ProcessStartInfo(program, [.. itself, .. arguments]) { UseShellExecute = false })!;
        var registrations = PassedOn.Select(s => PosixSignalRegistration.Create(s.Signal, context =>
        {
            context.Cancel = true;
            _ = LibC.kill(node.Id, s.Number);
        })).ToList();
        await node.WaitForExitAsync();
        registrations.ForEach(r => r.Dispose());
        return node.ExitCode;
    }
}
