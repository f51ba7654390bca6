using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Windows;

/// <summary>
/// What a session is on Unix: a process and all that it starts, also those whose parent has ended, which no walk of the tree finds. Disposing ends none.
/// </summary>
public sealed class JobObject(SafeHandle handle) : IDisposable
{
    /// <summary>The exit code of what is killed.</summary>
    public const int Killed = -1;

    private const uint MayQuery = 0x4, MayTerminate = 0x8;
    private const nint ThisProcess = -1;

    /// <param name="process">Suspended, so that it has started nothing yet.</param>
    /// <exception cref="Win32Exception"/>
    public static JobObject Around(SafeHandle process, int pid)
    {
        var job = Kernel32.CreateJobObjectW(0, ProcessIdentity.Of(pid) is { } first ? NameOf(first) : null);
        try
        {
            if (job.IsInvalid) throw new Win32Exception();
            Kernel32.Check(Kernel32.AssignProcessToJobObject(job, process));
            // A name lasts while somebody has a handle. With one in the work itself, the node's next process finds it after a crash.
            Kernel32.Check(Kernel32.DuplicateHandle(ThisProcess, job, process, out _, MayQuery, inherit: 0, options: 0));
            return new JobObject(job);
        }
        catch (Win32Exception)
        {
            job.Dispose();
            throw;
        }
    }

    /// <summary>Kills work that an earlier process of the node started.</summary>
    public static void KillOrphan(ProcessIdentity first)
    {
        using var job = Kernel32.OpenJobObjectW(MayTerminate, inherit: 0, NameOf(first));
        if (!job.IsInvalid && Kernel32.TerminateJobObject(job, Killed) != 0) return;
        try
        {
            // Started by an older release, or in another logon session. Windows gives a number to the next process within moments.
            using var found = Process.GetProcessById(first.Pid);
            if (first.IsAlive) found.Kill(entireProcessTree: true);
        }
        catch (Exception gone) when (gone is ArgumentException or InvalidOperationException or Win32Exception or AggregateException)
        {
            // Ended by now.
        }
    }

    public void Kill() => _ = Kernel32.TerminateJobObject(handle, Killed);

    public void Dispose() => handle.Dispose();

    private static string NameOf(ProcessIdentity first) => $"dcron-{first.Pid}-{first.Started}";
}
