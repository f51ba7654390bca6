using Dcron.Core.Executions;

namespace Dcron.Core.Jobs;

/// <summary>An accepted manual run, kept for idempotency. An identical request returns this run, and a conflicting one
/// is rejected.</summary>
/// <param name="Fingerprint">A hash of the request's options.</param>
public sealed record RecentRun(ExecutionId Execution, long Fingerprint)
{
    /// <summary>When the run was accepted. Defaults to its due time.</summary>
    public DateTimeOffset At { get; init; } = Execution.Due;

    /// <summary>The maximum number of runs that a job remembers.</summary>
    public const int MaxCount = 100;

    /// <summary>How long a run is remembered.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromHours(24);

    /// <param name="inPlaceOf">As in <see cref="OpenExecution.InPlaceOf"/>.</param>
    public static long ComputeFingerprint(bool force, RunOverrides overrides, string? inPlaceOf = null)
    {
        var hash = StableHash.Compute(force ? "force" : "");
        foreach (var (name, value) in overrides.Environment.OrderBy(e => e.Key, StringComparer.Ordinal))
            hash = CombineHash(CombineHash(hash, name), value);
        foreach (var argument in overrides.Arguments)
            hash = CombineHash(hash, "\0" + argument);
        foreach (var node in overrides.Nodes.Order(StringComparer.Ordinal))
            hash = CombineHash(hash, "\0\0\0" + node);
        if (inPlaceOf is not null)
            hash = CombineHash(hash, "\0\0" + inPlaceOf);
        return unchecked((long)hash);
    }

    /// <summary>Prepends a run, and drops those that exceed the age or count limit.</summary>
    internal static ImmutableArray<RecentRun> Prepend(
        ImmutableArray<RecentRun> runs,
        RecentRun added,
        DateTimeOffset now
    ) => [added, .. runs.Where(r => r.At > now - MaxAge).Take(MaxCount - 1)];

    private static ulong CombineHash(ulong hash, string text) =>
        unchecked(hash * 1_099_511_628_211UL) ^ StableHash.Compute(text);
}
