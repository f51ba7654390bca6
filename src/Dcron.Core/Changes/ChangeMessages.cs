using Dcron.Core.Identity;

namespace Dcron.Core.Changes;

/// <summary>Adds to a change, creating it if needed. Idempotent.</summary>
public sealed record ChangeUpdate(ChangeHeader Header)
{
    public ImmutableArray<RecordedStep> Steps { get; init; } = [];

    /// <summary>The ids of steps whose command changed nothing.</summary>
    public ImmutableArray<long> Withdrawn { get; init; } = [];

    /// <summary>The ids of steps that an undo has reverted.</summary>
    public ImmutableArray<long> Reverted { get; init; } = [];

    public ChangeProgress? Doing { get; init; }

    /// <summary>The first progress report of an undo attempt claims the undo. Reports are ignored while another attempt
    /// holds the claim.</summary>
    public ChangeProgress? Undoing { get; init; }

    public int EstimatedBytes =>
        256
        + Steps.Sum(step => step.EstimatedSizeBytes)
        + (10 * (Withdrawn.Length + Reverted.Length))
        + (Doing?.EstimatedBytes ?? 0)
        + (Undoing?.EstimatedBytes ?? 0);
}

/// <summary>A request from an API node to the change log, answered with a <see cref="ChangeAnswer"/>.</summary>
public abstract record ChangeQuestion;

/// <summary>Records updates. The reply is sent once they are persisted.</summary>
/// <param name="HasGap">The node had to discard updates.</param>
public sealed record RecordChanges(ImmutableArray<ChangeUpdate> Updates, bool HasGap) : ChangeQuestion;

/// <summary>The changes of callers whose permissions do not exceed this caller's, newest first.</summary>
public sealed record ListChanges(Caller Caller, int Limit) : ChangeQuestion;

/// <param name="Id">A change ID, or <see cref="LatestChangeId"/> for the caller's newest change that is not fully
/// undone.</param>
/// <param name="From">The start of the page of steps: zero, or the previous page's
/// <see cref="ChangeAnswer.Next"/>.</param>
public sealed record FindChange(Caller Caller, string Id, bool WithSteps = false, int From = 0) : ChangeQuestion
{
    public const string LatestChangeId = "latest";
}

public sealed record ChangeAnswer(ImmutableArray<ChangeSummary> Changes)
{
    /// <summary>A page of the steps that are not reverted yet.</summary>
    public ImmutableArray<RecordedStep> Steps { get; init; } = [];

    /// <summary>The start of the next page, or zero on the last page.</summary>
    public int Next { get; init; }
}

/// <summary>A journal entry of the change log.</summary>
/// <param name="HasGap">Changes made up to this entry may be missing.</param>
public sealed record ChangeEntry(long Term, DateTimeOffset At, ImmutableArray<ChangeUpdate> Updates, bool HasGap);

/// <param name="Changes">Oldest first.</param>
public sealed record ChangeSnapshot(long Term, ImmutableArray<SavedChange> Changes);

public sealed record SavedChange(
    ChangeSummary Summary,
    ImmutableArray<RecordedStep> Steps,
    DateTimeOffset LastStepAt,
    DateTimeOffset ReportedAt
);
