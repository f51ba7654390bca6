using Dcron.Core.Calendars;

namespace Dcron.Core.Definitions;

public sealed partial record JobDefinition
{
    /// <summary>The distinct calendars whose days and windows the job must not run in.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public ImmutableArray<CalendarId> Calendars { get; init; } = [];

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public OnExcluded OnExcluded { get; init; } = OnExcluded.Skip;

    /// <summary>Exempts the job from blackout calendars that it does not name.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public bool IgnoreBlackouts { get; init; }

    /// <summary>
    /// The maximum start delay after a due time, in whole seconds. The actual delay is derived from the execution ID.
    /// Zero disables it.
    /// </summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public TimeSpan Jitter { get; init; } = TimeSpan.Zero;

    /// <summary>
    /// Each node has its own offset within <see cref="Jitter"/>. It has no effect on a job for one node, so such a job
    /// keeps the fast path.
    /// </summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false, Format = 3)]
    public bool JitterPerNode { get; init; }

    /// <summary>Whether <see cref="JitterPerNode"/> takes effect.</summary>
    public bool HasNodeOffsets => JitterPerNode && Jitter > TimeSpan.Zero && Target.Nodes != 1;

    /// <summary>
    /// The calendar exclusions, set by <see cref="BindCalendars"/>. They are not part of the definition, so they are
    /// neither compared nor stored.
    /// </summary>
    internal Exclusions? Exclusions { get; private init; }

    /// <summary>Returns the definition with its calendars resolved, so that its due times respect them.</summary>
    public JobDefinition BindCalendars(CalendarCatalogue known)
    {
        var applied = known.GetApplicable(this);
        if (Exclusions is null ? applied.IsEmpty : Exclusions.Matches(this, applied))
            return this;
        return this with { Exclusions = applied.IsEmpty ? null : new Exclusions(this, applied) };
    }

    /// <summary>The calendars that apply. Empty until <see cref="BindCalendars"/> is called.</summary>
    public ImmutableArray<CalendarDefinition> AppliedCalendars => Exclusions?.Calendars ?? [];

    /// <summary>Why the job's calendars skip a due time, or null if they do not.</summary>
    public string? WhyExcluded(DateTimeOffset due) => ExclusionAt(due).Reason;

    /// <summary>
    /// Why the job's calendars exclude an instant (null if they do not), and the earliest time at which that can
    /// change.
    /// </summary>
    public (string? Reason, DateTimeOffset Until) ExclusionAt(DateTimeOffset instant) =>
        Exclusions?.GetExclusionAt(instant) ?? (null, DateTimeOffset.MaxValue);

    /// <summary>
    /// The planned start for a due time, including jitter. Each attempt adds its <see cref="GetNodeOffset"/>.
    /// </summary>
    public DateTimeOffset GetPlannedStart(DateTimeOffset due)
    {
        if (HasNodeOffsets)
            return due;
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        // Use the upper half of the hash, because the lower half chooses the node.
        return seconds < 2
            ? due
            : due.AddSeconds((StableHash.Compute(ExecutionId.Scheduled(Name, due).ToString()) >> 32) % (ulong)seconds);
    }

    /// <summary>
    /// A node's delay after the start of a scheduled execution. It is the same for every due time, so each node keeps a
    /// regular interval.
    /// </summary>
    public TimeSpan GetNodeOffset(string node)
    {
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        return HasNodeOffsets && seconds > 1
            ? TimeSpan.FromSeconds((long)(StableHash.Compute($"{Name} {node}") % (ulong)seconds))
            : TimeSpan.Zero;
    }
}

/// <summary>
/// How a due time on an excluded day is handled. The values are a wire contract, so only append new ones.
/// </summary>
public enum OnExcluded
{
    /// <summary>It is skipped, with the reason recorded.</summary>
    Skip = 0,

    /// <summary>It moves to the same time of day on the next day that no calendar of the job excludes.</summary>
    Next = 1,
}
