using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Executions;

/// <summary>
/// The result of an attempt, as reported by its executor. The scheduler supplies it when no executor can.
/// </summary>
/// <param name="ExitCode">The process exit code or HTTP status code, or null if there is none.</param>
/// <param name="Reason">A one-sentence explanation. Empty for an ordinary success.</param>
/// <param name="StartedAt">The start time by the executor's clock. Null if the attempt never started or the time is
/// unknown.</param>
public sealed record AttemptResult(
    Outcome Outcome,
    int? ExitCode,
    string Reason,
    DateTimeOffset? StartedAt,
    DateTimeOffset FinishedAt
)
{
    /// <summary>Null if the work was not a process, or its exit was not observed.</summary>
    public ResourceUsage? Usage { get; init; }
}

/// <summary>An attempt as sent to an executor, with everything needed to start it independently.</summary>
/// <param name="StartAt">When to start: the due time, or later for a retry or a catch-up.</param>
public sealed record ArmedAttempt(
    AttemptId Id,
    DateTimeOffset StartAt,
    Trigger Trigger,
    long Revision,
    WorkSpec Work,
    TimeSpan? Timeout,
    TimeSpan KillGrace,
    HistoryPolicy History
)
{
    private readonly CompactInstant startDeadline,
        waitEndedAt,
        plannedAt;

    /// <summary>The overlap policy for the executor to enforce. It is <c>Allow</c> if the scheduler has already
    /// enforced the job's policy.</summary>
    public OverlapPolicy Overlap { get; init; }

    /// <summary>Whether the job forbids overlap, regardless of whether the executor or the scheduler enforces
    /// it.</summary>
    public bool Exclusive { get; init; }

    /// <summary>Whether the scheduler would retry a failure. If so, the execution counts as unfinished until the
    /// scheduler responds.</summary>
    public bool RetryPossible { get; init; }

    /// <summary>The deadline after which the misfire policy skips the attempt. Null if it may start however
    /// late.</summary>
    public DateTimeOffset? StartBy
    {
        get => startDeadline.Value;
        init => startDeadline = new(value);
    }

    /// <summary>When the attempt's intended delay ended, or null if that is <see cref="StartAt"/>. It is later after a
    /// wait for another execution or a concurrency limit, and earlier if an outage postponed the start time.</summary>
    public DateTimeOffset? TurnAt
    {
        get => waitEndedAt.Value;
        init => waitEndedAt = new(value);
    }

    /// <summary>Lateness is measured from this time.</summary>
    public DateTimeOffset ExpectedStartAt => TurnAt ?? StartAt;

    /// <summary>A wait for the executor's slots is measured from this time.</summary>
    internal DateTimeOffset ReadyAt => Instants.Later(ExpectedStartAt, StartAt);

    /// <summary>When the scheduler chose this node, or null if unknown.</summary>
    public DateTimeOffset? PlannedAt
    {
        get => plannedAt.Value;
        init => plannedAt = new(value);
    }

    /// <summary>The options of a manual run. Null for other runs, or if no options were given.</summary>
    public RunRequest? Request { get; init; }

    /// <summary>The destinations that receive a copy of the attempt's output, in addition to the history.</summary>
    public ImmutableArray<OutputCopy> CopyOutput { get; init; } = [];

    /// <summary>For a watched crontab line, the digest by which the executor finds the command in its own crontab.
    /// Otherwise null.</summary>
    public string? LineDigest { get; init; }

    /// <summary>The job's labels, by which a node may reject the attempt or deny it a secret.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;
}

/// <summary>The phase of an attempt in its executor's ledger. The values are a wire contract, so only append new
/// ones.</summary>
public enum LedgerPhase
{
    Armed = 1,
    Running = 2,

    /// <summary>The attempt has ended, but the scheduler or the history has not acknowledged its result yet.</summary>
    Finished = 3,
}

public sealed record LedgerEntry(AttemptId Id, LedgerPhase Phase, DateTimeOffset? StartedAt)
{
    /// <summary>Whether an earlier process of the node started the attempt, and the current process now supervises
    /// it.</summary>
    public bool Adopted { get; init; }
}

/// <summary>An attempt as stored in the history. A later record of the same attempt replaces an earlier one, unless the
/// earlier one has more information.</summary>
/// <param name="Output">Only the head and tail are kept if the output exceeded the limit.</param>
public sealed record AttemptRecord(
    AttemptId Id,
    Trigger Trigger,
    long JobRevision,
    AttemptResult Result,
    string Output,
    long TruncatedOutputBytes,
    HistoryPolicy RetentionPolicy
)
{
    private readonly CompactInstant expectedStartAt,
        plannedAt;

    /// <summary>See <see cref="ArmedAttempt.ExpectedStartAt"/>. Null if unknown.</summary>
    public DateTimeOffset? ExpectedStartAt
    {
        get => expectedStartAt.Value;
        init => expectedStartAt = new(value);
    }

    /// <summary>When the scheduler chose the node, or null if unknown.</summary>
    public DateTimeOffset? PlannedAt
    {
        get => plannedAt.Value;
        init => plannedAt = new(value);
    }

    /// <summary>The options of a manual run. Null if there were none or they are unknown.</summary>
    public RunRequest? ManualRunRequest { get; init; }

    /// <param name="why">Appended to the result's reason if the record had output.</param>
    public AttemptRecord WithoutOutput(string why)
    {
        if (Output.Length == 0)
            return this;

        var reason = Result.Reason.Length > 0 ? $"{Result.Reason}; {why}" : why;
        return this with
        {
            Result = Result with { Reason = reason },
            Output = "",
            TruncatedOutputBytes = TruncatedOutputBytes + Encoding.UTF8.GetByteCount(Output),
        };
    }
}

/// <summary>
/// A range of due times that were skipped for one reason: all that <paramref name="Schedule"/> yields after
/// <paramref name="After"/>, up to and including <paramref name="Through"/>. The schedule is stored because the job's
/// may change later.
/// </summary>
public sealed record SkipRecord(
    JobId Job,
    DateTimeOffset After,
    DateTimeOffset Through,
    string Reason,
    string Schedule,
    string? TimeZone,
    DateTimeOffset At
)
{
    /// <summary>As in <see cref="AccountingEntry.Suffix"/>.</summary>
    public string Suffix { get; init; } = "";

    /// <summary>The job's history retention, or null if unknown.</summary>
    public HistoryPolicy? Keep { get; init; }
}
