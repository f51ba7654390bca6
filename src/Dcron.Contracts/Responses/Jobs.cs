namespace Dcron.Contracts.Responses;

[Description(
    "A job document, without fields that have their default value, and the job's status. Remove the status fields before a PUT."
)]
[Schema("JobDocument")]
public sealed record JobResponse(
    [Description("Incremented on every change to the definition.")] long Revision,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt,
    [Description(
        "The first that applies: `quarantined`, `paused`, `running` (an attempt is running), `active` (it has an upcoming due time or execution, "
            + "or upstream jobs), `idle`. A paused job's running executions are in `open`."
    )]
    [AllowedValues("active", "idle", "paused", "quarantined", "running")]
        string State,
    [OmitEmpty, Description("Why the job is quarantined, meaning that the scheduler cannot evaluate it.")]
        string? Fault,
    PausedResponse? Paused,
    [Description("The next few due times that will run; empty while paused.")] IReadOnlyList<DateTimeOffset> Next,
    [OmitEmpty, Description("Due times excluded by a calendar, up to the last entry in `next`.")]
        IReadOnlyList<ExcludedResponse> NextExcluded,
    [Description(
        "Armed, running or waiting executions. `environment` and `arguments` are truncated to 1,000 bytes; the execution has them in full."
    )]
        IReadOnlyList<OpenExecutionResponse> Open,
    [Description("The results of the last 5 executions, newest first.")] IReadOnlyList<LastOutcomeResponse> Last,
    [Schema("Outcome", AppliesToItems = true), Description("The outcomes of the last 20 executions, newest first.")]
        IReadOnlyList<string> Recent,
    [OmitEmpty, Description("Dependent jobs, which run after this one.")] IReadOnlyList<string> Followers,
    [OmitEmpty, Description("The latest ten due times for which some of its upstream jobs have finished.")]
        IReadOnlyList<JoinResponse> Waiting,
    [OmitEmpty, Description("The current or last backfill.")] BackfillResponse? Backfill,
    [
        OmitEmpty,
        Description(
            "Problems that prevent the job from working as defined. Each starts with the field name: `work` (a secret is used where "
                + "it is unsafe or not substituted), `target` (no node can run it), `after` (an upstream job is missing) or `schedule` "
                + "(the expression means something else in AWS, Quartz or classic cron, or its only time had passed when it was saved). "
                + "`crontab` means that the node of a watched line has not reported its runs, and `health` that runs are missed or breach an SLA."
        )
    ]
        IReadOnlyList<string> Warnings,
    [
        OmitEmpty,
        AllowedValues("none", "created", "updated"),
        Description("Only after a PUT, pause or resume. `none`: nothing changed.")
    ]
        string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached
) : DocumentResponse;

public sealed record JobListResponse(
    [Description("The number of matching jobs on all pages.")] int Total,
    IReadOnlyList<JobResponse> Items,
    [Schema("Next")] string? Next
)
{
    [OmitEmpty, Description("True if the jobs of some partitions are missing. Only with `partial=true`.")]
    public bool Incomplete { get; init; }
}

public sealed record PausedResponse(
    [Description("When the pause started.")] DateTimeOffset At,
    string Reason,
    [Description("Who requested the pause; may be empty.")] string By,
    [Description("When the pause expires; null if it lasts until the job is resumed.")] DateTimeOffset? Until,
    [Description("The label or cluster-wide pause that covers the job; null for the job's own pause.")] string? Rule
);

public sealed record ExcludedResponse(DateTimeOffset Due, string Reason);

public sealed record LastOutcomeResponse(
    string ExecutionId,
    [Schema("Outcome")] string Outcome,
    string Reason,
    DateTimeOffset At
)
{
    [
        OmitEmpty,
        Description(
            "True if no command ran because somebody marked the due time as succeeded. `reason` says who and why."
        )
    ]
    public bool Marked { get; init; }
}

public sealed record JoinResponse(
    DateTimeOffset Due,
    [OmitEmpty] string Suffix,
    [Schema("Outcome", AppliesToItems = true), Description("Upstream jobs that have finished, with their outcomes.")]
        IReadOnlyDictionary<string, string> Ended,
    [Description("Upstream jobs that have not finished.")] IReadOnlyList<string> Missing
);

