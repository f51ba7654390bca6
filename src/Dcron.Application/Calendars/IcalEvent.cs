using System.Globalization;

namespace Dcron.Application.Calendars;

/// <summary>One event of an iCalendar file. Converts the different forms of all-day events to dates: plain dates
/// (Google, Apple), midnight to midnight in a time zone (Outlook), or the same times in UTC.</summary>
/// <param name="startLineNumber">The line number at which the event begins.</param>
/// <param name="calendarZone">The zone in which UTC times are checked for midnight. Null if the file names
/// none.</param>
internal sealed partial class IcalEvent(int startLineNumber, string? calendarZone)
{
    private readonly List<IcalLine> lines = [];
    private ZoneClock? zone;

    /// <summary>The event's UID, hex-encoded so that the iCalendar library cannot confuse two UIDs. Events with the
    /// same UID form a series, which is expanded as a whole.</summary>
    public string Uid =>
        Convert.ToHexString(
            Encoding.UTF8.GetBytes(FindProperty("UID")?.Value is { Length: > 0 } uid ? uid : $"line-{startLineNumber}")
        );

    /// <summary>Null if the event does not recur, or before <see cref="TryWriteAllDayEvent"/> has written it.</summary>
    public IcalRule? RecurrenceRule { get; private set; }

    private bool IsMarkedAllDay => FindProperty("X-MICROSOFT-CDO-ALLDAYEVENT")?.Value.ToUpperInvariant() == "TRUE";

    public bool HasProperty(string name) => lines.Any(each => each.Name == name);

    public void AddProperty(IcalLine added) => lines.Add(added);

    /// <summary>Writes the event using only dates. Returns false if it is not an all-day event.</summary>
    /// <exception cref="IcalException">The event is malformed.</exception>
    public bool TryWriteAllDayEvent(StringBuilder text)
    {
        var start = FindProperty("DTSTART")
            ?? throw new IcalException(startLineNumber, "the event has no start date (DTSTART)");
        zone = FindZone(start.TimeZoneId) ?? FindZone(calendarZone);
        var days = GetAllDayRange(start);
        if (days is null && zone is not null)
        {
            // The times are not midnight in the calendar's zone, so try midnight UTC.
            zone = null;
            days = start.Value.EndsWith('Z') ? GetAllDayRange(start) : null;
        }

        if (days is not var (first, end))
        {
            if (IsMarkedAllDay)
                throw new IcalException(
                    start.LineNumber,
                    $"the event is marked as all-day but starts at {start.Value}; export the calendar with its time zone"
                );
            return false;
        }

        text.Append(CultureInfo.InvariantCulture, $"BEGIN:VEVENT\nUID:{Uid}\nDTSTART;VALUE=DATE:{first:yyyyMMdd}\n");
        if (end > first)
            text.Append(CultureInfo.InvariantCulture, $"DTEND;VALUE=DATE:{end:yyyyMMdd}\n");
        if (FindProperty("RRULE") is { } rule)
        {
            var withDates = UntilPattern()
                .Replace(rule.Value.ToUpperInvariant(), match =>
                    "UNTIL=" + ToDateText(rule, match.Groups["until"].Value)
                );
            RecurrenceRule = new IcalRule(rule.LineNumber, withDates, DateOnly.FromDateTime(first));
        }

        foreach (var each in lines)
        {
            var written = each.Name switch
            {
                "RDATE" or "EXDATE" or "RECURRENCE-ID" =>
                    $"{each.Name};VALUE=DATE:{string.Join(',', each.Value.Split(',').Select(value => ToDateText(each, value)))}\n",
                "RRULE" => $"RRULE:{RecurrenceRule}\n",
                "STATUS" => $"STATUS:{each.Value}\n",
                _ => "",
            };
            text.Append(written);
        }

        text.Append("END:VEVENT\n");
        return true;
    }

    private IcalLine? FindProperty(string name) => lines.Find(each => each.Name == name);

    private (DateTime First, DateTime End)? GetAllDayRange(IcalLine start)
    {
        var first = ParseTime(start, start.Value);
        var end =
            FindProperty("DTEND") is { } ends ? ParseTime(ends, ends.Value)
            : FindProperty("DURATION") is { } lasts ? AddDuration(first, lasts)
            : first;
        var lastsDays = IsDate(start.Value) || end > first || IsMarkedAllDay;
        return first.TimeOfDay == default && end.TimeOfDay == default && lastsDays ? (first, end) : null;
    }

    private static DateTime AddDuration(DateTime first, IcalLine duration)
    {
        var shape = DurationPattern().Match(duration.Value);
        if (!shape.Success)
            throw new IcalException(
                duration.LineNumber,
                $"'{Excerpt.TruncateForErrorMessage(duration.Value)}' is not a valid duration, such as P1D"
            );
        long GetUnit(string unit) =>
            shape.Groups[unit].Success ? long.Parse(shape.Groups[unit].Value, CultureInfo.InvariantCulture) : 0;
        return first
            .AddDays((GetUnit("w") * 7) + GetUnit("d"))
            .AddSeconds((GetUnit("h") * 3600) + (GetUnit("m") * 60) + GetUnit("s"));
    }

    // For an iCalendar period ("start/end"), returns the start date.
    private string ToDateText(IcalLine source, string value)
    {
        var text = value.Split('/')[0].Trim();
        var time = ParseTime(source, text);
        // The date of a UTC time depends on the zone: late evening in UTC is already the next day further east.
        var needsZone = text.EndsWith('Z') && time.TimeOfDay != default;
        if (needsZone && zone is null && FindProperty("DTSTART")?.TimeZoneId is { } unknown)
            throw new IcalException(
                source.LineNumber,
                $"cannot determine the date of '{text}': unknown time zone '{Excerpt.TruncateForErrorMessage(unknown)}'"
            );
        return time.ToString("yyyyMMdd", CultureInfo.InvariantCulture);
    }

    private DateTime ParseTime(IcalLine source, string value)
    {
        var format = IsDate(value) ? "yyyyMMdd" : "yyyyMMdd'T'HHmmss";
        var text = value.TrimEnd('Z', 'z');
        if (!DateTime.TryParseExact(text, format, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time))
            throw new IcalException(
                source.LineNumber,
                $"'{Excerpt.TruncateForErrorMessage(value)}' in {source.Name} is not a valid date, such as 20261225 or 20261225T000000"
            );
        if (!value.EndsWith('Z') || zone is null)
            return time;
        return zone.ToLocal(new DateTimeOffset(time.Ticks, TimeSpan.Zero)).DateTime;
    }

    private static bool IsDate(string value) => value.Length == 8;

    // Outlook uses Windows zone names, and Mozilla prefixes IANA names with a path.
    private static ZoneClock? FindZone(string? name)
    {
        if (name is null)
            return null;
        var known = TimeZones.WindowsToIana(name) ?? name;
        return TimeZones.Find(known) ?? TimeZones.Find(string.Join('/', known.Split('/').TakeLast(2)));
    }

    [GeneratedRegex(
        @"UNTIL=(?<until>[^;]*)",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex UntilPattern();

    [GeneratedRegex(
        @"^\+?P((?<w>\d{1,4})W)?((?<d>\d{1,4})D)?(T((?<h>\d{1,5})H)?((?<m>\d{1,6})M)?((?<s>\d{1,8})S)?)?$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex DurationPattern();
}
