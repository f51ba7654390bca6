using Dcron.Core.Jobs;

namespace Dcron.Core.History;

/// <summary>The explanation of why a job did or did not run.</summary>
/// <param name="NextDueTime">The next due time that will run, or null if none is known.</param>
/// <param name="CurrentBlockers">The reasons that would keep the job from running now, one sentence each.</param>
/// <param name="Entries">The requested due times, oldest first.</param>
public sealed record WhyAnswer(
    JobView Job,
    DateTimeOffset? NextDueTime,
    ImmutableArray<string> CurrentBlockers,
    ImmutableArray<AccountingEntry> Entries
)
{
    public DateTimeOffset? RequestedInstant { get; init; }

    /// <summary>Why nothing was due at <see cref="RequestedInstant"/>, one sentence each. Empty if something was due or
    /// no instant was given.</summary>
    public ImmutableArray<string> NothingDueReasons { get; init; } = [];
}

/// <summary>A question about one instant or a time range. With neither, it is about the latest due times.</summary>
public sealed record WhyQuestion(DateTimeOffset? At, DateTimeOffset? From, DateTimeOffset? To);
