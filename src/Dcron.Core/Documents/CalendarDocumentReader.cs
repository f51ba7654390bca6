using Dcron.Core.Calendars;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>Reads a calendar document. It continues after a problem, so that all problems are reported at
/// once.</summary>
internal static class CalendarDocumentReader
{
    public static readonly JobDocumentWords<DayOfWeek> WeekdayNames = new(
        ("mon", DayOfWeek.Monday),
        ("tue", DayOfWeek.Tuesday),
        ("wed", DayOfWeek.Wednesday),
        ("thu", DayOfWeek.Thursday),
        ("fri", DayOfWeek.Friday),
        ("sat", DayOfWeek.Saturday),
        ("sun", DayOfWeek.Sunday)
    );

    private const string DateFormat = "yyyy-MM-dd";

    private static readonly TextRule DescriptionRule = new(4096, AllowsLineBreaks: true, AllowsEmpty: true);
    private static readonly TextRule ZoneRule = new(128, "Europe/Berlin");
    private static readonly TextRule DateRule = new(32, "2026-12-25");
    private static readonly TextRule WeekdayRule = new(16, "sat");
    private static readonly TextRule WindowStartRule = new(1024, "0 22 * * FRI");
    private static readonly TextRule LabelValueRule = new(1024, "billing", AllowsEmpty: true);

    public static string FormatDate(DateOnly day) => day.ToString(DateFormat, CultureInfo.InvariantCulture);

    public static CalendarDefinition? Read(JsonObjectReader document, CalendarId? nameFromUrl)
    {
        var name = ReadName(document, nameFromUrl);
        var description = document.ReadString("description", DescriptionRule) ?? "";
        var zone = ReadZone(document);
        var (dates, yearly) = ReadDates(document);
        var definition = new CalendarDefinition
        {
            Name = name ?? default,
            Description = description,
            TimeZone = zone,
            Dates = dates,
            Yearly = yearly,
            Weekly = ReadWeekdays(document),
            Windows = ReadWindows(document, name, zone),
            Blackout = ReadBlackout(document),
        };
        document.ReportUnknownMembers(GetReadOnlyFieldHint);
        return name is null ? null : definition;
    }

    private static CalendarId? ReadName(JsonObjectReader document, CalendarId? nameFromUrl)
    {
        if (!document.HasMember("name"))
        {
            if (nameFromUrl is null)
                document.AddProblem("name", "is missing", "holidays");
            return nameFromUrl;
        }

        if (document.ReadString("name", new TextRule(4 * CalendarId.MaxLength, "holidays")) is not { } text)
            return null;
        if (!CalendarId.TryParse(text, out var name))
            return Reject($"is not a valid calendar name: expected {CalendarId.DescribeNameError(text)}", "holidays");
        if (nameFromUrl is { } url && url != name)
            return Reject($"does not match the name in the URL, '{url}'; omit it or use the same name", url.Value);
        return name;

        CalendarId? Reject(string message, string example)
        {
            document.AddProblem("name", message, example);
            return null;
        }
    }

    private static string? ReadZone(JsonObjectReader from)
    {
        if (from.ReadString("timezone", ZoneRule) is not { } zone)
            return null;
        var wrong = new List<Problem>();
        if (ZoneClock.Resolve(zone, wrong) is not null)
            return zone.Trim();
        foreach (var problem in wrong)
            from.AddProblem("timezone", problem.Message, problem.Example);
        return null;
    }

    private static (ImmutableSortedSet<DateOnly> Dates, ImmutableSortedSet<YearlyDate> Yearly) ReadDates(
        JsonObjectReader document
    )
    {
        var dates = ImmutableSortedSet.CreateBuilder<DateOnly>();
        var yearly = ImmutableSortedSet.CreateBuilder<YearlyDate>();
        var texts = document.ReadStrings("dates", CalendarDefinition.MaxDates, DateRule, """["2026-12-25", "01-01"]""")
            ?? [];
        foreach (var text in texts)
        {
            if (TryParseDate(text, out var date))
                dates.Add(date);
            // 2000 is a leap year, so 29 February is accepted.
            else if (TryParseDate("2000-" + text, out var day))
                yearly.Add(new YearlyDate(day.Month, day.Day));
            else
                document.AddProblem(
                    "dates",
                    $"contains '{TextRule.ToPrintable(text)}', which is not a valid date (YYYY-MM-DD) "
                        + "or annual date (MM-DD)",
                    "2026-12-25"
                );
        }

        return (dates.ToImmutable(), yearly.ToImmutable());
    }

