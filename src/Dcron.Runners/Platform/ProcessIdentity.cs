namespace Dcron.Runners.Platform;

/// <summary>A pid with its start time, which distinguishes a process from a later one that reuses the pid.</summary>
/// <param name="StartTicks">Clock ticks since boot on Linux, and 100 ns ticks elsewhere. Only for comparison.</param>
public readonly record struct ProcessIdentity(int Pid, long StartTicks)
{
    /// <summary>Returns null if no running process has this pid.</summary>
    public static ProcessIdentity? Find(int pid, Unix? unix = null)
    {
        if (!(unix ?? Unix.Current).HasProcFileSystem)
            return FindWithoutProc(pid);
        return ProcessStat.Find(pid) is { IsRunning: true } stat ? new(pid, stat.StartTicks) : null;
    }

    public bool IsAlive => Find(Pid) == this;

    private static ProcessIdentity? FindWithoutProc(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            return new(pid, process.StartTime.ToUniversalTime().Ticks);
        }
        catch (Exception gone)
            when (gone is ArgumentException or InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            return null;
        }
    }
}
