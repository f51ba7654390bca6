using Dcron.Core.Schedules;

namespace Dcron.Core.Calendars;

/// <summary>The days and windows that a calendar excludes within a time range.</summary>
public sealed record CalendarPreview(
    string TimeZone,
    ImmutableArray<(DateOnly Day, string Reason)> ExcludedDays,
    ImmutableArray<(DateTimeOffset Start, DateTimeOffset End)> ExcludedWindows
)
{
    public const int MaxWindows = 1000;

    public static readonly TimeSpan MaxRange = TimeSpan.FromDays(4000);

    /// <summary>Lists the excluded days and windows that overlap the range.</summary>
    /// <param name="zone">The time zone to use if the calendar has none. Null means UTC.</param>
    /// <returns>Null if there is a <paramref name="problem"/>.</returns>
    public static CalendarPreview? Create(
        CalendarDefinition calendar,
        string? zone,
        DateTimeOffset from,
        DateTimeOffset to,
        out Problem? problem
    )
    {
        var problems = new List<Problem>();
        var clock = ZoneClock.Resolve(calendar.TimeZone ?? zone, problems);
        if (zone is not null && calendar.TimeZone is { } own)
            problems.Add(new("timezone", $"cannot be set because the calendar has its own time zone, {own}; omit it"));
        problem = problems.FirstOrDefault();
        if (problem is not null || clock is null)
            return null;

        var days = ImmutableArray.CreateBuilder<(DateOnly, string)>();
        for (var day = GetLocalDate(clock, from); day <= GetLocalDate(clock, to); day = day.AddDays(1))
            if (calendar.GetExclusionReason(day) is { } reason)
                days.Add((day, reason));
        var overlapping = calendar.Windows.SelectMany(window => GetOverlappingWindows(window, from, to));
        var windows = overlapping.Take(MaxWindows + 1).Order().ToImmutableArray();
        if (windows.Length > MaxWindows)
            problem = new Problem("to", $"the range contains more than {MaxWindows} windows; request a shorter range");
        return problem is null
            ? new CalendarPreview(calendar.TimeZone ?? zone ?? "UTC", days.ToImmutable(), windows)
            : null;
    }

    private static IEnumerable<(DateTimeOffset Start, DateTimeOffset End)> GetOverlappingWindows(
        CalendarWindow window,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        for (
            var start = window.Start.GetNextDueTime(from - window.Duration);
            start is { } at && at <= to;
            start = window.Start.GetNextDueTime(at)
        )
            yield return (at, at + window.Duration);
    }

    private static DateOnly GetLocalDate(ZoneClock zone, DateTimeOffset at) =>
        DateOnly.FromDateTime(new DateTime(at.UtcTicks + zone.GetPeriodAt(at.UtcTicks).OffsetTicks));
}
