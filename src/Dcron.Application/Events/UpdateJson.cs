using Dcron.Contracts.Responses;
using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>Serializes updates for the event stream. The type names are a public contract: never rename or reuse
/// one.</summary>
public static class UpdateJson
{
    /// <summary>All values that <c>?type=</c> accepts.</summary>
    public static readonly string[] EventTypeNames =
    [
        "job-changed",
        "attempt-started",
        "attempt-finished",
        "due-times-skipped",
        "node-up",
        "node-gone",
        "term-began",
        "scheduler-silent",
    ];

    public static string GetEventTypeName(Update update) =>
        update switch
        {
            Update.JobChanged => "job-changed",
            Update.AttemptStarted => "attempt-started",
            Update.AttemptFinished => "attempt-finished",
            Update.DueTimesSkipped => "due-times-skipped",
            Update.NodeUp => "node-up",
            Update.NodeGone => "node-gone",
            Update.TermBegan => "term-began",
            Update.SchedulerSilent => "scheduler-silent",
            _ => throw new ArgumentOutOfRangeException(
                nameof(update),
                update,
                "The event stream does not support this update type."
            ),
        };

    /// <summary>Returns null if the update is not about a job.</summary>
    public static JobId? GetJobId(Update update) =>
        update switch
        {
            Update.JobChanged u => u.Job,
            Update.AttemptStarted u => u.Attempt.Execution.Job,
            Update.AttemptFinished u => u.Attempt.Execution.Job,
            Update.DueTimesSkipped u => u.Job,
            _ => null,
        };

    public static string Serialize(Update update) =>
        JsonSerializer.Serialize(
            WithDetails(new ClusterEvent(GetEventTypeName(update), update.At, GetJobId(update)?.Value), update),
            ApiJson.Writer<ClusterEvent>()
        );

    private static ClusterEvent WithDetails(ClusterEvent head, Update update) =>
        update switch
        {
            Update.JobChanged u => head with { Change = u.Change.ToString().ToLowerInvariant(), Revision = u.Revision },
            Update.AttemptStarted u => WithAttemptDetails(head, u.Attempt),
            Update.AttemptFinished u => WithAttemptDetails(head, u.Attempt) with { Outcome = u.Outcome.ToString() },
            Update.DueTimesSkipped u => head with { Through = u.Through, Reason = u.Reason },
            Update.NodeUp u => head with { Node = u.Node, Address = u.Address },
            Update.NodeGone u => head with { Node = u.Node, Address = u.Address },
            Update.TermBegan u => head with { Term = u.Term, Node = u.Node },
            Update.SchedulerSilent u => head with
            {
                Term = u.Term,
                Node = u.Node,
                What = u.UnresponsiveComponent,
                DueMeanwhile = u.DueTimesSinceLastResponse,
            },
            _ => head,
        };

    private static ClusterEvent WithAttemptDetails(ClusterEvent head, AttemptId attempt) =>
        head with
        {
            ExecutionId = attempt.Execution.ToString(),
            Node = attempt.Node,
            Attempt = attempt.Number,
        };
}
