namespace Dcron.Actors.Scheduler;

/// <summary>Schedules the polling of node loads, which starts once a job is placed by load.</summary>
internal sealed class LoadWatch
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);

    /// <summary>Null until polling is enabled.</summary>
    public DateTimeOffset? Next { get; private set; }

    public void Want(DateTimeOffset now) => Next ??= now;

    /// <summary>Returns whether a poll is due, and if so schedules the next one.</summary>
    public bool TakeDue(DateTimeOffset now)
    {
        if (Next is not { } at || !now.Reaches(at, Every)) return false;
        Next = now + Every;
        return true;
    }
}
