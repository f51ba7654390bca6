using Dcron.Actors.Protocol;
using static Dcron.Actors.Wire.Values;

namespace Dcron.Actors.Wire;

// Calendars, their commands and their queries.
internal static partial class WireMapper
{
    public static partial Proto.CalendarEntry ToProto(this CalendarEntry model);

    public static partial CalendarEntry ToCore(this Proto.CalendarEntry proto);

    public static partial Proto.ImportCalendar ToProto(this CalendarCommand.Import model);

    public static partial CalendarCommand.Import ToCore(this Proto.ImportCalendar proto);

    public static partial Proto.DeleteCalendar ToProto(this CalendarCommand.Delete model);

    public static partial CalendarCommand.Delete ToCore(this Proto.DeleteCalendar proto);

    public static partial Proto.CalendarAccepted ToProto(this CalendarReply.Accepted model);

    public static partial CalendarReply.Accepted ToCore(this Proto.CalendarAccepted proto);

    public static partial Proto.CalendarNotFound ToProto(this CalendarReply.NotFound model);

    public static partial CalendarReply.NotFound ToCore(this Proto.CalendarNotFound proto);

    public static partial Proto.CalendarRefused ToProto(this CalendarReply.Refused model);

    public static partial CalendarReply.Refused ToCore(this Proto.CalendarRefused proto);

    public static partial Proto.FindCalendar ToProto(this FindCalendar model);

    public static partial FindCalendar ToCore(this Proto.FindCalendar proto);

    public static partial Proto.CalendarsListed ToProto(this CalendarsListed model);

    public static partial CalendarsListed ToCore(this Proto.CalendarsListed proto);

    public static partial Proto.Calendar ToProto(this CalendarDefinition model);

    public static CalendarDefinition ToCore(this Proto.Calendar? calendar)
    {
        RequireNotNull(calendar);
        var name = ToCalendarId(calendar.Name);
        return new CalendarDefinition
        {
            Name = name,
            Description = calendar.Description,
            TimeZone = calendar.HasTimeZone ? calendar.TimeZone : null,
            Dates = [.. calendar.Dates.Select(ToDateOnly)],
            Yearly = [.. calendar.Yearly.Select(day => new YearlyDate(day / 100, day % 100))],
            Weekly = [.. calendar.Weekly.Select(ToDayOfWeek)],
            Windows = calendar.Windows.ToCoreItems(window => ToCore(window, name)),
            Blackout = calendar.Blackout is { } blackout ? new Blackout(blackout.Labels.ToCoreItems()) : null,
        };
    }

    public static partial Proto.PutCalendar ToProto(this CalendarCommand.Put model);

    public static CalendarCommand.Put ToCore(this Proto.PutCalendar command) => new(command.Definition.ToCore());

    public static partial Proto.CalendarFound ToProto(this CalendarFound model);

    public static CalendarFound ToCore(this Proto.CalendarFound found) =>
        new(found.Calendar is null ? null : found.Calendar.ToCore());

    public static Proto.ListCalendars ToProto(this ListCalendars _) => new();

    public static ListCalendars ToCore(this Proto.ListCalendars _) => new();

    private static CalendarSummary ToCore(Proto.CalendarSummary summary) =>
        MapFieldsByName(summary) with
        {
            TimeZone = summary.HasTimeZone ? summary.TimeZone : null,
        };

    [UserMapping(Default = false)]
    private static partial CalendarSummary MapFieldsByName(Proto.CalendarSummary proto);

    [MapProperty(nameof(@CalendarWindow.Start.TimeZone), nameof(Proto.CalendarWindow.TimeZone))]
    private static partial Proto.CalendarWindow? ToProto(CalendarWindow model);

    private static CalendarWindow ToCore(Proto.CalendarWindow window, CalendarId calendar)
    {
        var timeZone = window.HasTimeZone ? window.TimeZone : null;
        var start = ScheduleParser.ParseStored(window.Start, timeZone, JobId.Parse(calendar.Value));
        return new(start, ToDuration(window.Duration));
    }

    private static string ToCalendarName(CalendarId name) => name.Value;

    private static CalendarId ToCalendarId(string text) =>
        CalendarId.TryParse(text, out var name)
            ? name
            : throw new SerializationException($"'{text}' is not a calendar name: {CalendarId.NamingRuleText}.");

    private static int ToDayNumber(DateOnly day) => day.DayNumber;

    private static int ToDayNumber(YearlyDate day) => (day.Month * 100) + day.Day;

    private static int ToDayNumber(DayOfWeek day) => (int)day;

    private static DayOfWeek ToDayOfWeek(int number) => RequireDefined((DayOfWeek)number);

    private static DateOnly ToDateOnly(int number) =>
        number >= 0 && number <= DateOnly.MaxValue.DayNumber
            ? DateOnly.FromDayNumber(number)
            : throw new SerializationException($"Day {number} is out of range.");
}
