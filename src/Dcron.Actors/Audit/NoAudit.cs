using Dcron.Core.Audit;

namespace Dcron.Actors.Audit;

/// <summary>Of a node that keeps none. It sends nothing, so that it can be in one cluster with releases that know no audit.</summary>
public sealed class NoAudit : IAudit
{
    public bool IsOn => false;

    public Task<T> RecordAsync<T>(AuditEntry asked, Func<Task<T>> change, Func<AuditEntry, T, AuditEntry> ended, CancellationToken cancel) => change();

    public void Note(AuditEntry entry)
    {
    }

    public Task<Page<AuditEntry>> ListAsync(AuditQuery query, string? cursor, int limit, CancellationToken cancel) =>
        Task.FromResult(new Page<AuditEntry>([], null));
}