    private static bool TryParseDate(string text, out DateOnly date) =>
        DateOnly.TryParseExact(text, DateFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out date);

    private static ImmutableSortedSet<DayOfWeek> ReadWeekdays(JsonObjectReader document)
    {
        var days = ImmutableSortedSet.CreateBuilder<DayOfWeek>();
        var names = string.Join(", ", WeekdayNames.All);
        foreach (var text in document.ReadStrings("weekly", 7, WeekdayRule, """["sat", "sun"]""") ?? [])
        {
            if (WeekdayNames.Parse(text) is not { } day)
                document.AddProblem("weekly", $"must contain only {names}, not '{TextRule.ToPrintable(text)}'", "sat");
            else if (!days.Add(day))
                document.AddProblem("weekly", $"lists {text} twice; remove one");
        }

        return days.ToImmutable();
    }

    private static ImmutableArray<CalendarWindow> ReadWindows(JsonObjectReader document, CalendarId? name, string? zone)
    {
        var windows = ImmutableArray.CreateBuilder<CalendarWindow>();
        // 'H' in a window's start is derived from the calendar's name, as it is from the job's name in a job's
        // schedule.
        var hashSeed = JobId.Parse(name?.Value ?? "calendar");
        const string example = """[{"start": "0 22 * * FRI", "duration": "8h"}]""";
        foreach (var item in document.ReadObjects("windows", CalendarDefinition.MaxWindows, example))
            if (ReadWindow(item, hashSeed, zone) is { } window)
                windows.Add(window);
        return windows.ToImmutable();
    }

    private static CalendarWindow? ReadWindow(JsonObjectReader item, JobId hashSeed, string? zone)
    {
        item.ReportIfMissing("start", WindowStartRule.Example);
        item.ReportIfMissing("duration", "8h");
        var own = ReadZone(item);
        var shortest = TimeSpan.FromSeconds(1);
        var duration = item.ReadDuration("duration", shortest, CalendarDefinition.MaxWindowDuration, "8h");
        if (duration?.Ticks % TimeSpan.TicksPerSecond > 0)
            item.AddProblem("duration", "must be a whole number of seconds", "8h");
        var start = item.ReadString("start", WindowStartRule) is { } text
            ? ReadWindowStart(item, text, own ?? zone, hashSeed)
            : null;
        item.ReportUnknownMembers();
        return start is null || duration is null ? null : new CalendarWindow(start, duration.Value);
    }

    private static Schedule? ReadWindowStart(JsonObjectReader item, string text, string? zone, JobId hashSeed)
    {
        if (ScheduleParser.TryParse(text, zone, hashSeed, out var start, out var wrong))
        {
            if (start is not (ManualSchedule or ClusterStartSchedule))
                return start;
            var message = $"{start.Text} is not a time-based schedule, so no window would ever start";
            item.AddProblem("start", message, WindowStartRule.Example);
        }

        foreach (var problem in wrong)
            item.AddProblem("start", problem.Message, problem.Example);
        return null;
    }

    private static Blackout? ReadBlackout(JsonObjectReader document)
    {
        var blackout = document.ReadBoolean("blackout") ?? false;
        if (document.ReadObject("appliesTo", """{"labels": {"team": "billing"}}""") is not { } to)
            return blackout ? Blackout.AllJobs : null;
        const string example = """{"team": "billing"}""";
        var labels = to.ReadMap("labels", 20, LabelValueRule, example, name => new TextRule(128).Validate(name));
        if (labels is null or { Count: 0 })
            to.AddProblem("labels", "is missing; a blackout without appliesTo applies to every job", example);
        to.ReportUnknownMembers();
        const string onlyBlackouts = "requires blackout: true; other calendars apply to the jobs that reference them";
        if (!blackout)
            document.AddProblem("appliesTo", onlyBlackouts);
        return new Blackout(labels ?? ImmutableSortedDictionary<string, string>.Empty);
    }

    private static string? GetReadOnlyFieldHint(string name) =>
        name switch
        {
            "version" or "jobs" or "change" or "unreached" => "it is read-only and set by the server, so omit it",
            _ => null,
        };
}
