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
        var asked = await AddResourceDocumentsAsync(
            CreateEntry(access, change.Action, change.Resource, AuditDetails.DescribeCommand(change.Command)),
            change,
            cancel
        );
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
            audit.RecordEvent(
                asked.WithOutcome(AuditOutcome.Unknown, "forwarded although the audit log was unavailable")
            );
            return await act();
        }
    }

    public void OnDenied(CallerContext access, string action, string thing, string reason) =>
        audit.RecordEvent(CreateEntry(access, action, thing).WithOutcome(AuditOutcome.Denied, reason));

    private static AuditEntry CreateEntry(CallerContext access, string action, string thing, string detail = "") =>
        new AuditEntry(access.Caller.ToAuditCaller(access.RemoteAddress, access.ClientInterface), action, thing)
        {
            Detail = detail,
        }.WithTokenCreator(access.TokenCreator);

    // These actions proceed without the audit log: they repair a cluster without a scheduler, lock out an intruder, or
    // save the data of a full store.
    private static bool IsEmergencyAction(string action) =>
        action is "node.join" or "node.down" or "node.leave" or "node.revoke" or "token.revoke" or "backup.create";

    private async Task<AuditEntry> AddResourceDocumentsAsync(
        AuditEntry entry,
        Change change,
        CancellationToken cancel
    ) =>
        change switch
        {
            { Command: CalendarCommand command } => AuditDocuments.WithCalendarDocuments(
                entry,
                await client.FindCalendarAsync(command.Calendar, cancel),
                command
            ),
            _ when change.Resource.StartsWith(JobResourcePrefix, StringComparison.Ordinal) =>
                AuditDocuments.WithJobDocuments(
                    entry,
                    await client.FindJobAsync(JobId.Parse(change.Resource[JobResourcePrefix.Length..]), cancel),
                    change.Command as JobCommand
                ),
            _ => entry,
        };
}
