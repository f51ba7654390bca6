using System.Collections.Immutable;
using Dcron.Core.Audit;

namespace Dcron.Actors.Protocol;

/// <summary>Api node to the audit of any scheduler node. Answered by an empty <see cref="AuditAnswer"/> once it is durable.</summary>
public sealed record WriteAudit(ImmutableArray<AuditEntry> Entries);

/// <summary>Api node to the audit of any scheduler node.</summary>
public sealed record ReadAudit(AuditQuery Query, string? Cursor, int Limit);

/// <param name="Next">Null: there are no more.</param>
/// <param name="Failure">Why the store did not do it; null: it did.</param>
public sealed record AuditAnswer(ImmutableArray<AuditEntry> Entries, string? Next = null, string? Failure = null);
