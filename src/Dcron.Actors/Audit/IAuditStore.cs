using Dcron.Core.Audit;

namespace Dcron.Actors.Audit;

/// <summary>Where the audit is kept. Several nodes may use one at once. It makes what it needs when it is first used.</summary>
public interface IAuditStore : IAsyncDisposable
{
    /// <summary>Durable when it returns, and safe to repeat: an entry that has its outcome is never replaced by one that has none.</summary>
    /// <param name="entries">No id twice. One that <see cref="AuditEntry.IsVoid"/> is removed.</param>
    Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancel);

    /// <summary>Newest first; fewer than <paramref name="limit"/> only at the end.</summary>
    /// <param name="thing">Null: of all.</param>
    /// <param name="before">Only those whose id is less; null: from the newest.</param>
    Task<IReadOnlyList<AuditEntry>> ReadAsync(string? thing, string? before, int limit, CancellationToken cancel);

    /// <summary>Removes those that are older.</summary>
    Task TrimAsync(DateTimeOffset before, CancellationToken cancel);
}
