using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>Reaps exited children on SIGCHLD and samples their memory every second. It is static because children and
/// signals are process-wide. It reaps only registered children, so that processes started by other code keep their exit
/// codes.</summary>
[UnsupportedOSPlatform("windows")]
internal static class Reaper
{
    private static readonly ConcurrentDictionary<int, UnixChild> Children = new();
    private static readonly ITimer SampleTimer = TimeProvider.System.CreateTimer(
        _ => SampleMemory(),
        null,
        Timeout.InfiniteTimeSpan,
        Timeout.InfiniteTimeSpan
    );
    private static PosixSignalRegistration? sigchldRegistration;
    private static bool isSampleScheduled;

    /// <summary>Call this before starting the first child.</summary>
    public static void EnsureInitialized()
    {
        if (Volatile.Read(ref sigchldRegistration) is not null)
            return;
        var mine = PosixSignalRegistration.Create(PosixSignal.SIGCHLD, static _ => ReapExitedChildren());
        if (Interlocked.CompareExchange(ref sigchldRegistration, mine, null) is not null)
            mine.Dispose();
    }

    public static void RegisterChild(UnixChild child)
    {
        Children[child.Pid] = child;
        // The child may have exited before it was registered, in which case its SIGCHLD was missed.
        TryReapAndUnregister(child);
        if (child.SamplesMemory && Session.CanListProcesses)
            ScheduleMemorySample();
    }

    private static void ScheduleMemorySample()
    {
        if (!Interlocked.Exchange(ref isSampleScheduled, true))
            SampleTimer.Change(TimeProvider.System.GetTimeUntilNextTick(), Timeout.InfiniteTimeSpan);
    }

    // The timer stays stopped while no child needs samples, so that an idle process can sleep.
    private static void SampleMemory()
    {
        Interlocked.Exchange(ref isSampleScheduled, false);
        if (!Children.Any(child => child.Value.SamplesMemory))
            return;
        try
        {
            foreach (var (session, bytes) in Session.MeasureMemory(Children.ContainsKey))
                Children.GetValueOrDefault(session)?.RecordMemorySample(bytes);
        }
        catch (IOException)
        {
            // The node is temporarily out of file descriptors. Retry on the next tick.
        }

        ScheduleMemorySample();
    }

    // Signals coalesce, so one SIGCHLD may cover many children.
    private static void ReapExitedChildren()
    {
        while (LibC.FindExitedChild() is var pid and not 0)
        {
            if (Children.TryGetValue(pid, out var child) && TryReapAndUnregister(child))
                continue;
            // waitid keeps returning an exited child that is not registered here, which hides all other children. So
            // check each registered child individually.
            foreach (var other in Children.Values)
                TryReapAndUnregister(other);
            return;
        }
    }

    /// <summary>Reaps and unregisters the child if it has exited.</summary>
    public static bool TryReapAndUnregister(UnixChild child)
    {
        if (!child.TryReap())
            return false;
        // Remove only this exact entry, because the pid may already belong to a new child.
        Children.TryRemove(KeyValuePair.Create(child.Pid, child));
        return true;
    }
}
