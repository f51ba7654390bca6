using System.Globalization;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>The processes of a session: all that a shell work has started, as far as it has not made a session of its own.</summary>
public static class Session
{
    private const int MaxPasses = 20;

    private static readonly TimeSpan Fresh = TimeSpan.FromMilliseconds(100);
    private static readonly Lock Gate = new();
    private static Dictionary<int, long>? pages;
    private static long pagesReadAt;

    /// <summary>Whether those are known that have left the process group of the session's first process.</summary>
    public static bool IsKnown => Unix.Current.HasProc;

    /// <summary>Bytes of memory that they hold, or held a moment ago. Pages that several share count for each.</summary>
    public static long Memory(int session) => Lately().GetValueOrDefault(session) * Environment.SystemPageSize;

    /// <summary>The same of now, for those sessions that are wanted.</summary>
    public static IEnumerable<KeyValuePair<int, long>> MemoryOf(Func<int, bool> isWanted) =>
        All(isWanted).AggregateBy(p => p.Session, 0L, (bytes, p) => bytes + (p.Pages * Environment.SystemPageSize));

    public static bool HasProcesses(int session) => Processes(session).Any(p => p.Runs);

    /// <summary>Whether the first process or anything else of its session still runs. Until then no other process gets its number.</summary>
    public static bool HasRemains(ProcessIdentity first, Unix unix) =>
        ProcessIdentity.Of(first.Pid, unix) == first || (unix.HasProc && OutlivesLeader(first.Pid, unix));

    /// <summary>Whether a session whose first process has ended still has others. A new process with that number shows that it has none.</summary>
    public static bool OutlivesLeader(int session, Unix unix) =>
        unix.HasProc ? ProcessStat.Of(session) is not { Runs: true } && HasProcesses(session) : LibC.kill(session, 0) != 0 && LibC.kill(-session, 0) == 0;

    /// <summary>The first processes of all sessions of this machine that still run; none where <see cref="IsKnown"/> is false.</summary>
    public static IEnumerable<ProcessStat> Leaders() => IsKnown ? All().Where(p => p.Pid == p.Session && p.Runs) : [];

    /// <summary>Signals all of them. The caller sees to it that the number is still that of the session.</summary>
    /// <param name="session">The number of its first process.</param>
    public static void Signal(int session, int signal, Unix unix)
    {
        _ = LibC.kill(-session, signal);
        if (unix.HasProc) SignalOtherGroups(session, signal);
    }

    private static void SignalOtherGroups(int session, int signal)
    {
        // One that is about to die may have started another since the list was read; one that is only asked to end is asked once.
        for (var pass = 0; pass < (signal == LibC.SigKill ? MaxPasses : 1); pass++)
        {
            var others = Processes(session).Where(p => p.Group != session && p.Runs).ToList();
            if (others.Count == 0) return;
            foreach (var process in others) _ = LibC.kill(process.Pid, signal);
        }
    }

    private static IEnumerable<ProcessStat> Processes(int session) => All(its => its == session).Where(p => p.Session == session);

    // Asking for the session is far cheaper than reading a file for each process of the machine, and a run that replaces another waits for this.
    private static IEnumerable<ProcessStat> All(Func<int, bool>? isWanted = null)
    {
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var pid)) continue;
            if (isWanted is not null && LibC.getsid(pid) is >= 0 and var its && !isWanted(its)) continue;
            if (ProcessStat.Of(pid) is { } process) yield return process;
        }
    }

    // Hundreds of jobs may have a limit: one look at all processes is enough for all of them.
    private static IReadOnlyDictionary<int, long> Lately()
    {
        lock (Gate)
        {
            if (pages is not null && TimeProvider.System.GetElapsedTime(pagesReadAt) < Fresh) return pages;
            pages = All().GroupBy(p => p.Session).ToDictionary(g => g.Key, g => g.Sum(p => p.Pages));
            pagesReadAt = TimeProvider.System.GetTimestamp();
            return pages;
        }
    }
}
