namespace Dcron.Application.Calendars;

/// <summary>
/// Reads the events of an iCalendar file. It enforces size limits, because the library that expands them has no time
/// limit and is quadratic in the number of rules per event.
/// </summary>
internal static class IcalFile
{
    public const int MaxEvents = 2000;

    private const int MaxNestingDepth = 4;
    private const int MaxDateLines = 5000;

    private static readonly string[] Frequencies = ["DAILY", "WEEKLY", "MONTHLY", "YEARLY"];

    /// <exception cref="IcalException">The file is invalid. The exception names the first invalid line.</exception>
    public static List<IcalEvent> Read(string text)
    {
        var events = new List<IcalEvent>();
        var open = new Stack<IcalLine>();
        var components = 0;
        var dateLines = 0;
        string? zone = null;
        foreach (var line in IcalLine.ReadAll(text))
        {
            switch (line.Name)
            {
                case "BEGIN":
                    open.Push(line);
                    if (open.Count > MaxNestingDepth)
                        throw new IcalException(line.Number, $"components are nested more than {MaxNestingDepth} deep");
                    if (++components > MaxEvents + 100)
                        throw new IcalException(line.Number, $"there are more than {MaxEvents} events; split the file");
                    if (IsInnermost(open, "VEVENT"))
                        events.Add(new IcalEvent(line.Number, zone));
                    break;
                case "END":
                    if (!IsInnermost(open, line.Value))
                        throw new IcalException(
                            line.Number,
                            $"END:{Excerpt.Shorten(line.Value)} has no matching BEGIN"
                        );
                    open.Pop();
                    break;
                case "X-WR-TIMEZONE":
                    zone = line.Value;
                    break;
                default:
                    if (!IsInnermost(open, "VEVENT"))
                        break;
                    if (line.Name is "RDATE" or "EXDATE")
                        dateLines++;
                    if (dateLines > MaxDateLines)
                        throw new IcalException(
                            line.Number,
                            $"there are more than {MaxDateLines} RDATE and EXDATE lines"
                        );
                    CheckRule(line, events[^1]);
                    events[^1].Add(line);
                    break;
            }
        }

        if (open.TryPeek(out var left))
            throw new IcalException(
                left.Number,
                $"BEGIN:{Excerpt.Shorten(left.Value)} has no END; is the file complete?"
            );
        return events;
    }

    private static bool IsInnermost(Stack<IcalLine> open, string component) =>
        open.TryPeek(out var top) && top.Value.Equals(component, StringComparison.OrdinalIgnoreCase);

    private static void CheckRule(IcalLine line, IcalEvent calendarEvent)
    {
        if (line.Name == "EXRULE")
            throw new IcalException(line.Number, "EXRULE is not supported; list the exceptions with EXDATE");
        if (line.Name != "RRULE")
            return;
        if (calendarEvent.Has("RRULE"))
            throw new IcalException(line.Number, "the event has more than one RRULE; use a separate event for each");
        var value = line.Value.ToUpperInvariant();
        var frequency = value
            .Split(';')
            .Select(part => part.Trim())
            .FirstOrDefault(part => part.StartsWith("FREQ=", StringComparison.Ordinal))
            ?["FREQ=".Length..];
        if (frequency is null || !Frequencies.Contains(frequency))
            throw new IcalException(
                line.Number,
                $"unsupported frequency '{Excerpt.Shorten(frequency ?? value)}'; use one of {string.Join(", ", Frequencies)}"
            );
    }
}
