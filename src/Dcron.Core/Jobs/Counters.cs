using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>
/// The results of a job's attempts since its creation. Cancelled and skipped attempts are not counted.
/// </summary>
/// <param name="Failed">Failed, timed out or lost.</param>
public sealed record Counters(long Succeeded, long Failed, DateTimeOffset? LastSuccess, DateTimeOffset? LastFailure)
{
    private readonly CompactInstant lastSuccess = new(LastSuccess),
        lastFailure = new(LastFailure);

    public DateTimeOffset? LastSuccess
    {
        get => lastSuccess.Value;
        init => lastSuccess = new(value);
    }

    public DateTimeOffset? LastFailure
    {
        get => lastFailure.Value;
        init => lastFailure = new(value);
    }

    public static readonly Counters None = new(0, 0, null, null);

    public Durations Durations { get; init; }

    public Counters Add(AttemptResult result) =>
        result.Outcome switch
        {
            Outcome.Succeeded => this with
            {
                Succeeded = Succeeded + 1,
                LastSuccess = result.FinishedAt,
                Durations = Durations.Add(result),
            },
            Outcome.Failed or Outcome.TimedOut or Outcome.Lost => this with
            {
                Failed = Failed + 1,
                LastFailure = result.FinishedAt,
                Durations = Durations.Add(result),
            },
            _ => this,
        };
}

/// <summary>How long the attempts of a job took.</summary>
/// <param name="Last">The duration of the latest attempt that succeeded, failed or timed out. Null if none is
/// known.</param>
/// <param name="Longest">The duration of the longest successful attempt.</param>
/// <param name="Samples">The successes that were measured. Release 0.2.0 counted successes without their
/// duration.</param>
public readonly record struct Durations(TimeSpan? Last, TimeSpan Longest, long Samples)
{
    public Durations Add(AttemptResult result)
    {
        if (result.StartedAt is not { } started || result.Outcome == Outcome.Lost)
            return this;

        // Truncate to milliseconds, the precision of the journal, so that replaying the journal gives the same state.
        var length = TimeSpan.FromMilliseconds(
            Math.Max(0, result.FinishedAt.ToUnixTimeMilliseconds() - started.ToUnixTimeMilliseconds())
        );
        if (result.Outcome != Outcome.Succeeded)
            return this with { Last = length };
        return new(length, length > Longest ? length : Longest, Samples + 1);
    }
}
