using Dcron.Core.Channels;

namespace Dcron.Application.Audit;

/// <summary>Describes commands and their replies for the audit log.</summary>
internal static class AuditDetails
{
    private const string ArgumentsLabel = "arguments";
    private const string NotFoundDetail = "not found, or outside the caller's scope";

    public static string DescribeCommand(object? command) =>
        command switch
        {
            string why => why,
            JobCommand.Put { Paused: not null } => "paused",
            JobCommand.Pause pause => JoinParts(pause.Reason, DescribeExpiry(pause.Until)),
            SetPause pause => JoinParts(DescribeLabel(pause.Label), pause.Reason, DescribeExpiry(pause.Until)),
            JobCommand.Run run => JoinParts(
                run.Force ? "forced" : "",
                run.InPlaceOf is { } other ? $"in place of {other}" : "",
                DescribeList("variables", run.Overrides.Environment.Keys),
                DescribeList("nodes", run.Overrides.Nodes),
                DescribeList(ArgumentsLabel, run.Overrides.Arguments)
            ),
            JobCommand.Kill kill => $"{kill.Execution}: {kill.Reason}",
            JobCommand.MarkSucceeded mark => $"{mark.ReplacedExecution}: {mark.Reason}",
            JobCommand.Backfill backfill =>
                $"{backfill.DueTimes.Length} due times from {Instants.Format(backfill.From)} to {Instants.Format(backfill.To)}",
            DrainNode drain => drain.Reason,
            TrustCommand.Invite { MaxUses: > 0 } invite =>
                $"up to {invite.MaxUses} executors within {DurationText.Format(invite.Lasts)}",
            _ => "",
        };

    public static AuditEntry WithResult(AuditEntry entry, object? answer, Caller? caller) =>
        answer switch
        {
            JobReply.Accepted accepted => WithRevision(WithChangeOutcome(entry, accepted.Change), accepted),
            JobReply.RunAccepted run => Done(entry, run.Execution.ToString()),
            JobReply.Changed => Failed(entry, "the job does not match the request's precondition"),
            JobReply.Refused refused => Failed(entry, refused.Reason),
            JobReply.NotFound or CalendarReply.NotFound or PauseAnswer { Rule: null } => Failed(entry, NotFoundDetail),
            CalendarReply.Accepted accepted => WithChangeOutcome(entry, accepted.Change),
            CalendarReply.Refused refused => Failed(entry, refused.Reason),
            // The request has only the pause's id, so take the label from the reply.
            PauseAnswer { Change: JobChange.Deleted, Rule: { } lifted } => Done(entry, DescribeLabel(lifted.Label)),
            PauseAnswer pause => WithChangeOutcome(entry, pause.Change),
            ChannelAnswer { Refusal: [_, ..] why } => Failed(entry, why),
            ChannelAnswer { Changed: false } => WithChangeOutcome(entry, JobChange.None),
            AlertsShown { Open.IsEmpty: true }
                when entry.Action is "alert.acknowledge" or "alert.unacknowledge" or "alert.close" => Failed(
                entry,
                "no alert is firing"
            ),
            OutputDeletionResult deleted => Done(entry, $"executions with output: {deleted.ExecutionCount}"),
            null when entry.Action == "job.delete-output" => Failed(entry, "not found"),
            StoreAccepted { Incident: "" } => WithChangeOutcome(entry, JobChange.None),
            StoreAccepted accepted => Done(entry, accepted.Incident),
            DrainAnswer drain => WithChangeOutcome(entry, drain.Change),
            RetireAnswer retired when retired.Record?.State != NodeState.Retired => Failed(
                entry,
                "no absent node has this name"
            ),
            TrustAnswer { Refusal: { } why } => Failed(entry, why),
            TokenAnswer { Refusal: { } why, Fault: TokenFault.Denied } => entry.WithOutcome(AuditOutcome.Denied, why),
            TokenAnswer { Refusal: { } why } => Failed(entry, why),
            TokenAnswer { Tokens: var tokens } => Done(entry, JoinParts([.. tokens.Select(DescribeToken)])),
            // For a node action, false means that the node did not respond, so the entry's outcome stays unchanged.
            false when entry.Action.StartsWith("node.", StringComparison.Ordinal) => entry,
            // For a history deletion, false means that the job was not found. That is a failure only for a
            // label-restricted caller: for other callers, the history is still deleted.
            false when caller is { IsLimitedToLabels: true } => Failed(entry, NotFoundDetail),
            _ => entry.WithDoneOutcome(),
        };

    /// <summary>The entry without its documents and run arguments, or null if it has none.</summary>
    public static AuditEntry? Redact(AuditEntry entry, string by)
    {
        var start =
            entry.Action == "job.run" ? entry.Detail.IndexOf($"{ArgumentsLabel} ", StringComparison.Ordinal) : -1;
        if (entry.IsRedacted || (start < 0 && entry is { Before: null, After: null }))
            return null;
        var execution = ExecutionId.TryParse(entry.Detail.Split("; ")[^1], out var id) ? id.ToString() : "";
        var kept =
            start < 0
                ? entry.Detail
                : JoinParts($"{entry.Detail[..start]}{ArgumentsLabel} {SecretNames.Mask}", execution);
        return entry with
        {
            Before = null,
            After = null,
            IsRedacted = true,
            Detail = JoinParts(kept, $"redacted by {by}"),
        };
    }

    private static AuditEntry Done(AuditEntry entry, string detail) => entry.WithOutcome(AuditOutcome.Done, detail);

    private static AuditEntry Failed(AuditEntry entry, string why) => entry.WithOutcome(AuditOutcome.Failed, why);

    private static AuditEntry WithChangeOutcome(AuditEntry entry, JobChange change) =>
        change == JobChange.None ? entry.WithOutcome(AuditOutcome.Unchanged, "") : entry.WithDoneOutcome();

    private static AuditEntry WithRevision(AuditEntry entry, JobReply.Accepted accepted)
    {
        if (entry.After is null)
            return entry;
        var hasConcurrentChange =
            accepted.Change == JobChange.Updated && accepted.Revision > entry.RevisionBefore.GetValueOrDefault() + 1;
        var detail = hasConcurrentChange ? "the diff includes a concurrent change" : "";
        return entry.WithOutcome(entry.Outcome, detail) with { RevisionAfter = accepted.Revision };
    }

    private static string DescribeToken(AccessToken token) =>
        $"{token.Holder.Name} ({token.Id}): {token.Holder.RoleDescription} {DescribeExpiry(token.ExpiresAt)}".TrimEnd();

    private static string DescribeLabel(JobLabel? label) => label is null ? "" : $"label {label}";

    private static string DescribeExpiry(DateTimeOffset? end) => end is { } at ? $"until {Instants.Format(at)}" : "";

    private static string DescribeList(string what, IEnumerable<string> all) =>
        string.Join(' ', all) is { Length: > 0 } text ? $"{what} {text}" : "";

    private static string JoinParts(params string[] parts) => string.Join("; ", parts.Where(part => part.Length > 0));
}
