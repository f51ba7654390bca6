namespace Dcron.Application.Calendars;

/// <summary>Reads the events of an iCalendar file. It enforces size limits, because the library that expands them has
/// no time limit and is quadratic in the number of rules per event.</summary>
internal static class IcalFile
{
    public const int MaxEvents = 2000;

    private const int MaxNestingDepth = 4;
    private const int MaxDateLines = 5000;

    private static readonly string[] SupportedFrequencies = ["DAILY", "WEEKLY", "MONTHLY", "YEARLY"];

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
                        throw new IcalException(
                            line.LineNumber,
                            $"components are nested more than {MaxNestingDepth} deep"
                        );
                    if (++components > MaxEvents + 100)
                        throw new IcalException(
                            line.LineNumber,
                            $"there are more than {MaxEvents} events; split the file"
                        );
                    if (IsInnermostComponent(open, "VEVENT"))
                        events.Add(new IcalEvent(line.LineNumber, zone));
                    break;
                case "END":
                    if (!IsInnermostComponent(open, line.Value))
                        throw new IcalException(
                            line.LineNumber,
                            $"END:{Excerpt.TruncateForErrorMessage(line.Value)} has no matching BEGIN"
                        );
                    open.Pop();
                    break;
                case "X-WR-TIMEZONE":
                    zone = line.Value;
                    break;
                default:
                    if (!IsInnermostComponent(open, "VEVENT"))
                        break;
                    if (line.Name is "RDATE" or "EXDATE")
                        dateLines++;
                    if (dateLines > MaxDateLines)
                        throw new IcalException(
                            line.LineNumber,
                            $"there are more than {MaxDateLines} RDATE and EXDATE lines"
                        );
                    ValidateRecurrenceRule(line, events[^1]);
                    events[^1].AddProperty(line);
                    break;
            }
        }

        if (open.TryPeek(out var left))
            throw new IcalException(
                left.LineNumber,
                $"BEGIN:{Excerpt.TruncateForErrorMessage(left.Value)} has no END; is the file complete?"
            );
        return events;
    }

    private static bool IsInnermostComponent(Stack<IcalLine> open, string component) =>
        open.TryPeek(out var top) && top.Value.Equals(component, StringComparison.OrdinalIgnoreCase);

    private static void ValidateRecurrenceRule(IcalLine line, IcalEvent calendarEvent)
    {
        if (line.Name == "EXRULE")
            throw new IcalException(line.LineNumber, "EXRULE is not supported; list the exceptions with EXDATE");
        if (line.Name != "RRULE")
            return;
        if (calendarEvent.HasProperty("RRULE"))
            throw new IcalException(
                line.LineNumber,
                "the event has more than one RRULE; use a separate event for each"
            );
        var value = line.Value.ToUpperInvariant();
        var parts = value.Split(';').Select(part => part.Trim());
        var frequency = parts
            .FirstOrDefault(part => part.StartsWith("FREQ=", StringComparison.Ordinal))
            ?["FREQ=".Length..];
        if (frequency is null || !SupportedFrequencies.Contains(frequency))
            throw new IcalException(
                line.LineNumber,
                $"unsupported frequency '{Excerpt.TruncateForErrorMessage(frequency ?? value)}'; use one of {string.Join(", ", SupportedFrequencies)}"
            );
    }
}
