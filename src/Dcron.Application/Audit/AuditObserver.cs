using Dcron.Actors.Audit;
using Dcron.Application.Access;

namespace Dcron.Application.Audit;

/// <summary>Writes every change and every denial to the audit log, with the resource's previous state.</summary>
public sealed class AuditObserver(IAudit audit, [FromKeyedServices(Unguarded.ServiceKey)] IDcronClient client)
    : IAccessObserver
{
    public const string JobResourcePrefix = "job/";

    public async Task<T> InterceptChangeAsync<T>(
        CallerContext access,
        Change change,
        Func<Task<T>> act,
        CancellationToken cancel
    )
    {
        var request = CreateEntry(access, change.Action, change.Resource, AuditDetails.DescribeCommand(change.Command));
        var asked = await AddDocumentsAsync(request, change, cancel);
        Task<T>? begun = null;
        try
        {
            return await audit.RunAuditedChangeAsync(
                asked,
                () => begun = act(),
                (entry, answer) => AuditDetails.WithResult(entry, answer, access.Caller),
                cancel
            );
        }
        catch (SchedulerUnavailableException) when (begun is null && IsEmergencyAction(change.Action))
        {
            var unknown = asked.WithOutcome(AuditOutcome.Unknown, "forwarded although the audit log was unavailable");
            audit.RecordEvent(unknown);
            return await act();
        }
    }

    public void OnDenied(CallerContext access, string action, string thing, string reason) =>
        audit.RecordEvent(CreateEntry(access, action, thing).WithOutcome(AuditOutcome.Denied, reason));

    private static AuditEntry CreateEntry(CallerContext access, string action, string thing, string detail = "") =>
        new AuditEntry(access.Caller.ToAuditCaller(access.RemoteAddress, access.ClientInterface), action, thing)
        {
            Detail = detail,
        }.WithTokenCreator(access.TokenCreatorName);

    // These actions proceed without the audit log: they repair a cluster without a scheduler, lock out an intruder, or
    // save the data of a full store.
    private static bool IsEmergencyAction(string action) =>
        action
            is "node.join"
                or "node.down"
                or "node.leave"
                or "node.revoke"
                or "invitation.revoke"
                or "token.revoke"
                or "backup.create";

    private async Task<AuditEntry> AddDocumentsAsync(AuditEntry entry, Change change, CancellationToken cancel)
    {
        if (change.Command is CalendarCommand command)
        {
            var calendar = await client.FindCalendarAsync(command.Calendar, cancel);
            return AuditDocuments.WithCalendarDocuments(entry, calendar, command);
        }

        if (!change.Resource.StartsWith(JobResourcePrefix, StringComparison.Ordinal))
            return entry;
        var job = await client.FindJobAsync(JobId.Parse(change.Resource[JobResourcePrefix.Length..]), cancel);
        return AuditDocuments.WithJobDocuments(entry, job, change.Command as JobCommand);
    }
}
