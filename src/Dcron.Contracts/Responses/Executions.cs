namespace Dcron.Contracts.Responses;

[Description("One run of a job, for a due time or a manual request.")]
public sealed record ExecutionResponse(
    [Description(
        "The job name and due time, with a suffix for manual runs, backfills and their dependent jobs. Known in advance and never reused."
    )]
        string Id,
    string Job,
    [Description("For a manual run, when it was requested.")] DateTimeOffset Due,
    [Schema("Trigger")] string Trigger,
    [Description("The revision of the job definition that it runs.")] long Revision,
    [
        Schema("Outcome"),
        Description(
            "Null until the scheduler has finalized the execution. A late result from its node can still replace `Lost`."
        )
    ]
        string? Outcome,
    [Description("One sentence; empty for a plain success.")] string Reason,
    [OmitEmpty, Description("For a rerun: the execution that it replaces for the purposes of dependent jobs.")]
        string? InPlaceOf,
    [OmitEmpty, Description("Who requested a manual run.")] string By,
    [OmitEmpty] bool Forced,
    [OmitEmpty, Schema("RunVariables")] IReadOnlyDictionary<string, string> Environment,
    [OmitEmpty, Description("The arguments of a manual run.")] IReadOnlyList<string> Arguments,
    [Description("Sorted by node, then by attempt number.")] IReadOnlyList<AttemptResponse> Attempts
)
{
    [
        OmitEmpty,
        Description(
            "True if no command ran because somebody marked the due time as succeeded. `reason` says who and why."
        )
    ]
    public bool Marked { get; init; }

    [OmitEmpty, Description("The nodes to which a manual run or rerun was restricted.")]
    public IReadOnlyList<string>? Nodes { get; init; }

    [OmitEmpty]
    public ExecutionSummaryResponse? Summary { get; init; }
}

[Description("The results of an execution by node. Only for an execution on several nodes.")]
public sealed record ExecutionSummaryResponse(
    [Description("For people, such as `497 succeeded, 2 failed: disk full (web1, web2), 1 absent (web7)`.")]
        string Text,
    int NodeCount,
    int AttemptCount,
    [Description("The worst outcome first.")] IReadOnlyList<NodeResults> Groups
);

public sealed record NodeResults(
    [Schema("Outcome"), Description("Null for nodes that have not finished.")] string? Outcome,
    [OmitEmpty, Description("The nodes are not connected, so they were skipped or are awaited.")] bool Absent,
    [OmitEmpty, Description("A rerun of the failed nodes includes them.")] bool NeedsRerun,
    [Description("The error in the output, if that was read, or else the reason.")] string Cause,
    int Count,
    [Description("Empty for the nodes that succeeded.")] IReadOnlyList<string> Nodes
);

public sealed record OpenExecutionResponse(
    string Id,
    DateTimeOffset Due,
    [Schema("Trigger")] string Trigger,
    [OmitEmpty] string By,
    [OmitEmpty] bool Forced,
    [OmitEmpty, Schema("RunVariables")] IReadOnlyDictionary<string, string> Environment,
    [OmitEmpty] IReadOnlyList<string> Arguments,
    IReadOnlyList<AttemptResponse> Attempts
);

public sealed record AttemptResponse(
    string Node,
    [Description("Starts at 1 on each node.")] int Number,
    [Description(
        "`waiting`: blocked by another execution of the job; `queued`: due, but waiting for capacity on its node; `unplaced`: not assigned to a "
            + "node yet; `revoking`: being withdrawn. `reason` says what it is waiting for."
    )]
    [AllowedValues("armed", "queued", "running", "waiting", "revoking", "unplaced", "ended")]
        string State,
    [Description("The planned start time.")] DateTimeOffset? StartAt,
    DateTimeOffset? StartedAt,
    DateTimeOffset? FinishedAt,
    [Schema("Outcome")] string? Outcome,
    [Description("The process exit code, or the status code for HTTP jobs.")] int? ExitCode,
    string Reason,
    [
        OmitEmpty,
        Description("User and system CPU time of its processes. Only for finished shell attempts, and not on Windows.")
    ]
        long? CpuMs,
    [OmitEmpty, Description("The highest observed memory usage. Usually absent for attempts shorter than a second.")]
        long? PeakMemoryBytes,
    [
        OmitEmpty(WrittenWithMember = nameof(AttemptResponse.OutputCut)),
        Description("Truncated to head and tail if over the limit. Only returned for a single execution.")
    ]
        string? Output,
    [OmitEmpty, Description("The number of bytes omitted between head and tail.")] long? OutputCut,
    [
        OmitEmpty,
        Description(
            "Only while its node is offline and its command may still be running. "
                + "Unless the node returns by then, the attempt becomes `Lost`."
        )
    ]
        DateTimeOffset? AwaitedUntil
);

/// <summary>The <c>data</c> of an attempt's output event. <c>Skipped</c> is the number of bytes omitted before
/// it.</summary>
public sealed record OutputEvent(long Offset, long Skipped, string Text);

