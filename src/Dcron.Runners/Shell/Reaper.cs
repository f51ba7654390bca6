using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// Learns from SIGCHLD which children have ended. One for the whole process, because children and signals are. It only ever collects
/// children that it was given, so that processes started by other means keep their exit codes. Each second it notes how much memory they hold.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal static class Reaper
{
    private static readonly ConcurrentDictionary<int, UnixChild> Children = new();
    private static PosixSignalRegistration? signal;

    /// <summary>To be called before the first child is started.</summary>
    public static void Prepare()
    {
        if (Volatile.Read(ref signal) is not null) return;
        var mine = PosixSignalRegistration.Create(PosixSignal.SIGCHLD, static _ => CollectEnded());
        if (Interlocked.CompareExchange(ref signal, mine, null) is not null) mine.Dispose();
        else if (Session.IsKnown) _ = WeighAsync();
    }

    public static void Watch(UnixChild child)
    {
        Children[child.Pid] = child;
        // It may have ended before it was known here; its signal then found nobody.
        Collect(child);
    }

    private static async Task WeighAsync()
    {
        using var timer = new PeriodicTimer(Supervisor.MemoryInterval, TimeProvider.System);
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            if (!Children.Any(child => child.Value.SamplesMemory)) continue;
            try
            {
                foreach (var (session, bytes) in Session.MemoryOf(Children.ContainsKey)) Children.GetValueOrDefault(session)?.Held(bytes);
            }
            catch (IOException)
            {
                // The node is out of handles just now; the next second may do.
            }
        }
    }

    // Signals coalesce: one may stand for many children.
    private static void CollectEnded()
    {
        while (LibC.AnyEnded() is var pid and not 0)
        {
            if (Children.TryGetValue(pid, out var child) && Collect(child)) continue;
            // A child of somebody else, or one not known yet, stands in the way: look at each of ours.
            foreach (var other in Children.Values) Collect(other);
            return;
        }
    }

    /// <summary>Forgets the child if it has ended.</summary>
    public static bool Collect(UnixChild child)
    {
        if (!child.TryReap()) return false;
        // Only this entry: the id may belong to the next child already.
        Children.TryRemove(KeyValuePair.Create(child.Pid, child));
        return true;
    }
}
