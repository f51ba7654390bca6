using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

// The end of the previous run, from which a cooldown counts.
public sealed partial record JobState
{
    /// <summary>When the latest attempt ended; null: none has. Kept only for jobs with a cooldown, so the stored state of others does not change.</summary>
    public DateTimeOffset? LastRunEnd { get; init; }

    /// <summary>Due times before this are skipped. It is rounded up to a whole second, as due times are. Null: there is no cooldown, or no run yet.</summary>
    public DateTimeOffset? CooldownUntil => LastRunEnd is { } end ? WholeSecond((end + Definition.Cooldown).AddTicks(TimeSpan.TicksPerSecond - 1)) : null;

    // A node whose clock is far ahead must not block the job, so no end counts as later than its report.
    private JobState NoteRunEnd(AttemptResult result, DateTimeOffset at) =>
        Definition.Cooldown == TimeSpan.Zero || result is { Outcome: Outcome.Skipped or Outcome.Cancelled, StartedAt: null }
            ? this
            : this with { LastRunEnd = Instants.Latest(LastRunEnd, Instants.Earlier(result.FinishedAt, at)) };

    // A cooldown that an edit adds, or that returns from the trash, counts from the last success or failure.
    private JobState FollowCooldown(DateTimeOffset at)
    {
        if (Definition.Cooldown == TimeSpan.Zero) return LastRunEnd is null ? this : this with { LastRunEnd = null };
        return LastRunEnd is null && Instants.Latest(Counters.LastSuccess, Counters.LastFailure) is { } end
            ? this with { LastRunEnd = Instants.Earlier(end, at) }
            : this;
    }
}
