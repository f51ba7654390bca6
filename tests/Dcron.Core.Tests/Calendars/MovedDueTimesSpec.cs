using CsCheck;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Calendars;

/// <summary>Compares the due times that calendars move with a naive reference implementation.</summary>
public sealed class MovedDueTimesSpec
{
    private static readonly Gen<string> Zone = Gen.OneOf(
        "UTC",
        "Europe/Berlin",
        "America/New_York",
        "Australia/Lord_Howe",
        "Africa/Casablanca",
        "America/Sao_Paulo",
        "Asia/Beirut"
    );

    private static readonly Gen<string> ScheduleText = Gen.OneOf(
        "30 2 * * *",
        "30 1 * * *",
        "15 0 * * *",
        "*/20 * * * *",
        "0 9 * * SAT",
        "0 6 1 * *",
        "45 23 * * SUN",
        "@every 45m",
        "@every 7h",
        "30 1,2,3 * * 0 | 0 12 * * 1",
        "@at 2026-03-29T00:30:00Z"
    );

    private static readonly Gen<DateOnly> Day = Gen.Int[0, 400].Select(n => new DateOnly(2025, 10, 1).AddDays(n));

    private static readonly Gen<CalendarDefinition> Calendar = Gen.Select(
            Day.Array[0, 12],
            Gen.Enum<DayOfWeek>().Array[0, 3],
            Gen.Select(Gen.Int[1, 12], Gen.Int[1, 28]).Array[0, 3]
        )
        .Select(
            (dates, weekly, yearly) =>
                new CalendarDefinition
                {
                    Name = CalendarId.Parse("c"),
                    Dates = [.. dates],
                    Weekly = [.. weekly],
                    Yearly = [.. yearly.Select(y => new YearlyDate(y.Item1, y.Item2))],
                }
        );

    [Fact]
    public void Moved_due_times_match_the_reference_implementation()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "compares with the IANA zones of the system");
        Gen.Select(ScheduleText, Zone, Calendar, Day, Gen.Int[0, 86_399])
            .Seeded()
            .Sample(
                (text, zone, calendar, day, second) =>
                {
                    var job = Sample.Job(text, zone) with { OnExcluded = OnExcluded.Next, Calendars = [calendar.Name] };
                    var bound = job.BindCalendars(CalendarCatalogue.Create(1, [calendar]));
                    var after = new DateTimeOffset(day.ToDateTime(default), TimeSpan.Zero).AddSeconds(second);

                    var expected = MoveIndividually(
                            job.Schedule,
                            TimeZones.Find(zone)!,
                            calendar,
                            after.AddDays(-40),
                            after.AddDays(20)
                        )
                        .Where(d => d > after && d <= after.AddDays(10))
                        .Order()
                        .Distinct()
                        .Take(60);
                    var actual = DueTimes.Between(bound, after, after.AddDays(10)).Take(60);

                    Assert.Equal(expected, actual);
                },
                iter: 400
            );
    }

    [Fact]
    public void Moved_due_times_increase_and_avoid_excluded_days()
    {
        Gen.Select(ScheduleText, Zone, Calendar, Day)
            .Seeded()
            .Sample(
                (text, zone, calendar, day) =>
                {
                    var job = (
                        Sample.Job(text, zone) with
                        {
                            OnExcluded = OnExcluded.Next,
                            Calendars = [calendar.Name],
                        }
                    ).BindCalendars(CalendarCatalogue.Create(1, [calendar]));
                    var last = new DateTimeOffset(day.ToDateTime(default), TimeSpan.Zero);
                    foreach (var due in DueTimes.Between(job, last, last.AddDays(30)).Take(200))
                    {
                        Assert.True(due > last);
                        Assert.Null(job.WhyExcluded(due));
                        last = due;
                    }
                },
                iter: 200
            );
    }

    [Fact]
    public void Due_times_are_unchanged_when_nothing_is_excluded()
    {
        Gen.Select(ScheduleText, Zone, Day)
            .Seeded()
            .Sample(
                (text, zone, day) =>
                {
                    var calendar = new CalendarDefinition
                    {
                        Name = CalendarId.Parse("c"),
                        Dates = [new DateOnly(1999, 1, 1)],
                    };
                    var job = Sample.Job(text, zone) with { OnExcluded = OnExcluded.Next, Calendars = [calendar.Name] };
                    var from = new DateTimeOffset(day.ToDateTime(default), TimeSpan.Zero);

                    Assert.Equal(
                        DueTimes.Between(job, from, from.AddDays(40)).Take(200),
                        DueTimes
                            .Between(job.BindCalendars(CalendarCatalogue.Create(1, [calendar])), from, from.AddDays(40))
                            .Take(200)
                    );
                },
                iter: 200
            );
    }

    [Fact]
    public void A_due_time_is_not_moved_when_a_whole_year_is_excluded()
    {
        var calendar = new CalendarDefinition
        {
            Name = CalendarId.Parse("never"),
            Weekly = [.. Enum.GetValues<DayOfWeek>()],
        };
        var job = (
            Sample.Job("0 9 * * *", "UTC") with
            {
                OnExcluded = OnExcluded.Next,
                Calendars = [calendar.Name],
            }
        ).BindCalendars(CalendarCatalogue.Create(1, [calendar]));

        var due = job.NextDue(new DateTimeOffset(2026, 3, 2, 12, 0, 0, TimeSpan.Zero));

        Assert.Equal(new DateTimeOffset(2026, 3, 3, 9, 0, 0, TimeSpan.Zero), due);
        Assert.Equal("calendar 'never': Tuesday", job.WhyExcluded(due!.Value));
    }

    // Reference implementation: moves each due time individually.
    private static IEnumerable<DateTimeOffset> MoveIndividually(
        Schedule schedule,
        ZoneClock zone,
        CalendarDefinition calendar,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        for (var due = schedule.GetNextDueTime(from); due is { } at && at <= to; due = schedule.GetNextDueTime(at))
        {
            var local = zone.ToLocal(at).DateTime;
            var day = DateOnly.FromDateTime(local);
            if (calendar.GetExclusionReason(day) is null)
            {
                yield return at;
                continue;
            }

            var target = Enumerable
                .Range(1, Exclusions.MaxPostponementDays)
                .Select(n => day.AddDays(n))
                .Where(d => calendar.GetExclusionReason(d) is null)
                .Select(d => (DateOnly?)d)
                .FirstOrDefault();
            yield return target is { } free
                ? FindFirstInstantAtLocalTime(zone, free.ToDateTime(TimeOnly.FromDateTime(local)))
                : at;
        }
    }

    private static DateTimeOffset FindFirstInstantAtLocalTime(ZoneClock zone, DateTime local)
    {
        // A coarse search is enough, because these zones change their offset only on whole minutes.
        var from = new DateTimeOffset(local, TimeSpan.Zero).AddHours(-15);
        var reached = false;
        for (var at = from; ; at = at.AddMinutes(15))
        {
            var shown = zone.ToLocal(at).DateTime;
            if (shown >= local && reached)
                return RefineToSecond(zone, at.AddMinutes(-15), local);
            reached |= shown < local;
        }
    }

    private static DateTimeOffset RefineToSecond(ZoneClock zone, DateTimeOffset from, DateTime local)
    {
        var at = from;
        while (zone.ToLocal(at).DateTime < local)
            at = at.AddSeconds(1);
        return at;
    }
}
