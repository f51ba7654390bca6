namespace Dcron.Actors.Scheduler;

/// <summary>Schedules the polling of node loads, which starts once a job is placed by load.</summary>
internal sealed class LoadWatch
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Null until polling is enabled.</summary>
    public DateTimeOffset? Next { get; private set; }

    public void Enable(DateTimeOffset now) => Next ??= now;

    /// <summary>Returns whether a poll is due, and if so schedules the next one.</summary>
    public bool TakeDue(DateTimeOffset now)
    {
        if (Next is not { } at || !now.HasReached(at, Interval))
            return false;
        Next = now + Interval;
        return true;
    }
}
