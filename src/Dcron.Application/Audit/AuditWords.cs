using Dcron.Actors.Protocol;
using Dcron.Core.Access;
using Dcron.Core.Alerts;
using Dcron.Core.Audit;
using Dcron.Core.Channels;
using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Application.Audit;

/// <summary>Describes commands and their replies for the audit log.</summary>
internal static class AuditWords
{
    public static string Asked(object? command) => command switch
    {
        string why => why,
        JobCommand.Put { Paused: not null } => "paused",
        JobCommand.Pause pause => Parts(pause.Reason, Until(pause.Until)),
        SetPause pause => Parts(Label(pause.Label), pause.Reason, Until(pause.Until)),
        JobCommand.Run run => Parts(
            run.Force ? "forced" : "", run.InPlaceOf is { } other ? $"in place of {other}" : "",
            Named("variables", run.Overrides.Environment.Keys), Named("arguments", run.Overrides.Arguments)),
        JobCommand.Kill kill => $"{kill.Execution}: {kill.Reason}",
        JobCommand.MarkSucceeded mark => $"{mark.InPlaceOf}: {mark.Reason}",
        JobCommand.Backfill backfill => $"{backfill.Due.Length} due times from {Instants.Text(backfill.From)} to {Instants.Text(backfill.To)}",
        DrainNode drain => drain.Reason,
        _ => "",
    };

    public static AuditEntry Ended(AuditEntry entry, object? answer, Caller? caller) => answer switch
    {
        JobReply.Accepted accepted => Revised(Changed(entry, accepted.Change), accepted),
        JobReply.RunAccepted run => entry.Ended(AuditOutcome.Done, run.Execution.ToString()),
        JobReply.Changed => entry.Ended(AuditOutcome.Failed, "the job does not match the request's precondition"),
        JobReply.Refused refused => entry.Ended(AuditOutcome.Failed, refused.Reason),
        JobReply.NotFound or CalendarReply.NotFound or PauseAnswer { Rule: null } =>
            entry.Ended(AuditOutcome.Failed, "not found, or outside the caller's scope"),
        CalendarReply.Accepted accepted => Changed(entry, accepted.Change),
        CalendarReply.Refused refused => entry.Ended(AuditOutcome.Failed, refused.Reason),
        // The request named only the pause's id.
        PauseAnswer { Change: JobChange.Deleted, Rule: { } lifted } => entry.Ended(AuditOutcome.Done, Label(lifted.Label)),
        PauseAnswer pause => Changed(entry, pause.Change),
        ChannelAnswer { Refusal: [_, ..] why } => entry.Ended(AuditOutcome.Failed, why),
        ChannelAnswer { Changed: false } => Changed(entry, JobChange.None),
        AlertsShown { Open.IsEmpty: true } when entry.Action.EndsWith("acknowledge", StringComparison.Ordinal) =>
            entry.Ended(AuditOutcome.Failed, "no alert is firing"),
        DeletedOutput deleted => entry.Ended(AuditOutcome.Done, $"executions with output: {deleted.Executions}"),
        null when entry.Action == "job.delete-output" => entry.Ended(AuditOutcome.Failed, "not found"),
        DrainAnswer drain => Changed(entry, drain.Change),
        TrustAnswer { Refusal: { } why } => entry.Ended(AuditOutcome.Failed, why),
        TokenAnswer { Refusal: { } why, Fault: var fault } => entry.Ended(fault == TokenFault.Denied ? AuditOutcome.Denied : AuditOutcome.Failed, why),
        TokenAnswer { Tokens: var tokens } => entry.Ended(AuditOutcome.Done, Parts([.. tokens.Select(Token)])),
        // The node did not respond.
        false when entry.Action.StartsWith("node.", StringComparison.Ordinal) => entry,
        // The history of a missing job is still deleted, unless the caller is label-restricted.
        false when caller is { IsLimited: true } => entry.Ended(AuditOutcome.Failed, "not found, or outside the caller's scope"),
        _ => entry.Done(),
    };

    private static AuditEntry Changed(AuditEntry entry, JobChange change) => change == JobChange.None ? entry.Ended(AuditOutcome.Unchanged, "") : entry.Done();

    private static AuditEntry Revised(AuditEntry entry, JobReply.Accepted accepted)
    {
        if (entry.After is null) return entry;
        var overtaken = accepted.Change == JobChange.Updated && accepted.Revision > entry.RevisionBefore.GetValueOrDefault() + 1;
        return entry.Ended(entry.Outcome, overtaken ? "the diff includes a concurrent change" : "") with { RevisionAfter = accepted.Revision };
    }

    private static string Token(AccessToken token) => $"{token.Holder.Name} ({token.Id}): {token.Holder.Standing} {Until(token.ExpiresAt)}".TrimEnd();

    private static string Label(JobLabel? label) => label is null ? "" : $"label {label}";

    private static string Until(DateTimeOffset? end) => end is { } at ? $"until {Instants.Text(at)}" : "";

    private static string Named(string what, IEnumerable<string> all) => string.Join(' ', all) is { Length: > 0 } text ? $"{what} {text}" : "";

    private static string Parts(params string[] parts) => string.Join("; ", parts.Where(part => part.Length > 0));
}
