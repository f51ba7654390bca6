using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json;

namespace Dcron.Contracts.Responses;

[Description("A job: its document, without the members that have their default, and its status. A document that is put must not contain the status.")]
[Schema("JobDocument")]
public sealed record JobResponse(
    [Description("Grows by one with every change of the definition.")] long Revision,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt,
    [Description("The first that is true: `quarantined`, `paused`, `running` (an attempt runs), `active` (a due time or an execution is ahead, or it runs "
        + "after other jobs), `idle`. What a paused job still runs is in `open`.")]
    [AllowedValues("active", "idle", "paused", "quarantined", "running")] string State,
    [OmitEmpty, Description("Why it is quarantined: the scheduler cannot evaluate it.")] string? Fault,
    PausedResponse? Paused,
    [Description("The next few due times that run; empty while paused.")] IReadOnlyList<DateTimeOffset> Next,
    [OmitEmpty, Description("Due times before the last of `next` that a calendar excludes.")] IReadOnlyList<ExcludedResponse> NextExcluded,
    [Description("Executions that are armed, running or waiting. Up to 1,000 bytes of `environment` and `arguments` are shown; the execution has all.")]
    IReadOnlyList<OpenExecutionResponse> Open,
    [Description("How the last 5 executions ended, newest first.")] IReadOnlyList<LastOutcomeResponse> Last,
    [Schema("Outcome", OfItems = true), Description("The outcomes of the last 20 executions, newest first.")] IReadOnlyList<string> Recent,
    [OmitEmpty, Description("Jobs that run after this one.")] IReadOnlyList<string> Followers,
    [OmitEmpty, Description("The latest ten due times for which some of its parents have ended.")] IReadOnlyList<JoinResponse> Waiting,
    [OmitEmpty, Description("The current or last backfill.")] BackfillResponse? Backfill,
    [OmitEmpty, Description("What keeps the job from working as defined, each starting with the member concerned: `work` (a secret is named where it is "
        + "unsafe or not substituted), `target` (no node can run it) or `after` (a job that it runs after is missing).")]
    IReadOnlyList<string> Warnings,
    [OmitEmpty, AllowedValues("none", "created", "updated"), Description("Only after a put, a pause or a resume; `none`: nothing changed.")] string? Change,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached) : DocumentResponse;

public sealed record JobListResponse(
    [Description("The number of matching jobs on all pages.")] int Total, IReadOnlyList<JobResponse> Items, [Schema("Next")] string? Next);

public sealed record PausedResponse(
    [Description("Since when.")] DateTimeOffset At,
    string Reason,
    [Description("Who asked; may be empty.")] string By,
    [Description("When it ends by itself; null: when it is resumed.")] DateTimeOffset? Until,
    [Description("The pause of a label or of all jobs that holds it; null: the pause is its own.")] string? Rule);

public sealed record ExcludedResponse(DateTimeOffset Due, string Reason);

public sealed record LastOutcomeResponse(string ExecutionId, [Schema("Outcome")] string Outcome, string Reason, DateTimeOffset At);

public sealed record JoinResponse(
    DateTimeOffset Due,
    [OmitEmpty] string Suffix,
    [Schema("Outcome", OfItems = true), Description("Parents that have ended, with their outcomes.")] IReadOnlyDictionary<string, string> Ended,
    [Description("Parents that have not.")] IReadOnlyList<string> Missing);

[Description("An earlier revision of a job's definition.")]
public sealed record EarlierDefinitionResponse(
    long Revision, [Description("When the next revision replaced it.")] DateTimeOffset Until, [Schema("NamedJob")] JsonElement Definition);

[Description("A deleted job that can be restored.")]
public sealed record DeletedJobResponse(
    string Name,
    DateTimeOffset DeletedAt,
    [Description("It may go earlier when very many jobs are deleted.")] DateTimeOffset KeptUntil,
    long Revision,
    [Description("Its own pause, which is restored with it.")] PausedResponse? Paused,
    [Schema("NamedJob")] JsonElement Definition);

public sealed record JobDeletedResponse(
    string Deleted,
    [Schema("Unreached")] IReadOnlyList<string> Unreached,
    [OmitEmpty, Description("Names the jobs that run after it.")] IReadOnlyList<string> Warnings);

public sealed record RunStartedResponse(string ExecutionId);

[Description("The result for each document, in the order of the request, followed by the jobs that were deleted.")]
public sealed record AppliedResponse(
    bool DryRun,
    [Description("The number of items with each `result`.")] IReadOnlyDictionary<string, int> Summary,
    IReadOnlyList<AppliedJobResponse> Items,
    [Schema("Next")] string? Next);

public sealed record AppliedJobResponse(
    [OmitEmpty, Schema(Json = """{"type": "integer", "minimum": 1}"""), Description("Its position in the request, from 1; absent if pruned.")] int? Item,
    [Description("Null where the document has no name, or is a calendar.")] string? Job,
    [OmitEmpty, Description("The name, if the document is a calendar.")] string? Calendar,
    [AllowedValues("created", "changed", "unchanged", "deleted", "refused")] string Result,
    [OmitEmpty, Schema("Unreached")] IReadOnlyList<string> Unreached,
    [OmitEmpty, Description("As for a job, considering all that the request creates and deletes. For a deleted job, the jobs that run after it.")]
    IReadOnlyList<string> Warnings,
    [OmitEmpty, Description("Why it was refused.")] IReadOnlyList<string> Problems);

public sealed record DueTimeResponse(
    DateTimeOffset Due,
    [Description("Later than `due` where the job has a jitter.")] DateTimeOffset StartAt,
    [Description("Why the due time will be skipped; null: it will not.")] string? Excluded);

public sealed record SchedulePreviewResponse(
    string Schedule, string Timezone, DateTimeOffset From, IReadOnlyList<DateTimeOffset> Items, [Schema("Next")] string? Next);

public sealed record JobPreviewResponse(
    string Schedule,
    string Timezone,
    DateTimeOffset From,
    CandidatesResponse Candidates,
    [OmitEmpty, Description("As for a job.")] IReadOnlyList<string> Warnings,
    IReadOnlyList<DueTimeResponse> Items,
    [Schema("Next")] string? Next);

public sealed record BackfillResponse(
    string Id,
    [AllowedValues("running", "ending", "done", "cancelled"), Description("`ending`: cancelled, and some executions still run.")] string State,
    DateTimeOffset From,
    DateTimeOffset To,
    int MaxParallel,
    [Description("Due times that it runs in all.")] int Total,
    [Description("Those that have not started.")] int Left,
    int Running,
    int Succeeded,
    int Failed,
    int Cancelled,
    DateTimeOffset StartedAt,
    DateTimeOffset? EndedAt,
    [OmitEmpty, Description("Due times of the range that have run. Only in the response that starts the backfill.")] int? Executed,
    [OmitEmpty, Description("Those that may have run, but are older than the history.")] int? Unknown,
    [OmitEmpty, Description("Those that are still to come.")] int? Pending);

public sealed record BackfillPlanResponse(
    [Schema(Json = """{"const": true}""")] bool DryRun,
    [Description("The due times that would run.")] IReadOnlyList<DateTimeOffset> Due,
    int Executed,
    int Unknown,
    int Pending);
