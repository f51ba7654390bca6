using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Rules;
using Dcron.Core.Schedules;
using static Dcron.Actors.Tests.Wire.SampleValues;

namespace Dcron.Actors.Tests.Wire;

internal static class CalendarSamples
{
    public static CalendarDefinition Holidays =>
        new()
        {
            Name = CalendarId.Parse("holidays"),
            Description = "of the bank",
            TimeZone = "Europe/Berlin",
            Dates = [new DateOnly(2026, 12, 24), new DateOnly(2026, 12, 25)],
            Yearly = [new YearlyDate(1, 1), new YearlyDate(2, 29)],
            Weekly = [DayOfWeek.Sunday, DayOfWeek.Saturday],
            Windows =
            [
                new CalendarWindow(
                    ScheduleParser.Parse("0 22 * * FRI", "Europe/Berlin", JobId.Parse("holidays")),
                    TimeSpan.FromHours(8)
                ),
            ],
        };

    private static CalendarDefinition Freeze =>
        new()
        {
            Name = CalendarId.Parse("freeze"),
            Windows =
            [
                new CalendarWindow(
                    ScheduleParser.Parse("@at 2026-12-24T18:00:00Z", null, JobId.Parse("freeze")),
                    TimeSpan.FromDays(3)
                ),
            ],
            Blackout = new Blackout(ImmutableSortedDictionary<string, string>.Empty.Add("team", "ops")),
        };

    public static (string, object)[] CreateAll() =>
        [
            (
                "jd.calendars",
                PlainJob with
                {
                    Calendars = [Holidays.Name, Freeze.Name],
                    OnExcluded = OnExcluded.Next,
                    IgnoreBlackouts = true,
                    Jitter = TimeSpan.FromMinutes(5),
                }
            ),
            ("pe.calendars", new PartitionEvents([new JobEvent.CalendarsChanged(BackupId, BeforeNoon)])),
            ("ps.calendars", new PartitionSnapshot([], [], []) { Calendars = new CalendarEntry(4, [Holidays], []) }),
            ("jf.calendars", new JobFound(ActiveView) { Calendars = [Holidays, Freeze] }),
            (
                "vj.excluded",
                PausedView with
                {
                    NextExcludedDueTimes = [new ExcludedDue(Noon, "calendar 'holidays': 2026-12-25")],
                }
            ),
            ("ke", new CalendarEntry(4, [Holidays, Freeze], [CalendarId.Parse("old")])),
            ("kp", new CalendarCommand.Put(Freeze)),
            ("ki", new CalendarCommand.Import(Holidays.Name, [new DateOnly(2026, 12, 25)])),
            ("kd", new CalendarCommand.Delete(Holidays.Name)),
            ("ka", new CalendarReply.Accepted(JobChange.Updated, ["node-1"])),
            ("kn", new CalendarReply.NotFound(Holidays.Name)),
            ("kr", new CalendarReply.Refused("it is named by 1 job")),
            ("kf", new FindCalendar(Holidays.Name)),
            ("kg", new CalendarFound(Holidays)),
            ("kg.none", new CalendarFound(null)),
            ("kl", new ListCalendars()),
            (
                "km",
                new CalendarsListed([CalendarSummary.FromDefinition(Holidays), CalendarSummary.FromDefinition(Freeze)])
            ),
        ];
}
