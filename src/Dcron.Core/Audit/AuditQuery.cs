namespace Dcron.Core.Audit;

/// <summary>A filter for audit entries. A null property matches everything.</summary>
public sealed record AuditQuery
{
    /// <summary>A caller's name, or the id of a token.</summary>
    public string? Who { get; init; }

    /// <summary>An action such as <c>job.put</c>, or a resource type such as <c>job</c>.</summary>
    public string? Action { get; init; }

    public string? Thing { get; init; }

    public AuditOutcome? Outcome { get; init; }

    /// <summary>Inclusive start time.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>Exclusive end time.</summary>
    public DateTimeOffset? To { get; init; }

    public bool Matches(AuditEntry entry) =>
        (Who is null || Who == entry.Who.Name || Who == entry.Who.TokenId)
        && (Action is null || Action == entry.Action || entry.Action.StartsWith(Action + ".", StringComparison.Ordinal))
        && (Thing is null || Thing == entry.Thing) && (Outcome is null || Outcome == entry.Outcome)
        && (From is null || entry.At >= From) && (To is null || entry.At < To);
}
