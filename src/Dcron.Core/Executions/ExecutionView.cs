namespace Dcron.Core.Executions;

/// <summary>
/// An execution as shown to users. The scheduler supplies the current state, and <see cref="ExecutionMerger"/> adds the
/// history.
/// </summary>
/// <param name="Revision">The revision of the definition that it was planned with.</param>
public sealed record ExecutionView(ExecutionId Id, Trigger Trigger, long Revision, ImmutableArray<AttemptView> Attempts)
{
    /// <summary>Null while the execution is unfinished. It is never set from the scheduler's data alone, because the
    /// history may be more accurate.</summary>
    public Outcome? Outcome { get; init; }

    /// <summary>Why the execution ended or is being stopped. May be empty.</summary>
    public string Reason { get; init; } = "";

    /// <summary>Null for an execution on one node, and in the scheduler's own views. If a query asked for summaries,
    /// <see cref="Attempts"/> may be only samples.</summary>
    public ExecutionSummary? Summary { get; init; }

    /// <summary>The outcome or, while other nodes are unfinished, the worst final failure of a node.</summary>
    public Outcome? OutcomeSoFar => Outcome ?? Summary?.WorstFailure?.Outcome;

    /// <summary>The options of a manual run.</summary>
    public RunRequest Request { get; init; } = RunRequest.None;

    /// <summary>The execution that this execution replaces from the point of view of dependent jobs. Null if it
    /// replaces none or is still unfinished.</summary>
    public ExecutionId? InPlaceOf => Request.InPlaceOf is { } place ? Id with { Suffix = place } : null;

    /// <summary>Whether the execution belongs to the job created at this time, rather than an earlier job with the same
    /// name. The planning time decides, because a backfill can be due before its job existed, and an earlier job's run
    /// may start or end afterwards.</summary>
    public bool BelongsToJobCreatedAt(DateTimeOffset createdAt) =>
        Attempts.Max(attempt => attempt.PlannedAt) is { } planned
            ? planned.ToUnixTimeMilliseconds() >= createdAt.ToUnixTimeMilliseconds()
            : Id.Due.ToUnixTimeSeconds() >= createdAt.ToUnixTimeSeconds()
                || Attempts.Any(attempt => attempt.ActualOrPlannedStart >= createdAt);
}

/// <summary>An attempt as shown to users.</summary>
/// <param name="PlannedStartAt">Null if unknown.</param>
/// <param name="StartedAt">Null if no start has been reported.</param>
/// <param name="Result">Null if the attempt has not ended, or was revoked before it started.</param>
public sealed record AttemptView(
    AttemptId Id,
    AttemptState State,
    DateTimeOffset? PlannedStartAt,
    DateTimeOffset? StartedAt,
    AttemptResult? Result
)
{
    private readonly CompactInstant plannedStartAt = new(PlannedStartAt),
        startedAt = new(StartedAt),
        plannedAt,
        nodeRestartDeadline;

    public DateTimeOffset? PlannedStartAt
    {
        get => plannedStartAt.Value;
        init => plannedStartAt = new(value);
    }

    public DateTimeOffset? StartedAt
    {
        get => startedAt.Value;
        init => startedAt = new(value);
    }

    /// <summary>When the scheduler chose the attempt's node, or null if unknown.</summary>
    public DateTimeOffset? PlannedAt
    {
        get => plannedAt.Value;
        init => plannedAt = new(value);
    }

    /// <summary>Why the attempt ended or has not started. May be empty.</summary>
    public string Reason
    {
        get => Result?.Reason ?? field;
        init;
    } = "";

    /// <summary>Set while the node is restarting and the command may still be running. The attempt is lost unless the
    /// node returns by this time.</summary>
    public DateTimeOffset? NodeRestartDeadline
    {
        get => nodeRestartDeadline.Value;
        init => nodeRestartDeadline = new(value);
    }

    /// <summary>Null if the output is not known yet or is omitted, as in lists.</summary>
    public string? Output { get; init; }

    public long TruncatedOutputBytes { get; init; }

    public DateTimeOffset ActualOrPlannedStart => StartedAt ?? PlannedStartAt ?? Id.Execution.Due;
}
