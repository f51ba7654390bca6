namespace Dcron.Actors.Audit;

/// <summary>Writes and reads the audit log on an API node. It performs no authorization.</summary>
public interface IAudit
{
    /// <summary>False if this node has auditing disabled.</summary>
    bool IsEnabled { get; }

    /// <summary>
    /// Durably records the request, performs the change, then records its outcome, so that no change goes unaudited.
    /// </summary>
    /// <param name="ended">Adds the outcome to the entry.</param>
    /// <exception cref="Dcron.Actors.Protocol.SchedulerUnavailableException">The request could not be recorded, so the
    /// change was not made.</exception>
    Task<T> RunAuditedChangeAsync<T>(
        AuditEntry asked,
        Func<Task<T>> change,
        Func<AuditEntry, T, AuditEntry> ended,
        CancellationToken cancel
    );

    /// <summary>Records an event that changes nothing, such as a refusal or a sign-in, without waiting. Repeated events
    /// are aggregated into a count.</summary>
    void RecordEvent(AuditEntry entry);

    /// <summary>Durably replaces an entry by its redacted form.</summary>
    Task ReplaceAsync(AuditEntry redacted);

    /// <summary>Lists entries, newest first. A page may be shorter than the limit. Only the last page has no next
    /// cursor.</summary>
    /// <exception cref="Dcron.Actors.Protocol.SchedulerUnavailableException"/>
    Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel);
}
