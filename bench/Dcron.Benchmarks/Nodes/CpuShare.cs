using System.Diagnostics;

namespace Dcron.Benchmarks;

/// <summary>Gives each process of a fleet an equal share of the CPU, which Linux does per session. Within one session it
/// shares by thread, so the other processes would stretch a node's garbage collection to seconds.</summary>
internal static class CpuShare
{
    public static Process Start(ProcessStartInfo start, bool hasOwnShare)
    {
        if (!hasOwnShare)
            return Process.Start(start)!;
        start.ArgumentList.Insert(0, start.FileName);
        start.FileName = "setsid";
        var process = Process.Start(start)!;

        // Ctrl+C does not reach another session.
        ConsoleCancelEventHandler kill = (_, _) => process.Kill();
        Console.CancelKeyPress += kill;
        process.Disposed += (_, _) => Console.CancelKeyPress -= kill;
        return process;
    }
}
