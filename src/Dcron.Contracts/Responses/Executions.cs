using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Dcron.Contracts.Responses;

[Description("The handling of one due time, or of one request to run.")]
public sealed record ExecutionResponse(
    [Description("The job and its due time, with a suffix for a manual run, a backfill and what runs after them. Known before it starts, and never reused.")]
    string Id,
    string Job,
    [Description("For a manual run, when it was requested.")] DateTimeOffset Due,
    [Schema("Trigger")] string Trigger,
    [Description("Of the definition that it runs.")] long Revision,
    [Schema("Outcome"), Description("Null until the scheduler has closed the execution: a reported outcome is final.")] string? Outcome,
    [Description("One sentence; empty for a plain success.")] string Reason,
    [OmitEmpty, Description("The execution that it replaces, for what runs after the job.")] string? InPlaceOf,
    [OmitEmpty, Description("Who requested a manual run.")] string By,
    [OmitEmpty] bool Forced,
    [OmitEmpty, Schema("RunVariables")] IReadOnlyDictionary<string, string> Environment,
    [OmitEmpty, Description("Of a manual run.")] IReadOnlyList<string> Arguments,
    [Description("By node, then number.")] IReadOnlyList<AttemptResponse> Attempts);

public sealed record OpenExecutionResponse(
    string Id,
    DateTimeOffset Due,
    [Schema("Trigger")] string Trigger,
    [OmitEmpty] string By,
    [OmitEmpty] bool Forced,
    [OmitEmpty, Schema("RunVariables")] IReadOnlyDictionary<string, string> Environment,
    [OmitEmpty] IReadOnlyList<string> Arguments,
    IReadOnlyList<AttemptResponse> Attempts);

public sealed record AttemptResponse(
    string Node,
    [Description("From 1 on each node.")] int Number,
    [Description("`waiting`: for another execution of the job; `queued`: it should have started, and waits for capacity on its node; `unplaced`: it has no "
        + "node yet; `revoking`: it is being withdrawn. `reason` says what it waits for.")]
    [AllowedValues("armed", "queued", "running", "waiting", "revoking", "unplaced", "ended")] string State,
    [Description("When it is to start.")] DateTimeOffset? StartAt,
    DateTimeOffset? StartedAt,
    DateTimeOffset? FinishedAt,
    [Schema("Outcome")] string? Outcome,
    [Description("Of the process; the status code for http work.")] int? ExitCode,
    string Reason,
    [OmitEmpty, Description("User and system time of its processes. Only for shell work that has ended, and not on Windows.")] long? CpuMs,
    [OmitEmpty, Description("The highest memory use that was observed. Usually absent where it took less than a second.")] long? PeakMemoryBytes,
    [OmitEmpty(With = nameof(AttemptResponse.OutputCut)), Description("Head and tail where it exceeded the limit. Only where one execution is shown.")]
    string? Output,
    [OmitEmpty, Description("Bytes left out between head and tail.")] long? OutputCut);

/// <summary>The <c>data</c> of an event of an attempt's output. <c>Skipped</c> counts the bytes left out before it.</summary>
public sealed record OutputEvent(long Offset, long Skipped, string Text);

public sealed record KilledResponse(string ExecutionId, [Description("Nodes that have something to stop.")] IReadOnlyList<string> Nodes);

[Description("What became of one due time.")]
public sealed record AccountingEntryResponse(
    DateTimeOffset Due,
    [Description("That of the execution's id. Distinguishes dependent executions that are due in the same second; empty for scheduled ones.")] string Suffix,
    [Description("That of its execution, or `Open` (armed or running), `Pending` (not yet settled), `Trimmed` (older than the history), `Unknown` (nothing "
        + "is recorded; a bug worth reporting unless it was due less than a minute ago).")]
    [AllowedValues("Succeeded", "Failed", "TimedOut", "Cancelled", "Lost", "Skipped", "Open", "Pending", "Trimmed", "Unknown")] string Outcome,
    string Reason,
    [Description("Several are separated by commas.")] string? Node,
    string? ExecutionId,
    DateTimeOffset? StartedAt,
    [Description("From the planned to the actual start of the first attempt, such as `4ms`. Waiting for a jitter, parents, another execution or a limit "
        + "does not count. Negative where the node's clock is ahead.")]
    string? Late,
    [Description("When the scheduler chose the node, or skipped the due time.")] DateTimeOffset? DecidedAt,
    [Description("At the time of the decision, or now if there is none yet. Null before the job's last change, and longer ago than nodes are remembered.")]
    CandidatesResponse? Candidates);

[Description("The nodes that the scheduler could choose from, and those that it could not. The first ten of each are named.")]
public sealed record CandidatesResponse(
    int Count,
    IReadOnlyList<string> Nodes,
    int OtherCount,
    [Description("Each with the reason: it lacked a tag or the role executor (as of now), did not respond, was drained, or had an earlier attempt.")]
    IReadOnlyList<IneligibleNode> Others);

public sealed record IneligibleNode(string Node, string Reason);

public sealed record TimelineResponse(
    [Schema("Duration")] string Step,
    [Description("Jobs whose due times are not in `planned`, because there were more than a million to evaluate.")] int JobsLeftOut,
    IReadOnlyList<TimelineBucket> Items,
    [Schema("Next")] string? Next);

public sealed record TimelineBucket(
    DateTimeOffset From,
    [Description("Executions that were due then, by outcome.")] IReadOnlyDictionary<string, int> Outcomes,
    [Description("From their planned to their actual start: exact below a second, above it in three digits. Waiting for a jitter, parents, another "
        + "execution or a slot does not count, nor do backfills.")]
    StartDelays? Late,
    [Description("Future due times by the current schedules, calendars and pauses. Jobs that run after others have none.")] int Planned);

public sealed record StartDelays(string Median, string P99, string Worst);

[Description("The sentences are for people, and may be worded differently in another release.")]
public sealed record WhyResponse(
    string Job,
    string Schedule,
    string Timezone,
    DateTimeOffset? Next,
    [Description("What would keep the job from running if it were due now: a pause, a quarantine, `startsAt`, `expiresAt`, a calendar, an execution that "
        + "waits for another, a slot or a node, or tags that no node has.")]
    IReadOnlyList<string> NotNow,
    [Description("The instant that was asked about.")] DateTimeOffset? At,
    [Description("Why nothing was due then.")] IReadOnlyList<string> NothingDue,
    IReadOnlyList<AccountingEntryResponse> Items);

public sealed record QueueResponse(IReadOnlyList<QueueLimit> Limits, IReadOnlyList<QueueItem> Items, [Schema("Next")] string? Next);

public sealed record QueueLimit(string Limit, int Most, [Description("Attempts that are on a node; a retry keeps its slot.")] int Taken, int Waiting);

public sealed record QueueItem(int Position, string ExecutionId, string Job, int Priority, DateTimeOffset Since, string Reason);
