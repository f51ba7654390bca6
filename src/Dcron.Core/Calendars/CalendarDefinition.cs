using Dcron.Core.Schedules;

namespace Dcron.Core.Calendars;

/// <summary>Days and time windows in which jobs do not run. It applies to jobs that reference it and, if it is a
/// blackout, to all matching jobs.</summary>
public sealed record CalendarDefinition
{
    /// <summary>The limit for explicit dates. Yearly dates and weekdays do not count.</summary>
    public const int MaxDates = 5000;

    public const int MaxWindows = 50;

    public static readonly TimeSpan MaxWindowDuration = TimeSpan.FromDays(31);

    public required CalendarId Name { get; init; }
    public string Description { get; init; } = "";

    /// <summary>The IANA time zone of the calendar's days. If null, each job's own zone applies.</summary>
    public string? TimeZone { get; init; }

    public ImmutableSortedSet<DateOnly> Dates { get; init; } = [];

    /// <summary>Dates that recur every year.</summary>
    public ImmutableSortedSet<YearlyDate> Yearly { get; init; } = [];

    public ImmutableSortedSet<DayOfWeek> Weekly { get; init; } = [];

    public ImmutableArray<CalendarWindow> Windows { get; init; } = [];

    /// <summary>If set, the calendar also applies to jobs that do not reference it.</summary>
    public Blackout? Blackout { get; init; }

    /// <summary>Null if the day is not excluded.</summary>
    public string? GetExclusionReason(DateOnly day)
    {
        if (Dates.Contains(day))
            return $"{day:yyyy-MM-dd}";
        if (Weekly.Contains(day.DayOfWeek))
            return day.DayOfWeek.ToString();
        return !Yearly.IsEmpty && Yearly.Contains(new YearlyDate(day.Month, day.Day))
            ? $"{day:yyyy-MM-dd}, as every year"
            : null;
    }

    public bool Equals(CalendarDefinition? other) =>
        ReferenceEquals(this, other)
        || (
            other is not null
            && Name == other.Name
            && Description == other.Description
            && TimeZone == other.TimeZone
            && Dates.SetEquals(other.Dates)
            && Yearly.SetEquals(other.Yearly)
            && Weekly.SetEquals(other.Weekly)
            && Windows.SequenceEqual(other.Windows)
            && Equals(Blackout, other.Blackout)
        );

    public override int GetHashCode() => HashCode.Combine(Name, Dates.Count, Windows.Length);

    /// <summary>The calendar's name in a skip reason.</summary>
    internal string DisplayName => Blackout is null ? $"calendar '{Name}'" : $"blackout '{Name}'";
}

/// <summary>A date that recurs every year. 29 February occurs only in leap years.</summary>
public readonly record struct YearlyDate(int Month, int Day) : IComparable<YearlyDate>
{
    public int CompareTo(YearlyDate other) => (Month, Day).CompareTo((other.Month, other.Day));

    public override string ToString() => $"{Month:00}-{Day:00}";

    public static bool operator <(YearlyDate left, YearlyDate right) => left.CompareTo(right) < 0;

    public static bool operator >(YearlyDate left, YearlyDate right) => left.CompareTo(right) > 0;

    public static bool operator <=(YearlyDate left, YearlyDate right) => left.CompareTo(right) <= 0;

    public static bool operator >=(YearlyDate left, YearlyDate right) => left.CompareTo(right) >= 0;
}

/// <summary>
/// An excluded period that begins at each due time of <paramref name="Start"/> and lasts for
/// <paramref name="Duration"/>.
/// </summary>
public sealed record CalendarWindow(Schedule Start, TimeSpan Duration)
{
    /// <summary>Null if no window contains the instant.</summary>
    public DateTimeOffset? FindStartOfContainingWindow(DateTimeOffset instant) =>
        Start.GetNextDueTime(instant - Duration) is { } start && start <= instant ? start : null;
}

/// <summary>Applies a calendar to every job with all of these labels, even if the job does not reference it. Without
/// labels, it applies to all jobs.</summary>
public sealed record Blackout(ImmutableSortedDictionary<string, string> Labels)
{
    public static readonly Blackout AllJobs = new(ImmutableSortedDictionary<string, string>.Empty);

    public bool AppliesTo(ImmutableSortedDictionary<string, string> labels)
    {
        foreach (var (name, value) in Labels)
            if (!labels.TryGetValue(name, out var has) || has != value)
                return false;
        return true;
    }

    public bool Equals(Blackout? other) => other is not null && Labels.SequenceEqual(other.Labels);

    public override int GetHashCode() => Labels.Count;
}
