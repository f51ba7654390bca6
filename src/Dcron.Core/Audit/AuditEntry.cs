namespace Dcron.Core.Audit;

/// <summary>One completed or attempted action in the audit log.</summary>
/// <param name="Action">The resource type and verb, such as <c>job.put</c> or <c>token.revoke</c>.</param>
/// <param name="Thing">The resource, such as <c>job/backup</c> or <c>node/host2</c>. Empty if there is none.</param>
public sealed record AuditEntry(AuditCaller Who, string Action, string Thing)
{
    /// <summary>A unique ID that sorts by time. It is assigned on recording, like <see cref="At"/> and
    /// <see cref="Node"/>.</summary>
    public string Id { get; init; } = "";

    public DateTimeOffset At { get; init; }

    /// <summary>The node that received the request.</summary>
    public string Node { get; init; } = "";

    public AuditOutcome Outcome { get; init; } = AuditOutcome.Unknown;

    /// <summary>A human-readable description of the request's arguments, or of why it was rejected.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The resource's previous JSON document, with values masked. Null if it did not exist or has no
    /// document.</summary>
    public string? Before { get; init; }

    public string? After { get; init; }

    public long? RevisionBefore { get; init; }

    public long? RevisionAfter { get; init; }

    /// <summary>The labels that a job had both before and after the action. They determine who may read this
    /// entry.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The number of denials or sign-ins that this entry represents.</summary>
    public int Count { get; init; } = 1;

    /// <summary>Whether documents or arguments were removed. <see cref="Detail"/> says by whom.</summary>
    public bool IsRedacted { get; init; }

    /// <summary>False for the record of a request, which may arrive after that of its outcome.</summary>
    public bool ReplacesStoredEntry => Outcome != AuditOutcome.Unknown || IsRedacted;

    /// <summary>True for a PUT that changed nothing. It is removed from the log, which regularly applying all jobs
    /// would otherwise flood.</summary>
    public bool IsVoid => Outcome == AuditOutcome.Unchanged && Action.EndsWith(".put", StringComparison.Ordinal);

    /// <summary>The ID prefix for an instant. IDs of earlier instants sort before it.</summary>
    public static string GetIdPrefix(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyyMMdd'T'HHmmssfff", CultureInfo.InvariantCulture);

    public AuditEntry WithDoneOutcome() => this with { Outcome = AuditOutcome.Done };

    public AuditEntry WithOutcome(AuditOutcome outcome, string why) =>
        this with
        {
            Outcome = outcome,
            Detail = Detail.Length == 0 || why.Length == 0 ? Detail + why : $"{Detail}; {why}",
        };
}

/// <summary>The identity and origin of an audited request.</summary>
/// <param name="Kind">The kind of credentials, such as <c>token</c>, or <c>anonymous</c> if none were valid.</param>
/// <param name="TokenId">Empty if no token was used.</param>
/// <param name="From">The caller's address, or empty if it is unknown.</param>
/// <param name="Door">The interface, such as <c>api</c>, <c>dkron</c> or <c>ui</c>.</param>
public sealed record AuditCaller(string Kind, string Name, string TokenId, string From, string Door);

/// <summary>The names are part of the wire and storage format.</summary>
public enum AuditOutcome
{
    /// <summary>No result was recorded: the action is in progress, or may or may not have been applied.</summary>
    Unknown,

    Done,

    /// <summary>The resource was already in the requested state.</summary>
    Unchanged,

    /// <summary>The caller was authorized, but the resource does not exist or its state prevents the action.</summary>
    Failed,

    /// <summary>The caller is unauthenticated or lacks the required right.</summary>
    Denied,
}
