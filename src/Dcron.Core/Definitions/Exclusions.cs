using Dcron.Core.Calendars;
using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>Computes the times that a job's calendars exclude, and where its due times move. It has no side effects.
/// Days are in the job's time zone. Windows, and the days of a calendar in another zone, count as partial
/// days.</summary>
/// <remarks>With <see cref="OnExcluded.Next"/>, the due times of an excluded day move to the same time on the next
/// allowed day. If there is none within <see cref="MaxPostponementDays"/> days, they are skipped. As with cron
/// expressions, a time in a daylight saving gap becomes the first instant after it, and a repeated time uses its first
/// occurrence. Due times in partial days are skipped, never moved.</remarks>
public sealed class Exclusions
{
    public const int MaxPostponementDays = 366;

    // The supported range. Times before it are not needed, and times after it could overflow date arithmetic.
    private static readonly DateTimeOffset MinSupportedTime = DateTimeOffset.UnixEpoch;
    private static readonly DateTimeOffset MaxSupportedTime = new(9990, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly string? jobTimeZoneId;
    private readonly ZoneClock jobZoneClock;
    private readonly bool postponesExcludedDueTimes;
    private readonly ImmutableArray<CalendarDefinition> sameZoneCalendars;
    private readonly ImmutableArray<(CalendarDefinition Calendar, ZoneClock Zone)> otherZoneCalendars;
    private readonly bool hadFault;

    /// <param name="calendars">The calendars that apply to the job, starting with those that it names.</param>
    internal Exclusions(JobDefinition job, ImmutableArray<CalendarDefinition> calendars)
    {
        jobTimeZoneId = job.Schedule.TimeZone;
        postponesExcludedDueTimes = job.OnExcluded == OnExcluded.Next;
        Calendars = calendars;
        jobZoneClock = TimeZones.GetStored(jobTimeZoneId);
        sameZoneCalendars = [.. calendars.Where(UsesJobZone)];
        otherZoneCalendars =
        [
            .. calendars.Where(c => !UsesJobZone(c)).Select(c => (c, TimeZones.GetStored(c.TimeZone))),
        ];
        hadFault = FindFault() is not null;
    }

    public ImmutableArray<CalendarDefinition> Calendars { get; }

    /// <summary>Why this node cannot interpret the calendars, or null.</summary>
    internal string? Fault => hadFault ? FindFault() : null;

    /// <summary>Whether this instance was built for the same job settings and calendars.</summary>
    internal bool WasBuiltFor(JobDefinition job, ImmutableArray<CalendarDefinition> calendars) =>
        jobTimeZoneId == job.Schedule.TimeZone
        && postponesExcludedDueTimes == (job.OnExcluded == OnExcluded.Next)
        && Calendars.SequenceEqual(calendars);

    /// <summary>Why this instant is excluded (null if it is not), and the earliest time at which that can
    /// change.</summary>
    public (string? Reason, DateTimeOffset Until) GetExclusionAt(DateTimeOffset instant)
    {
        string? reason = null;
        var until = DateTimeOffset.MaxValue;
        if (!sameZoneCalendars.IsEmpty)
        {
            reason = WhyDayExcluded(GetLocalDate(jobZoneClock, instant));
            until = EndOfDay(jobZoneClock, instant);
        }

        foreach (var (calendar, itsZone) in otherZoneCalendars)
        {
            if (calendar.GetExclusionReason(GetLocalDate(itsZone, instant)) is { } why)
                reason ??= $"{calendar.DisplayName}: {why} in {calendar.TimeZone}";
            until = Instants.Earlier(until, EndOfDay(itsZone, instant));
        }

        foreach (var calendar in Calendars)
        {
            foreach (var window in calendar.Windows)
            {
                var start = window.FindStartOfContainingWindow(instant);
                if (start is { } from)
                    reason ??=
                        $"{calendar.DisplayName}: its window from {Instants.Format(from)}, {DurationText.Format(window.Duration)} long";
                var change = start + window.Duration ?? window.Start.GetNextDueTime(instant);
                until = Instants.Earlier(until, change ?? DateTimeOffset.MaxValue);
            }
        }

        return (reason, until);
    }

    /// <summary>
    /// Why this instant is excluded (null if it is not), and the last whole second of that state, capped at
    /// <paramref name="through"/>.
    /// </summary>
    internal (string? Reason, DateTimeOffset Through) GetExclusionSpan(DateTimeOffset instant, DateTimeOffset through)
    {
        var (reason, until) = GetExclusionAt(instant);
        while (until <= through)
        {
            var (then, end) = GetExclusionAt(until);
            if (then != reason)
                return (reason, until.AddSeconds(-1));
            until = end;
        }

        return (reason, through);
    }

    /// <summary>The schedule's first due time after an instant, taking moved due times into account.</summary>
    internal DateTimeOffset? NextDue(Schedule schedule, DateTimeOffset after)
    {
        if (!postponesExcludedDueTimes || sameZoneCalendars.IsEmpty || after >= MaxSupportedTime)
            return schedule.GetNextDueTime(after);
        after = Instants.Later(after, MinSupportedTime);
        var day = GetLocalDate(jobZoneClock, after);
        while (true)
        {
            var on = WhyDayExcluded(day) is null ? day : FindNextAllowedDay(day) ?? day;
            if (FindFirstDueTimeOnDay(on, schedule, after) is { } due)
                return due;
            if (schedule.GetNextDueTime(StartOfDay(on.AddDays(1)).AddTicks(-1)) is not { } next)
                return null;
            if (next >= MaxSupportedTime)
                return next;
            var following = GetLocalDate(jobZoneClock, next);
            day = following > on ? following : on.AddDays(1);
        }
    }

    // The first due time on a day, including those moved from the excluded days before it.
    private DateTimeOffset? FindFirstDueTimeOnDay(DateOnly day, Schedule schedule, DateTimeOffset after)
    {
        var start = StartOfDay(day);
        var end = StartOfDay(day.AddDays(1));
        var own = schedule.GetNextDueTime(after < start ? start.AddTicks(-1) : after);
        var first = own < end ? own : null;
        if (WhyDayExcluded(day) is not null)
            return first;
        var least = after < start ? 0 : EarliestTimeOfDayTicksAfter(day, after);
        for (
            var excluded = day.AddDays(-1);
            day.DayNumber - excluded.DayNumber <= MaxPostponementDays && IsDayExcludedOrNonexistent(excluded);
            excluded = excluded.AddDays(-1)
        )
        {
            foreach (var time in GetFirstDueTimeOfDayPerOffset(excluded, schedule, least))
            {
                var moved = FromUtcTicks(jobZoneClock.ToUtcTicks(MidnightTicks(day) + time));
                if (first is null || moved < first)
                    first = moved;
            }
        }

        return first;
    }

    // For each part of the day with a constant UTC offset, yields its first due time that is not before `least`. Both
    // are times of day, in ticks since local midnight.
    private IEnumerable<long> GetFirstDueTimeOfDayPerOffset(DateOnly day, Schedule schedule, long least)
    {
        var midnight = MidnightTicks(day);
        var next = MidnightTicks(day.AddDays(1));
        var stretch = jobZoneClock.GetPeriodAt(jobZoneClock.ToUtcTicks(midnight));
        while (true)
        {
            var from = Math.Max(stretch.StartUtcTicks + stretch.OffsetTicks, midnight + least);
            var end = Math.Min(stretch.EndUtcTicks + stretch.OffsetTicks, next);
            if (
                from < end
                && schedule.GetNextDueTime(FromUtcTicks(from - stretch.OffsetTicks - 1)) is { } due
                && due.UtcTicks + stretch.OffsetTicks < end
            )
                yield return due.UtcTicks + stretch.OffsetTicks - midnight;
            if (stretch.EndUtcTicks + stretch.OffsetTicks >= next)
                yield break;
            stretch = jobZoneClock.GetPeriodAt(stretch.EndUtcTicks);
        }
    }

    // When daylight saving repeats an hour, moved due times use its first occurrence. If `after` is in the second
    // occurrence, that whole hour therefore counts as past.
    private long EarliestTimeOfDayTicksAfter(DateOnly day, DateTimeOffset after)
    {
        var stretch = jobZoneClock.GetPeriodAt(after.UtcTicks);
        var local = after.UtcTicks + stretch.OffsetTicks;
        return (local < stretch.RepeatedLocalTimeEnd ? stretch.RepeatedLocalTimeEnd : local + 1) - MidnightTicks(day);
    }

    private DateOnly? FindNextAllowedDay(DateOnly day)
    {
        for (var later = 1; later <= MaxPostponementDays; later++)
            if (!IsDayExcludedOrNonexistent(day.AddDays(later)))
                return day.AddDays(later);
        return null;
    }

    // Due times cannot move to an excluded day, or to one that the zone skipped by crossing the date line.
    private bool IsDayExcludedOrNonexistent(DateOnly day) =>
        WhyDayExcluded(day) is not null || GetLocalDate(jobZoneClock, StartOfDay(day)) != day;

    private string? WhyDayExcluded(DateOnly day)
    {
        foreach (var calendar in sameZoneCalendars)
            if (calendar.GetExclusionReason(day) is { } why)
                return $"{calendar.DisplayName}: {why}";
        return null;
    }

    private DateTimeOffset StartOfDay(DateOnly day) => FromUtcTicks(jobZoneClock.ToUtcTicks(MidnightTicks(day)));

    private static DateTimeOffset EndOfDay(ZoneClock zone, DateTimeOffset instant)
    {
        var stretch = zone.GetPeriodAt(instant.UtcTicks);
        var midnight = ((instant.UtcTicks + stretch.OffsetTicks) / TimeSpan.TicksPerDay + 1) * TimeSpan.TicksPerDay;
        var end = Math.Min(midnight - stretch.OffsetTicks, stretch.EndUtcTicks);
        return end > instant.UtcTicks ? FromUtcTicks(end) : DateTimeOffset.MaxValue;
    }

    private static DateOnly GetLocalDate(ZoneClock zone, DateTimeOffset instant)
    {
        var localTicks = instant.UtcTicks + zone.GetPeriodAt(instant.UtcTicks).OffsetTicks;
        return DateOnly.FromDayNumber((int)(Math.Clamp(localTicks, 0, DateTime.MaxValue.Ticks) / TimeSpan.TicksPerDay));
    }

    private static long MidnightTicks(DateOnly day) => day.DayNumber * TimeSpan.TicksPerDay;

    private static DateTimeOffset FromUtcTicks(long ticks) => new(ticks, TimeSpan.Zero);

    private string? FindFault()
    {
        var faults =
            from calendar in Calendars
            from fault in calendar
                .Windows.Select(window => window.Start.Fault)
                .Prepend(TimeZones.GetStored(calendar.TimeZone).Fault)
            where fault is not null
            select $"{calendar.DisplayName}: {fault}";
        return jobZoneClock.Fault ?? faults.FirstOrDefault();
    }

    private bool UsesJobZone(CalendarDefinition calendar) =>
        calendar.TimeZone is null || calendar.TimeZone == (jobTimeZoneId ?? "UTC");
}
