using System.Globalization;

namespace Dcron.Application.Calendars;

/// <summary>The RRULE of an all-day event, and the cost of expanding it. The library cannot be interrupted, so the cost
/// is checked beforehand.</summary>
/// <param name="value">In upper case.</param>
/// <param name="eventStartDate">The first day of the event.</param>
internal sealed class IcalRule(int line, string value, DateOnly eventStartDate)
{
    // Omits times of day, which RFC 5545 ignores in a rule for dates, and duplicate values. Both would multiply the
    // work.
    private readonly List<(string Name, string Value)> parts =
    [
        .. from part in value.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        let pair = part.Split('=', 2, StringSplitOptions.TrimEntries)
        where pair[0] is not ("BYHOUR" or "BYMINUTE" or "BYSECOND")
        select (
            pair[0],
            string.Join(',', pair[^1].Split(',', StringSplitOptions.TrimEntries).Select(NormalizeNumber).Distinct())
        ),
    ];

    public int LineNumber => line;

    public DateOnly? Until =>
        DateOnly.TryParseExact(
            FindPartValue("UNTIL"),
            "yyyyMMdd",
            CultureInfo.InvariantCulture,
            DateTimeStyles.None,
            out var until
        )
            ? until
            : null;

    private int? Count =>
        int.TryParse(FindPartValue("COUNT"), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : null;

    /// <summary>Estimates how many days are examined to find the occurrences between the two dates.</summary>
    public long EstimateDaysExamined(DateOnly from, DateOnly to)
    {
        if (Until is { } until && until < to)
            to = until;
        var period = FindPartValue("FREQ") switch
        {
            "YEARLY" => 365,
            "MONTHLY" => 30,
            "WEEKLY" => 7,
            _ => 1,
        };
        var steps = Math.Max(0, to.DayNumber - eventStartDate.DayNumber) / period;
        if (!parts.Exists(part => part.Name.StartsWith("BY", StringComparison.Ordinal)))
            return Math.Min(steps, Count ?? steps);

        // With a count, every occurrence since the start has to be found. Without one, earlier periods are skipped.
        return steps
            + Math.Max(
                0,
                to.DayNumber - (Count is not null || eventStartDate > from ? eventStartDate : from).DayNumber
            );
    }

    /// <summary>Estimates the total cost, in examined days. An occurrence that COUNT makes the library produce costs
    /// about five more, and BYSETPOS over all months triples the cost of a day.</summary>
    public long EstimateWork(DateOnly from, DateOnly to)
    {
        var days = EstimateDaysExamined(from, to);
        var weight = FindPartValue("BYSETPOS") is not null && FindPartValue("BYMONTH") is null ? 3 : 1;
        return (weight * days) + (5 * Math.Min(days, Count ?? 0));
    }

    public override string ToString() => string.Join(';', parts.Select(part => $"{part.Name}={part.Value}"));

    private string? FindPartValue(string name) => parts.FindLast(part => part.Name == name).Value;

    private static string NormalizeNumber(string item) =>
        item.Length != "yyyyMMdd".Length && int.TryParse(item, CultureInfo.InvariantCulture, out var number)
            ? number.ToString(CultureInfo.InvariantCulture)
            : item;
}
