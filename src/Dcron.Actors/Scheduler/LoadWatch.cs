namespace Dcron.Actors.Scheduler;

/// <summary>When to ask how busy the nodes are: again and again, but only once there is a job that is placed by it.</summary>
internal sealed class LoadWatch
{
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(2);

    /// <summary>Null: nobody wants to know.</summary>
    public DateTimeOffset? Next { get; private set; }

    public void Want(DateTimeOffset now) => Next ??= now;

    /// <summary>Whether it is time to ask.</summary>
    public bool TakeDue(DateTimeOffset now)
    {
        if (Next is not { } at || !now.Reaches(at, Every)) return false;
        Next = now + Every;
        return true;
    }
}
