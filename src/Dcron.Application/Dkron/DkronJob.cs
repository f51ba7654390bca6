namespace Dcron.Application.Dkron;

/// <summary>A job in Dkron's JSON format. Maps and lists keep their JSON nulls.</summary>
public sealed record DkronJob
{
    public const string ConcurrencyAllow = "allow";
    public const string ConcurrencyForbid = "forbid";

    public string Name { get; init; } = "";
    public string DisplayName { get; init; } = "";
    public string TimeZone { get; init; } = "";
    public string Schedule { get; init; } = "";
    public string Owner { get; init; } = "";
    public string OwnerEmail { get; init; } = "";
    public long SuccessCount { get; init; }
    public long ErrorCount { get; init; }
    public DateTimeOffset? LastSuccessAt { get; init; }
    public DateTimeOffset? LastErrorAt { get; init; }
    public bool Disabled { get; init; }
    public ImmutableSortedDictionary<string, string>? Tags { get; init; }
    public ImmutableSortedDictionary<string, string>? Metadata { get; init; }
    public long Retries { get; init; }
    public ImmutableArray<string>? DependentJobs { get; init; }
    public string ParentJob { get; init; } = "";
    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<string, string>>? Processors { get; init; }
    public string Concurrency { get; init; } = ConcurrencyAllow;
    public string Executor { get; init; } = "";
    public ImmutableSortedDictionary<string, string>? ExecutorConfig { get; init; }
    public string Status { get; init; } = "";

    /// <summary>Null if the job is never due, which is written as Go's zero time.</summary>
    public DateTimeOffset? NextRunAt { get; init; }

    public bool Ephemeral { get; init; }
    public DateTimeOffset? StartsAt { get; init; }
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Top-level request fields that Dkron v4 does not define, and ignores.</summary>
    public ImmutableArray<string> UnknownFields { get; init; } = [];

    /// <summary>Returns null if the value is missing or empty. Some clients send an empty string for "not
    /// set".</summary>
    public string? GetExecutorSetting(string key) =>
        ExecutorConfig?.GetValueOrDefault(key) is { Length: > 0 } value ? value : null;

    /// <summary>The spellings that Go parses as true. Dkron treats anything else as false.</summary>
    public static bool IsTrue(string? text) => text is "1" or "t" or "T" or "true" or "TRUE" or "True";

    public static bool MapsEqual(
        ImmutableSortedDictionary<string, string>? a,
        ImmutableSortedDictionary<string, string>? b
    ) => (a?.Count ?? 0) == (b?.Count ?? 0) && (a is null || b is null || a.SequenceEqual(b));
}
