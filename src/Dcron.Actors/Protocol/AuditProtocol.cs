namespace Dcron.Actors.Protocol;

/// <summary>API node to the audit actor of any scheduler node. Answered by an empty <see cref="AuditAnswer"/> once it
/// is durable.</summary>
public sealed record WriteAudit(ImmutableArray<AuditEntry> Entries);

/// <summary>API node to the audit actor of any scheduler node.</summary>
public sealed record ReadAudit(AuditQuery Query, string? Cursor, int Limit);

/// <param name="Next">Cursor for the next page. Null on the last page.</param>
/// <param name="Failure">The store's error. Null on success.</param>
public sealed record AuditAnswer(ImmutableArray<AuditEntry> Entries, string? Next = null, string? Failure = null);
