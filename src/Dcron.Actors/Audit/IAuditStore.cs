namespace Dcron.Actors.Audit;

/// <summary>Storage for the audit log, which several nodes may use concurrently. It initializes itself on first
/// use.</summary>
public interface IAuditStore : IAsyncDisposable
{
    /// <summary>
    /// Writes entries durably. Idempotent: an entry with an outcome is never replaced by one without.
    /// </summary>
    /// <param name="entries">Entries with distinct ids. An entry that <see cref="AuditEntry.IsVoid"/> is
    /// deleted.</param>
    Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel);

    /// <summary>Newest first; fewer than <paramref name="limit"/> only at the end.</summary>
    /// <param name="thing">The resource to filter by, or null for all.</param>
    /// <param name="before">An exclusive upper bound on the id, or null to start at the newest entry.</param>
    Task<IReadOnlyList<AuditEntry>> ReadAsync(string? thing, string? before, int limit, CancellationToken cancel);

    Task DeleteOlderThanAsync(DateTimeOffset before, CancellationToken cancel);
}
