namespace Dcron.Actors.Protocol;

/// <summary>Client to a history actor: executions of a job, newest due time first, without output. Answered by
/// <see cref="ExecutionsListed"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Cursor">The previous <see cref="Page{T}.Next"/>. Null for the first page.</param>
public sealed record ListExecutions(JobId Job, string? Cursor, int Limit);

public sealed record ExecutionsListed(Page<RecordedExecution> Page);

/// <summary>Client to a history actor: executions of all jobs, newest due time first, without output. Answered by
/// <see cref="ExecutionsListed"/> or <see cref="HistoryFailed"/>.</summary>
/// <param name="Cursor">The previous <see cref="Page{T}.Next"/>. Null for the first page.</param>
public sealed record SearchExecutions(ExecutionQuery Query, string? Cursor, int Limit);

/// <summary>Client to a history actor: executions counted by due time. Answered by <see cref="ChartRead"/> or
/// <see cref="HistoryFailed"/>.</summary>
/// <param name="Job">Null for all jobs.</param>
public sealed record ReadChart(DateTimeOffset From, DateTimeOffset To, TimeSpan Step, JobId? Job)
{
    /// <summary>This limit keeps the list within the size of a message, and of a query statement in every
    /// store.</summary>
    public const int MaxExcludedExecutions = 5_000;

    /// <summary>Executions to exclude, because their history records may be incomplete.</summary>
    public ImmutableArray<ExecutionId> Except { get; init; } = [];
}

public sealed record ChartRead(HistoryChart Chart);

/// <summary>Client to a history actor: one execution with its output; answered by <see cref="ExecutionFound"/> or
/// <see cref="HistoryFailed"/>.</summary>
public sealed record FindExecution(ExecutionId Id)
{
    /// <summary>Condenses a large execution, except for the attempts of <see cref="Node"/>. Releases up to 0.4.0 ignore
    /// it and return all attempts.</summary>
    public bool Summarized { get; init; }

    /// <summary>The node whose output is wanted. Empty for <see cref="ExecutionSummary.PrimaryNode"/>.</summary>
    public string Node { get; init; } = "";
}

/// <param name="Execution">Null if the history has no record of it.</param>
public sealed record ExecutionFound(RecordedExecution? Execution);

/// <summary>Client to a history actor: the records of a job's due times in (After, Through]. Answered by
/// <see cref="RangeRead"/> or <see cref="HistoryFailed"/>.</summary>
public sealed record ReadRange(JobId Job, DateTimeOffset After, DateTimeOffset Through)
{
    /// <summary>As in <see cref="ExecutionQuery.Summarized"/>.</summary>
    public bool Summarized { get; init; }
}

public sealed record RangeRead(RecordedRange Range);

/// <summary>
/// Client to a history actor: summarize the due times of all jobs in (After, Through]. Requires
/// <see cref="HistoryHealth.Summarizes"/>. Answered by <see cref="SummaryRead"/> or <see cref="HistoryFailed"/>.
/// </summary>
/// <param name="Behind">The previous <see cref="SummaryRead.NextCursor"/>. Null for the first page.</param>
public sealed record ReadSummary(DateTimeOffset After, DateTimeOffset Through, JobId? Behind);

/// <param name="NextCursor">Null on the last page.</param>
public sealed record SummaryRead(ImmutableArray<JobSummary> Jobs, JobId? NextCursor);

/// <summary>Client to a history actor: delete a job's entire history. Answered by <see cref="HistoryDeleted"/> on
/// completion, or by <see cref="HistoryFailed"/>.</summary>
public sealed record DeleteHistory(JobId Job);

public sealed record HistoryDeleted(JobId Job);

/// <summary>Client to a history actor: one step of deleting output. Answered by <see cref="OutputDeleted"/> or
/// <see cref="HistoryFailed"/>.</summary>
/// <param name="Execution">Null for all of the job's executions, newest first.</param>
/// <param name="Cursor">As returned in <see cref="OutputDeleted.Next"/>; null for the first step.</param>
public sealed record DeleteOutput(JobId Job, ExecutionId? Execution, string? Cursor, bool MasksOverrides = false);

/// <param name="Executions">Number of executions whose output this step deleted.</param>
/// <param name="Next">Cursor for the next step. Null after the last step.</param>
public sealed record OutputDeleted(int Executions, string? Next);

/// <summary>The store did not answer a query, or the result is too large for a message.</summary>
/// <param name="Reason">A one-sentence error message for users.</param>
public sealed record HistoryFailed(string Reason)
{
    /// <summary>True if the result is too large. Only a narrower query can succeed.</summary>
    public bool TooMuch { get; init; }
}

/// <summary>Client to a history actor. Answered by <see cref="HistoryHealth"/>.</summary>
public sealed record AskHistoryHealth
{
    public static readonly AskHistoryHealth Instance = new();
}

/// <param name="Failing">The error that currently prevents writes. Null if healthy.</param>
/// <param name="Since">When writes began to fail.</param>
/// <param name="Failures">Number of failed tries since then.</param>
/// <param name="Waiting">Number of batches waiting to be written.</param>
public sealed record HistoryHealth(string? Failing, DateTimeOffset? Since, int Failures, int Waiting)
{
    /// <summary>Number of records that the store rejected since this node started. Each was stored without output, or
    /// dropped.</summary>
    public long Refused { get; init; }

    /// <summary>Describes the latest rejected record. Empty if there is none.</summary>
    public string LatestRefusal { get; init; } = "";

    /// <summary>False if the node's release cannot read compressed history.</summary>
    public bool ReadsPacks { get; init; }

    /// <summary>False if the node's release does not support <see cref="ReadSummary"/>.</summary>
    public bool Summarizes { get; init; }

    /// <summary>Describes this node's evictions for the store's size limit in the last day. Empty if none.</summary>
    public string Eviction { get; init; } = "";

    /// <summary>A warning that this node's history disk is nearly full. Empty if it is not.</summary>
    public string LowSpace { get; init; } = "";

    /// <summary>A warning of why this node cannot trim the history or free its space. Empty if it can.</summary>
    public string CleanupFailure { get; init; } = "";
}
