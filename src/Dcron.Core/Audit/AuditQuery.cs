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

    public bool Matches(AuditEntry entry)
    {
        if (Who is not null && Who != entry.Who.Name && Who != entry.Who.TokenId)
            return false;
        var isAction = Action is null || Action == entry.Action;
        if (!isAction && !entry.Action.StartsWith(Action + ".", StringComparison.Ordinal))
            return false;
        if (Thing is not null && Thing != entry.Thing)
            return false;
        if (Outcome is not null && Outcome != entry.Outcome)
            return false;
        return (From is null || entry.At >= From) && (To is null || entry.At < To);
    }
}
