using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Actors.Protocol;

/// <summary>Client to a history actor: executions of a job, newest due time first, without output; answered by <see cref="ExecutionsListed"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Cursor">As returned in <see cref="Page{T}.Next"/>; null: from the newest.</param>
public sealed record ListExecutions(JobId Job, string? Cursor, int Limit);

public sealed record ExecutionsListed(Page<RecordedExecution> Page);

/// <summary>Client to a history actor: executions of whatever job, newest due time first, without output; answered by <see cref="ExecutionsListed"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Cursor">As returned in <see cref="Page{T}.Next"/>; null: from the newest.</param>
public sealed record SearchExecutions(ExecutionQuery Query, string? Cursor, int Limit);

/// <summary>Client to a history actor: executions counted by due time; answered by <see cref="ChartRead"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Job">Null: of all jobs.</param>
public sealed record ReadChart(DateTimeOffset From, DateTimeOffset To, TimeSpan Step, JobId? Job)
{
    /// <summary>So many fit one message, and one statement of every store.</summary>
    public const int MaxExcept = 5_000;

    /// <summary>Executions that are not counted: the history may have only a part of them.</summary>
    public ImmutableArray<ExecutionId> Except { get; init; } = [];
}

public sealed record ChartRead(HistoryChart Chart);

/// <summary>Client to a history actor: one execution with its output; answered by <see cref="ExecutionFound"/> or <see cref="HistoryFailed"/>.</summary>
public sealed record FindExecution(ExecutionId Id);

/// <param name="Execution">Null: it is not recorded.</param>
public sealed record ExecutionFound(RecordedExecution? Execution);

/// <summary>Client to a history actor: what is recorded of the due times after one instant and through another; answered by <see cref="RangeRead"/> or <see cref="HistoryFailed"/>.</summary>
public sealed record ReadRange(JobId Job, DateTimeOffset After, DateTimeOffset Through);

public sealed record RangeRead(RecordedRange Range);

/// <summary>
/// Client to a history actor that <see cref="HistoryHealth.Summarizes"/>: the due times of all jobs after one instant and through another; answered by
/// <see cref="SummaryRead"/> or <see cref="HistoryFailed"/>.
/// </summary>
/// <param name="Behind">As returned in <see cref="SummaryRead.Next"/>; null: from the first job.</param>
public sealed record ReadSummary(DateTimeOffset After, DateTimeOffset Through, JobId? Behind);

/// <param name="Next">Jobs whose names come after this one did not fit the message; null: there are none.</param>
public sealed record SummaryRead(ImmutableArray<JobSummary> Jobs, JobId? Next);

/// <summary>Client to a history actor: delete everything that is recorded of a job; answered by <see cref="HistoryDeleted"/> when it is gone, or by <see cref="HistoryFailed"/>.</summary>
public sealed record DeleteHistory(JobId Job);

public sealed record HistoryDeleted(JobId Job);

/// <summary>Client to a history actor: one step of deleting output; answered by <see cref="OutputDeleted"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Execution">Null: all of the job's, newest first.</param>
/// <param name="Cursor">As returned in <see cref="OutputDeleted.Next"/>; null for the first step.</param>
public sealed record DeleteOutput(JobId Job, ExecutionId? Execution, string? Cursor);

/// <param name="Executions">How many had output in this step.</param>
/// <param name="Next">Null: it was the last step.</param>
public sealed record OutputDeleted(int Executions, string? Next);

/// <summary>The store did not answer a query, or its answer fits no message.</summary>
/// <param name="Reason">One sentence for people.</param>
public sealed record HistoryFailed(string Reason)
{
    /// <summary>The answer would be too large: asking again is of no use, asking for less is.</summary>
    public bool TooMuch { get; init; }
}

/// <summary>Client to a history actor: how it is; answered by <see cref="HistoryHealth"/>.</summary>
public sealed record AskHistoryHealth
{
    public static readonly AskHistoryHealth Instance = new();
}

/// <param name="Failing">Why nothing can be written at present; null: all is well.</param>
/// <param name="Since">When that began.</param>
/// <param name="Failures">How often it has been tried since.</param>
/// <param name="Waiting">Batches that wait to be written.</param>
public sealed record HistoryHealth(string? Failing, DateTimeOffset? Since, int Failures, int Waiting)
{
    /// <summary>Records that the store refused since this node started: they are there without their output, or not at all.</summary>
    public long Refused { get; init; }

    /// <summary>What became of the latest of them, in words; empty: there is none.</summary>
    public string LatestRefusal { get; init; } = "";

    /// <summary>False: it is of a release that would not see packed ends.</summary>
    public bool ReadsPacks { get; init; }

    /// <summary>False: it is of a release that does not know <see cref="ReadSummary"/>.</summary>
    public bool Summarizes { get; init; }

    /// <summary>What this node removed for the store's size limit within the last day; empty: nothing.</summary>
    public string Eviction { get; init; } = "";

    /// <summary>A warning that the disk of this node's history is nearly full; empty: none.</summary>
    public string LowSpace { get; init; } = "";

    /// <summary>A warning that this node fails to trim the history or to free its space, with the cause; empty: none.</summary>
    public string CleanupFailure { get; init; } = "";
}
