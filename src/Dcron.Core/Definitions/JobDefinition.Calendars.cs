using System.Collections.Immutable;
using Dcron.Core.Calendars;

namespace Dcron.Core.Definitions;

public sealed partial record JobDefinition
{
    /// <summary>The calendars on whose days and in whose windows the job does not run, each named once.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public ImmutableArray<CalendarId> Calendars { get; init; } = [];

    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public OnExcluded OnExcluded { get; init; } = OnExcluded.Skip;

    /// <summary>Calendars that apply to jobs which do not name them do not apply to this one.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public bool IgnoreBlackouts { get; init; }

    /// <summary>Each execution starts within this time after its due time, at an instant that its identity alone decides; whole seconds, zero: at the due time.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false)]
    public TimeSpan Jitter { get; init; } = TimeSpan.Zero;

    /// <summary>Each node has its own offset within <see cref="Jitter"/>. It has no effect on a job for one node, so such a job keeps the fast path.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, FastPath = true, AltersRuns = false, Format = 3)]
    public bool JitterPerNode { get; init; }

    /// <summary>Whether <see cref="JitterPerNode"/> takes effect.</summary>
    public bool HasNodeOffsets => JitterPerNode && Jitter > TimeSpan.Zero && Target.Nodes != 1;

    /// <summary>What the calendars that apply say, once <see cref="Bind"/> has been asked. No part of the definition: neither compared nor stored.</summary>
    internal Exclusions? Exclusions { get; private init; }

    /// <summary>The same definition under these calendars: its due times are then what they leave of the schedule's.</summary>
    public JobDefinition Bind(CalendarCatalogue known)
    {
        var applied = known.AppliedTo(this);
        if (Exclusions is null ? applied.IsEmpty : Exclusions.Fit(this, applied)) return this;
        return this with { Exclusions = applied.IsEmpty ? null : new Exclusions(this, applied) };
    }

    /// <summary>The calendars that apply, once <see cref="Bind"/> has been asked.</summary>
    public ImmutableArray<CalendarDefinition> Applied => Exclusions?.Calendars ?? [];

    /// <summary>Why a due time is skipped by the calendars that apply; null: it is not.</summary>
    public string? WhyExcluded(DateTimeOffset due) => ExclusionAt(due).Reason;

    /// <summary>Why nothing runs at an instant by the calendars that apply, or null; and until when at least that is so.</summary>
    public (string? Reason, DateTimeOffset Until) ExclusionAt(DateTimeOffset instant) => Exclusions?.At(instant) ?? (null, DateTimeOffset.MaxValue);

    /// <summary>When the execution of a due time is to start. Each attempt adds its <see cref="OffsetOf"/>.</summary>
    public DateTimeOffset StartOf(DateTimeOffset due)
    {
        if (HasNodeOffsets) return due;
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        // The upper half of the hash: the lower one chooses the node.
        return seconds < 2 ? due : due.AddSeconds((StableHash.Of(ExecutionId.Scheduled(Name, due).ToString()) >> 32) % (ulong)seconds);
    }

    /// <summary>A node's delay after the start of a scheduled execution. It is the same for every due time, so each node keeps a regular interval.</summary>
    public TimeSpan OffsetOf(string node)
    {
        var seconds = Jitter.Ticks / TimeSpan.TicksPerSecond;
        return HasNodeOffsets && seconds > 1 ? TimeSpan.FromSeconds((long)(StableHash.Of($"{Name} {node}") % (ulong)seconds)) : TimeSpan.Zero;
    }
}

/// <summary>What becomes of a due time on a day that a calendar excludes. The numbers are a wire contract: append only.</summary>
public enum OnExcluded
{
    /// <summary>It is skipped, with the reason recorded.</summary>
    Skip = 0,

    /// <summary>It moves to the same time of day on the next day that no calendar of the job excludes.</summary>
    Next = 1,
}
