namespace Dcron.Actors.Audit;

/// <summary>Used when auditing is disabled. It sends no messages, so the node can share a cluster with releases that
/// have no audit log.</summary>
public sealed class NoAudit : IAudit
{
    public bool IsEnabled => false;

    public Task<T> RunAuditedChangeAsync<T>(
        AuditEntry asked,
        Func<Task<T>> change,
        Func<AuditEntry, T, AuditEntry> ended,
        CancellationToken cancel
    ) => change();

    public void RecordEvent(AuditEntry entry) { }

    public Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel) =>
        Task.FromResult(new Page<AuditEntry>([], null));

    public Task ReplaceAsync(AuditEntry redacted) => Task.CompletedTask;
}
