namespace Dcron.Contracts.Responses;

[Description("The run report: the outcomes of all due times in a time window.")]
public sealed record NightResponse(
    [Description("Start of the window, inclusive.")] DateTimeOffset From,
    [Description("End of the window, exclusive.")] DateTimeOffset To,
    string Summary,
    [Description("True if nothing needs attention.")] bool Quiet,
    [Description("False if some jobs are not counted; `notes` lists them.")] bool Complete,
    NightCountsResponse Counts,
    [Description("Notes on anything omitted from the counts or groups.")] IReadOnlyList<string> Notes,
    [Description("At most 50 groups. Those that need attention come first.")] IReadOnlyList<NightGroupResponse> Groups
)
{
    [
        OmitEmpty,
        Description(
            "Alerts that `groups` does not show: SLA alerts from the window, and earlier alerts that are still firing. At most 50."
        )
    ]
    public IReadOnlyList<NightAlertResponse> Alerts { get; init; } = [];
}

[Description("Alerts of one kind with the same cause.")]
public sealed record NightAlertResponse(
    [Description("As in an alert, such as `overdue`.")] string Kind,
    IReadOnlyList<string> Jobs,
    string Cause,
    [Description("False if the alerts have resolved.")] bool Firing
);

[Description("Due times by outcome. `due` is the sum of the other counts.")]
public sealed record NightCountsResponse(
    long Due,
    [Description("Succeeded, the first time or in a rerun.")] long Ran,
    [Description("Failed, timed out, lost or killed.")] long Failed,
    [Description("Should have run, but did not start.")] long NeverRan,
    [Description("Running or waiting.")] long Open,
    [Description("Skipped by a pause or a calendar, or because there was nothing to do.")] long LeftOut,
    [Description("Not in the history, or trimmed from it.")] long Unknown
)
{
    [Description("Marked as succeeded without running. Not included in `ran`.")]
    public long Marked { get; init; }
}

[Description("All due times affected by one root cause.")]
public sealed record NightGroupResponse(
    [
        AllowedValues("ran", "failed", "neverRan", "open", "leftOut", "marked", "unknown"),
        Description("`ran`: a rerun succeeded.")
    ]
        string Fate,
    bool NeedsLook,
    string Summary,
    [Description("A line of output, or the recorded reason.")] string Cause,
    [Description("What has happened to the first job since; may be empty.")] string Since,
    [Description("The jobs in which the problem originated.")] IReadOnlyList<string> Jobs,
    [Description("The number of affected due times of `jobs`.")] int Count,
    [Description("Dependent jobs that did not run as a result.")] IReadOnlyList<string> Downstream,
    [Description("The number of affected due times of `downstream`.")] int DownstreamCount,
    [Description("The first job's due time, which `chain` and `comparison` refer to.")] DateTimeOffset Due,
    string? ExecutionId,
    [Description("The `dueTimes` for `rerunDueTimes`.")] IReadOnlyList<string> Rerun,
    [Description("The dependency chain in run order; empty if the job has no upstream or dependent jobs.")]
        IReadOnlyList<ChainStepResponse> Chain,
    [OmitEmpty] RunComparisonResponse? Comparison
);

[Description("One job in a dependency chain, for one due time.")]
public sealed record ChainStepResponse(
    string Job,
    [Description("Steps at the same depth do not wait for each other.")] int Depth,
    [Description("Such as `ran`, `failed`, `never ran` or `not reached`.")] string State,
    string? ExecutionId
);

[Description("How a failed run differs from the last successful one.")]
public sealed record RunComparisonResponse(
    [Description("The last successful execution; null if none is recorded.")] string? LastGood,
    [Description("Differences in node, duration, arguments and revision.")]
        IReadOnlyList<RunDifferenceResponse> Differences,
    [Description("Changed job fields, if both revisions are still kept.")] IReadOnlyList<RunDifferenceResponse> Edits,
    [Description("Who made the edits, according to the audit log.")] IReadOnlyList<string> Authors,
    DateTimeOffset? EditedAt,
    [Description("The first new lines of output, or the last lines if there is no successful run.")]
        IReadOnlyList<string> Lines
);

[Description("One value that differs between the successful run and the failed one.")]
public sealed record RunDifferenceResponse(string What, string Before, string After);

[Description("The result for one due time.")]
public sealed record RerunResponse(
    string DueTime,
    [Description("Null if rejected.")] string? ExecutionId,
    [Description("Why it was rejected; null if accepted.")] string? Refusal
)
{
    [OmitEmpty, Description("True if it waits for an earlier due time. The execution exists once it starts.")]
    public bool Queued { get; init; }
}
