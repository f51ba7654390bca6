using System.ComponentModel;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Windows;

/// <summary>The Windows equivalent of a Unix session: a process and all its descendants, including orphans that a tree
/// walk would miss. Disposing it kills nothing.</summary>
public sealed class JobObject(SafeHandle handle) : IDisposable
{
    public const int KilledExitCode = -1;

    private const uint QueryAccessRight = 0x4,
        TerminateAccessRight = 0x8;
    private const nint CurrentProcessHandle = -1;

    /// <param name="process">Must be suspended, so that it has no children yet.</param>
    /// <exception cref="Win32Exception"/>
    public static JobObject CreateForProcess(SafeHandle process, int pid)
    {
        var job = Kernel32.CreateJobObjectW(0, ProcessIdentity.Find(pid) is { } first ? GetJobObjectName(first) : null);
        try
        {
            if (job.IsInvalid)
                throw new Win32Exception();
            Kernel32.ThrowIfFailed(Kernel32.AssignProcessToJobObject(job, process));
            // A job object keeps its name only while a handle is open. Give the process a handle, so that the node can
            // find the job object after a crash.
            Kernel32.ThrowIfFailed(
                Kernel32.DuplicateHandle(
                    CurrentProcessHandle,
                    job,
                    process,
                    out _,
                    QueryAccessRight,
                    inherit: 0,
                    options: 0
                )
            );
            return new JobObject(job);
        }
        catch (Win32Exception)
        {
            job.Dispose();
            throw;
        }
    }

    /// <summary>Kills a process tree that an earlier process of the node started.</summary>
    public static void KillOrphan(ProcessIdentity first)
    {
        using var job = Kernel32.OpenJobObjectW(TerminateAccessRight, inherit: 0, GetJobObjectName(first));
        if (!job.IsInvalid && Kernel32.TerminateJobObject(job, KilledExitCode) != 0)
            return;
        try
        {
            // Without a job object, the process was started by an older release or in another logon session. Verify its
            // identity, because Windows reuses pids quickly.
            using var found = Process.GetProcessById(first.Pid);
            if (first.IsAlive)
                found.Kill(entireProcessTree: true);
        }
        catch (Exception gone)
            when (gone is ArgumentException or InvalidOperationException or Win32Exception or AggregateException)
        {
            // The process has already exited.
        }
    }

    public void Kill() => _ = Kernel32.TerminateJobObject(handle, KilledExitCode);

    public void Dispose() => handle.Dispose();

    private static string GetJobObjectName(ProcessIdentity first) => $"dcron-{first.Pid}-{first.StartTicks}";
}
