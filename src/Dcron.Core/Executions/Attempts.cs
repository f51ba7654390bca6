using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Executions;

/// <summary>How one attempt ended, as its executor or, for what no executor can tell, the scheduler says it.</summary>
/// <param name="ExitCode">Of the process; the status code for http; null where there was none.</param>
/// <param name="Reason">One sentence for people; empty for a plain success.</param>
/// <param name="StartedAt">By the executor's clock; null: never started, or not known.</param>
public sealed record AttemptResult(Outcome Outcome, int? ExitCode, string Reason, DateTimeOffset? StartedAt, DateTimeOffset FinishedAt)
{
    /// <summary>Null: the work was no process, or nobody saw it end.</summary>
    public ResourceUsage? Usage { get; init; }
}

/// <summary>An attempt as it is handed to an executor: everything it needs to start the work by itself.</summary>
/// <param name="StartAt">When to start: the due time, or later for a retry or a catch-up.</param>
public sealed record ArmedAttempt(
    AttemptId Id,
    DateTimeOffset StartAt,
    Trigger Trigger,
    long Revision,
    WorkSpec Work,
    TimeSpan? Timeout,
    TimeSpan KillGrace,
    HistoryPolicy History)
{
    private readonly CompactInstant startBy, turnAt, plannedAt;

    /// <summary>What its executor does when another attempt of the job is open there at the time to start; <c>Allow</c> also where the scheduler has seen to it.</summary>
    public OverlapPolicy Overlap { get; init; }

    /// <summary>The job forbids overlap, whether the executor or the scheduler enforces that.</summary>
    public bool Exclusive { get; init; }

    /// <summary>Should it fail, the scheduler will plan another attempt: until it has answered, the execution counts as open.</summary>
    public bool RetryPossible { get; init; }

    /// <summary>After this its job does not want it any more, if nobody could start it before; null: it wants it however late.</summary>
    public DateTimeOffset? StartBy { get => startBy.Value; init => startBy = new(value); }

    /// <summary>When it got its turn or its slot, where it had to wait for one; null: it had not.</summary>
    public DateTimeOffset? TurnAt { get => turnAt.Value; init => turnAt = new(value); }

    /// <summary>The instant from which on it is late.</summary>
    public DateTimeOffset ToStartAt => TurnAt > StartAt ? TurnAt.Value : StartAt;

    /// <summary>When the scheduler chose this node; null: it did not say.</summary>
    public DateTimeOffset? PlannedAt { get => plannedAt.Value; init => plannedAt = new(value); }

    /// <summary>What the run was asked for with; null: it was not asked for by hand, or with nothing.</summary>
    public RunRequest? Request { get; init; }

    /// <summary>Where its output goes besides the history.</summary>
    public ImmutableArray<OutputCopy> CopyOutput { get; init; } = [];

    /// <summary>For a watched crontab line: the executor takes the command from its own line with this digest. Otherwise null.</summary>
    public string? LineDigest { get; init; }

    /// <summary>Of its job: by them a node may refuse it, or a secret.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;
}

/// <summary>Where an attempt stands in its executor's ledger. The numbers are a wire contract: append only.</summary>
public enum LedgerPhase
{
    Armed = 1,
    Running = 2,

    /// <summary>Ended; the scheduler or the history has not acknowledged it yet.</summary>
    Finished = 3,
}

public sealed record LedgerEntry(AttemptId Id, LedgerPhase Phase, DateTimeOffset? StartedAt)
{
    /// <summary>An earlier process of the node started it, and this one has taken over its supervision.</summary>
    public bool Adopted { get; init; }
}

/// <summary>One attempt as the history keeps it. A later record of the same attempt replaces an earlier one that knew no more.</summary>
/// <param name="Output">What the work wrote, head and tail where it was longer than the cap.</param>
/// <param name="OutputCut">Bytes left out between head and tail.</param>
public sealed record AttemptRecord(
    AttemptId Id,
    Trigger Trigger,
    long Revision,
    AttemptResult Result,
    string Output,
    long OutputCut,
    HistoryPolicy Keep)
{
    private readonly CompactInstant toStartAt, plannedAt;

    /// <summary>When it was to start, as <see cref="ArmedAttempt.ToStartAt"/>; null: that is not known.</summary>
    public DateTimeOffset? ToStartAt { get => toStartAt.Value; init => toStartAt = new(value); }

    /// <summary>When the scheduler chose the node; null: that is not known.</summary>
    public DateTimeOffset? PlannedAt { get => plannedAt.Value; init => plannedAt = new(value); }

    /// <summary>What the run was asked for with; null: nothing, or that is not known.</summary>
    public RunRequest? Request { get; init; }

    /// <param name="why">Added to its reason, if it had output.</param>
    public AttemptRecord WithoutOutput(string why) => Output.Length == 0 ? this : this with
    {
        Result = Result with { Reason = Result.Reason.Length > 0 ? $"{Result.Reason}; {why}" : why },
        Output = "",
        OutputCut = OutputCut + Encoding.UTF8.GetByteCount(Output),
    };
}

/// <summary>
/// Due times of a job that were skipped for one reason: all that <paramref name="Schedule"/> yields after <paramref name="After"/> and
/// through <paramref name="Through"/>. The schedule is kept, since the job may have another one by the time somebody asks.
/// </summary>
public sealed record SkipRecord(
    JobId Job,
    DateTimeOffset After,
    DateTimeOffset Through,
    string Reason,
    string Schedule,
    string? TimeZone,
    DateTimeOffset At)
{
    /// <summary>As in <see cref="AccountingEntry.Suffix"/>.</summary>
    public string Suffix { get; init; } = "";

    /// <summary>How much of its history the job keeps; null: that is not known.</summary>
    public HistoryPolicy? Keep { get; init; }
}
