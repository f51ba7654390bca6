using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>The processes of a Unix session: everything that a shell job has started, except processes that created
/// their own session.</summary>
public static class Session
{
    private const int MaxKillPasses = 20;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromMilliseconds(100);
    private static readonly Lock Gate = new();
    private static Dictionary<int, long>? cachedPagesBySession;
    private static long pagesReadAt;

    /// <summary>Whether processes that left the session leader's process group can be found.</summary>
    public static bool CanListProcesses => Unix.Current.HasProcFileSystem;

    /// <summary>The session's recent memory use in bytes. Shared pages count once per process.</summary>
    public static long GetCachedMemory(int session) =>
        GetCachedPagesBySession().GetValueOrDefault(session) * Environment.SystemPageSize;

    /// <summary>The current memory use in bytes of the selected sessions.</summary>
    public static IEnumerable<KeyValuePair<int, long>> MeasureMemory(Func<int, bool> isWanted) =>
        EnumerateProcesses(isWanted)
            .AggregateBy(p => p.SessionId, 0L, (bytes, p) => bytes + (p.ResidentPages * Environment.SystemPageSize));

    public static bool HasProcesses(int session) => GetSessionProcesses(session).Any(p => p.IsRunning);

    /// <summary>Whether the leader or any other process of its session still runs. The leader's pid cannot be reused
    /// while this is true.</summary>
    public static bool HasLiveLeaderOrMembers(ProcessIdentity first, Unix unix) =>
        ProcessIdentity.Find(first.Pid, unix) == first
        || (unix.HasProcFileSystem && HasProcessesAfterLeaderExit(first.Pid, unix));

    /// <summary>Whether a session still has processes after its leader has exited. A new process with the leader's pid
    /// proves that it has none.</summary>
    public static bool HasProcessesAfterLeaderExit(int session, Unix unix) =>
        unix.HasProcFileSystem
            ? ProcessStat.Find(session) is not { IsRunning: true } && HasProcesses(session)
            : LibC.kill(session, 0) != 0 && LibC.kill(-session, 0) == 0;

    /// <summary>All running session leaders on this machine. Empty if <see cref="CanListProcesses"/> is
    /// false.</summary>
    public static IEnumerable<ProcessStat> GetSessionLeaders() =>
        CanListProcesses ? EnumerateProcesses().Where(p => p.Pid == p.SessionId && p.IsRunning) : [];

    /// <summary>Signals all processes of the session. The caller must ensure that the id has not been reused.</summary>
    /// <param name="session">The session leader's pid.</param>
    public static void Signal(int session, int signal, Unix unix)
    {
        _ = LibC.kill(-session, signal);
        if (unix.HasProcFileSystem)
            SignalOtherGroups(session, signal);
    }

    private static void SignalOtherGroups(int session, int signal)
    {
        // Repeat SIGKILL, because a process may have forked since the list was read. Other signals are sent once.
        for (var pass = 0; pass < (signal == LibC.SigKill ? MaxKillPasses : 1); pass++)
        {
            var others = GetSessionProcesses(session).Where(p => p.ProcessGroupId != session && p.IsRunning).ToList();
            if (others.Count == 0)
                return;
            foreach (var process in others)
                _ = LibC.kill(process.Pid, signal);
        }
    }

    private static IEnumerable<ProcessStat> GetSessionProcesses(int session) =>
        EnumerateProcesses(its => its == session).Where(p => p.SessionId == session);

    // Filters with getsid first, which is much cheaper than reading a /proc file per process. The speed matters,
    // because a run that replaces an overlapping run waits for this scan.
    private static IEnumerable<ProcessStat> EnumerateProcesses(Func<int, bool>? isWanted = null)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var pid))
                continue;
            if (isWanted is not null && LibC.getsid(pid) is >= 0 and var its && !isWanted(its))
                continue;
            if (ProcessStat.Find(pid) is { } process)
                yield return process;
        }
    }

    // Hundreds of jobs may have a memory limit, so they share one cached scan.
    private static IReadOnlyDictionary<int, long> GetCachedPagesBySession()
    {
        lock (Gate)
        {
            if (cachedPagesBySession is not null && TimeProvider.System.GetElapsedTime(pagesReadAt) < CacheLifetime)
                return cachedPagesBySession;
            cachedPagesBySession = EnumerateProcesses()
                .GroupBy(p => p.SessionId)
                .ToDictionary(g => g.Key, g => g.Sum(p => p.ResidentPages));
            pagesReadAt = TimeProvider.System.GetTimestamp();
            return cachedPagesBySession;
        }
    }
}
