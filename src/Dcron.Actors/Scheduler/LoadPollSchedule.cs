namespace Dcron.Actors.Scheduler;

/// <summary>Schedules the polling of node loads, which starts once a job is placed by load.</summary>
internal sealed class LoadPollSchedule
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Null until polling is enabled.</summary>
    public DateTimeOffset? NextPollAt { get; private set; }

    public void Enable(DateTimeOffset now) => NextPollAt ??= now;

    /// <summary>Returns whether a poll is due, and if so schedules the next one.</summary>
    public bool TryBeginPoll(DateTimeOffset now)
    {
        if (NextPollAt is not { } at || !now.HasReachedDeadline(at, Interval))
            return false;
        NextPollAt = now + Interval;
        return true;
    }
}
