using System.Collections.Immutable;

namespace Dcron.Core.Executions;

/// <summary>An execution as it is shown. The scheduler tells what it knows of it, and <see cref="ExecutionFacts"/> add what the history has.</summary>
/// <param name="Revision">Of the definition it was planned with.</param>
public sealed record ExecutionView(ExecutionId Id, Trigger Trigger, long Revision, ImmutableArray<AttemptView> Attempts)
{
    /// <summary>Null while it is open. The scheduler alone never tells it: the history may know better.</summary>
    public Outcome? Outcome { get; init; }

    /// <summary>Why it ended as it did, or is being ended; empty where there is nothing to say.</summary>
    public string Reason { get; init; } = "";

    /// <summary>What it was asked for with, if by hand.</summary>
    public RunRequest Request { get; init; } = RunRequest.None;

    /// <summary>The execution whose place it took for what comes after it; null: none, or it is still open.</summary>
    public ExecutionId? InPlaceOf => Request.InPlaceOf is { } place ? Id with { Suffix = place } : null;

    /// <summary>
    /// Whether it belongs to the job of its name that was created then, and not to a predecessor. The planning time decides: a backfill is due
    /// before its job existed, and a predecessor's run may start or end afterwards.
    /// </summary>
    public bool BelongsToJobCreatedAt(DateTimeOffset createdAt) => Attempts.Max(attempt => attempt.PlannedAt) is { } planned
        ? planned.ToUnixTimeMilliseconds() >= createdAt.ToUnixTimeMilliseconds()
        : Id.Due.ToUnixTimeSeconds() >= createdAt.ToUnixTimeSeconds() || Attempts.Any(attempt => attempt.Since >= createdAt);
}

/// <summary>An attempt as it is shown.</summary>
/// <param name="StartAt">Null: that is not known.</param>
/// <param name="StartedAt">Null: it has not started, as far as anybody knows.</param>
/// <param name="Result">Null: it has not ended, or was taken back in time.</param>
public sealed record AttemptView(AttemptId Id, AttemptState State, DateTimeOffset? StartAt, DateTimeOffset? StartedAt, AttemptResult? Result)
{
    /// <summary>When its node was chosen; null: that is not known.</summary>
    public DateTimeOffset? PlannedAt { get; init; }

    /// <summary>Why it ended as it did, or has not started; empty where there is nothing to say.</summary>
    public string Reason { get => Result?.Reason ?? field; init; } = "";

    /// <summary>Its node is away and its command may still be running: it is lost unless the node returns by then. Null: it is not awaited.</summary>
    public DateTimeOffset? AwaitedUntil { get; init; }

    /// <summary>Null: it is not known yet, or not told, as in lists.</summary>
    public string? Output { get; init; }

    /// <summary>Bytes left out between head and tail.</summary>
    public long OutputCut { get; init; }

    /// <summary>When it started, or else should have or will.</summary>
    public DateTimeOffset Since => StartedAt ?? StartAt ?? Id.Execution.Due;
}