[Description("A due time that is marked as succeeded.")]
public sealed record MarkedResponse(
    [Description("The ID of the due time's first execution.")] string DueTime,
    [Description("The execution that records the mark.")] string ExecutionId,
    [Description("False if it was already marked. It then keeps its first reason.")] bool Changed
);

public sealed record OutputDeletedResponse(
    [Description("How many executions had output.")] int Executions,
    [Description("Executions that will still record output. Repeat the request when they have ended.")]
        IReadOnlyList<string> Running
);

public sealed record KilledResponse(
    string ExecutionId,
    [Description("Nodes with attempts to stop.")] IReadOnlyList<string> Nodes
)
{
    [OmitEmpty, Description("Those of the nodes that are offline. The kill takes effect there when they return.")]
    public IReadOnlyList<string>? Awaited { get; init; }
}

[Description("The outcome of one due time.")]
public sealed record AccountingEntryResponse(
    DateTimeOffset Due,
    [Description(
        "The suffix of the execution id. Distinguishes dependent executions that are due in the same second; empty for scheduled ones."
    )]
        string Suffix,
    [Description(
        "The execution's outcome, or `Open` (armed or running), `Pending` (not decided yet), `Trimmed` (older than the history), `Unknown` (nothing "
            + "is recorded; a bug worth reporting unless it was due less than a minute ago)."
    )]
    [AllowedValues(
        "Succeeded",
        "Failed",
        "TimedOut",
        "Cancelled",
        "Lost",
        "Skipped",
        "Open",
        "Pending",
        "Trimmed",
        "Unknown"
    )]
        string Outcome,
    string Reason,
    [Description("Comma-separated if there are several.")] string? Node,
    string? ExecutionId,
    DateTimeOffset? StartedAt,
    [Description(
        "The delay between the planned and actual start of the first attempt, such as `4ms`. Excludes jitter and waiting for upstream jobs, "
            + "another execution or a concurrency limit. Negative if the node's clock is ahead."
    )]
        string? Late,
    [Description("When the scheduler chose the node, or skipped the due time.")] DateTimeOffset? DecidedAt,
    [Description(
        "As of the scheduling decision, or now if there is none yet. Null before the job's last change, or beyond the retained node history."
    )]
        CandidatesResponse? Candidates
)
{
    [OmitEmpty]
    public ExecutionSummaryResponse? Summary { get; init; }
}

[Description("The eligible and ineligible nodes. The first ten of each are listed.")]
public sealed record CandidatesResponse(
    int Count,
    IReadOnlyList<string> Nodes,
    int OtherCount,
    [Description(
        "Ineligible nodes with the reason: a missing tag or executor role (as of now), unreachable, drained, or used by an earlier attempt."
    )]
        IReadOnlyList<IneligibleNode> Others
);

public sealed record IneligibleNode(string Node, string Reason);

public sealed record TimelineResponse(
    [Schema("Duration")] string Step,
    [Description("Jobs whose due times are not in `planned`, because there were more than a million to evaluate.")]
        int JobsLeftOut,
    IReadOnlyList<TimelineBucket> Items,
    [Schema("Next")] string? Next
);

public sealed record TimelineBucket(
    DateTimeOffset From,
    [Description("Executions due in this step, counted by outcome.")] IReadOnlyDictionary<string, int> Outcomes,
    [Description(
        "The delay between planned and actual start: exact below a second, to three significant digits above. Excludes backfills, jitter and "
            + "waiting for upstream jobs, another execution or a slot."
    )]
        StartDelays? Late,
    [Description("Future due times under the current schedules, calendars and pauses. Dependent jobs have none.")]
        int Planned
);

public sealed record StartDelays(string Median, string P99, string Worst);

[Description("Explains why a job did or did not run. The wording is human-readable and may change between releases.")]
public sealed record WhyResponse(
    string Job,
    string Schedule,
    string Timezone,
    DateTimeOffset? Next,
    [Description(
        "What would prevent the job from running if it were due now: a pause, a quarantine, `startsAt`, `expiresAt`, a calendar, an execution "
            + "waiting for another execution, a slot or a node, or tags that no node has."
    )]
        IReadOnlyList<string> NotNow,
    [Description("The requested point in time.")] DateTimeOffset? At,
    [Description("Why nothing was due at that time.")] IReadOnlyList<string> NothingDue,
    IReadOnlyList<AccountingEntryResponse> Items
)
{
    [OmitEmpty, Description("The job's finding, as in `/api/findings`; absent if it has none.")]
    public FindingResponse? Finding { get; init; }
}

public sealed record QueueResponse(
    IReadOnlyList<QueueLimit> Limits,
    IReadOnlyList<QueueItem> Items,
    [Schema("Next")] string? Next
);

public sealed record QueueLimit(
    string Limit,
    int Most,
    [Description("Slots held by attempts assigned to a node. A retry keeps its slot.")] int Taken,
    int Waiting
);

public sealed record QueueItem(
    int Position,
    string ExecutionId,
    string Job,
    int Priority,
    DateTimeOffset Since,
    string Reason
);
