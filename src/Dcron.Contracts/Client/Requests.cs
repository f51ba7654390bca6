namespace Dcron.Contracts.Client;

// Times are RFC 3339 text, such as 2026-11-24T03:00:00Z. The server validates every value and reports all problems at
// once.

/// <summary>Why an operation is requested, and by whom.</summary>
public sealed record OperationReason(string? Reason = null, string? By = null);

/// <summary>The reason and author of a pause. Without <paramref name="Until"/>, the pause does not expire.</summary>
public sealed record PauseRequest(string? Reason = null, string? By = null, string? Until = null);

/// <summary>Options of a manual run.</summary>
public sealed record RunRequest
{
    public IEnumerable<KeyValuePair<string, string>>? Environment { get; init; }

    public IEnumerable<KeyValuePair<string, string>>? Inputs { get; init; }

    /// <summary>Appended to the job's own arguments.</summary>
    public IEnumerable<string>? Arguments { get; init; }

    /// <summary>Runs only on these nodes of the job's target.</summary>
    public IEnumerable<string>? Nodes { get; init; }

    /// <summary>Ignore the job's overlap policy.</summary>
    public bool Force { get; init; }

    /// <summary>For a rerun, the ID of the original execution, whose due time is reused.</summary>
    public string? InPlaceOf { get; init; }

    public string? By { get; init; }

    /// <summary>A repeated request with the same key does not run the job twice.</summary>
    public string? IdempotencyKey { get; init; }
}

/// <summary>
/// Selects jobs. <paramref name="Label"/> is <c>name=value</c>; <paramref name="Outcome"/> is that of the last
/// execution.
/// </summary>
public sealed record JobFilter(
    string? Search = null,
    string? Label = null,
    string? State = null,
    string? Outcome = null,
    string? Node = null,
    string? Sort = null
)
{
    /// <summary>Only enabled jobs that cannot run, or whose node does not report their runs. Releases before 0.3.0
    /// reject this filter.</summary>
    public bool Blocked { get; init; }

    /// <summary>Accepts a list that lacks the jobs of unavailable partitions. Releases up to 0.4.0 reject it.</summary>
    public bool Partial { get; init; }
}

/// <summary>
/// Selects executions. <paramref name="State"/> is <c>open</c> or <c>ended</c>; the times bound the due time.
/// </summary>
public sealed record ExecutionFilter(
    string? Job = null,
    string? Node = null,
    string? State = null,
    string? Trigger = null,
    string? From = null,
    string? To = null,
    IReadOnlyList<string>? Outcomes = null
)
{
    /// <summary>Returns only a sample of a large execution's attempts. Releases up to 0.4.0 reject it.</summary>
    public bool Summary { get; init; }
}

/// <summary>Selects nodes. Each of <paramref name="Tags"/> is <c>name=value</c>.</summary>
public sealed record NodeFilter(
    string? Search = null,
    string? Role = null,
    string? Status = null,
    IReadOnlyList<string>? Tags = null
);

/// <summary>Selects audit entries. <paramref name="Thing"/> is a resource, such as <c>job/backup</c>.</summary>
public sealed record AuditFilter(
    string? Who = null,
    string? Action = null,
    string? Outcome = null,
    string? From = null,
    string? To = null,
    string? Thing = null
);

/// <summary>
/// Selects the period and jobs of a run report. <paramref name="When"/> is a period, such as <c>since friday</c>.
/// </summary>
public sealed record NightFilter(
    string? When = null,
    string? Timezone = null,
    string? Label = null,
    string? Owner = null
);

/// <summary>A silence to create. Every filter that is given must match, and at least one is required.</summary>
/// <param name="Until">An RFC 3339 time.</param>
public sealed record SilenceRequest(string Until, string? Reason = null, string? By = null)
{
    /// <summary>Names, in which <c>*</c> is a wildcard.</summary>
    public IReadOnlyList<string>? Jobs { get; init; }

    /// <summary>A job must have all of these labels.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <inheritdoc cref="Jobs"/>
    public IReadOnlyList<string>? Nodes { get; init; }

    /// <summary>Kinds of alert, such as <c>failed</c>.</summary>
    public IReadOnlyList<string>? Kinds { get; init; }
}
