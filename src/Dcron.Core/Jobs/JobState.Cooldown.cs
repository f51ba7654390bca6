using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

// Tracks the end of the previous run, when the cooldown starts.
public sealed partial record JobState
{
    /// <summary>
    /// When the latest attempt ended, if any. Kept only for jobs with a cooldown, so that the stored state of other
    /// jobs is unchanged.
    /// </summary>
    public DateTimeOffset? LastRunEnd { get; init; }

    /// <summary>
    /// Due times before this are skipped. It is rounded up to a whole second, like due times. Null without a cooldown
    /// or a previous run.
    /// </summary>
    public DateTimeOffset? CooldownUntil =>
        LastRunEnd is { } end
            ? TruncateToSecond((end + Definition.Cooldown).AddTicks(TimeSpan.TicksPerSecond - 1))
            : null;

    // The end is capped at the time of its report, so that a node whose clock is far ahead cannot block the job.
    private JobState RecordRunEnd(AttemptResult result, DateTimeOffset at) =>
        Definition.Cooldown == TimeSpan.Zero
        || result is { Outcome: Outcome.Skipped or Outcome.Cancelled, StartedAt: null }
            ? this
            : this with
            {
                LastRunEnd = Instants.Latest(LastRunEnd, Instants.Earlier(result.FinishedAt, at)),
            };

    // After an edit that adds a cooldown, or a restore from the trash, the cooldown counts from the last success or
    // failure.
    private JobState SyncCooldownState(DateTimeOffset at)
    {
        if (Definition.Cooldown == TimeSpan.Zero)
            return LastRunEnd is null ? this : this with { LastRunEnd = null };
        return LastRunEnd is null && Instants.Latest(Counters.LastSuccess, Counters.LastFailure) is { } end
            ? this with
            {
                LastRunEnd = Instants.Earlier(end, at),
            }
            : this;
    }
}