[Description("An earlier revision of a job's definition.")]
public sealed record EarlierDefinitionResponse(
    long Revision,
    [Description("When the next revision replaced it.")] DateTimeOffset Until,
    [Schema("NamedJob")] JsonElement Definition
);

[Description("A deleted job that can be restored.")]
public sealed record DeletedJobResponse(
    string Name,
    DateTimeOffset DeletedAt,
    [Description("The job may be purged earlier if the trash is full.")] DateTimeOffset KeptUntil,
    long Revision,
    [Description("The job's own pause, which is restored with it.")] PausedResponse? Paused,
    [Schema("NamedJob")] JsonElement Definition
);

public sealed record JobDeletedResponse(
    string Deleted,
    [Schema("Unreached")] IReadOnlyList<string> Unreached,
    [OmitEmpty, Description("Warnings about dependent jobs.")] IReadOnlyList<string> Warnings
);

public sealed record RunStartedResponse(string ExecutionId);

[Description("The result for each document in request order, followed by any deleted jobs.")]
public sealed record AppliedResponse(
    bool DryRun,
    [Description("The number of items with each `result`.")] IReadOnlyDictionary<string, int> Summary,
    IReadOnlyList<AppliedJobResponse> Items,
    [Schema("Next")] string? Next
);

public sealed record AppliedJobResponse(
    [
        OmitEmpty,
        Schema(InlineJson = """{"type": "integer", "minimum": 1}"""),
        Description("Its position in the request, from 1; absent if pruned.")
    ]
        int? Item,
    [Description("Null if the document has no name or is a calendar.")] string? Job,
    [OmitEmpty, Description("The name, if the document is a calendar.")] string? Calendar,
    [AllowedValues("created", "changed", "unchanged", "deleted", "refused")] string Result,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached,
    [
        OmitEmpty,
        Description(
            "The job's warnings, given everything that the request creates and deletes. For a deleted job, its dependent jobs."
        )
    ]
        IReadOnlyList<string> Warnings,
    [OmitEmpty, Description("Why the document was rejected.")] IReadOnlyList<string> Problems
);

public sealed record DueTimeResponse(
    DateTimeOffset Due,
    [Description("Later than `due` if the job has jitter.")] DateTimeOffset StartAt,
    [Description("Why the due time will be skipped; null if it will run.")] string? Excluded
);

public sealed record SchedulePreviewResponse(
    string Schedule,
    string Timezone,
    DateTimeOffset From,
    IReadOnlyList<DateTimeOffset> Items,
    [Schema("Next")] string? Next
)
{
    [OmitEmpty, Description("The same `schedule` warnings as for a saved job.")]
    public IReadOnlyList<string> Warnings
    {
        get;
        init => field = value ?? [];
    } = [];
}

public sealed record JobPreviewResponse(
    string Schedule,
    string Timezone,
    DateTimeOffset From,
    CandidatesResponse Candidates,
    [OmitEmpty, Description("The same warnings as for a saved job.")] IReadOnlyList<string> Warnings,
    IReadOnlyList<DueTimeResponse> Items,
    [Schema("Next")] string? Next
);

public sealed record BackfillResponse(
    string Id,
    [
        AllowedValues("running", "ending", "done", "cancelled"),
        Description("`ending`: cancelled, but executions are still running.")
    ]
        string State,
    DateTimeOffset From,
    DateTimeOffset To,
    int MaxParallel,
    [Description("The total number of due times to run.")] int Total,
    [Description("Due times that have not started.")] int Left,
    int Running,
    int Succeeded,
    int Failed,
    int Cancelled,
    DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt,
    [OmitEmpty, Description("Due times in the range that already ran. Only in the response that starts the backfill.")]
        int? Executed,
    [OmitEmpty, Description("Due times that may have run, but are older than the history.")] int? Unknown,
    [OmitEmpty, Description("Due times that are still pending.")] int? Pending
);

public sealed record BackfillPlanResponse(
    [Schema(InlineJson = """{"const": true}""")] bool DryRun,
    [Description("The due times that would run.")] IReadOnlyList<DateTimeOffset> Due,
    int Executed,
    int Unknown,
    int Pending
);
