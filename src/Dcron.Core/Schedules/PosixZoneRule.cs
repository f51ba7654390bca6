namespace Dcron.Core.Schedules;

/// <summary>The yearly rule that ends a <see cref="ZoneFile"/>, such as <c>CET-1CEST,M3.5.0,M10.5.0/3</c>.</summary>
internal sealed partial class PosixZoneRule
{
    private const string Name = "([A-Za-z]+|<[^>]+>)";
    private const string Time = "[+-]?[0-9]{1,3}(:[0-9]{1,2}){0,2}";
    private const string Day = @"(M(1[0-2]|[1-9])\.[1-5]\.[0-6]|J?[0-9]{1,3})";

    private readonly long standardOffset;
    private readonly long daylightOffset;

    // From a year to the local ticks at which daylight saving time starts and ends. Empty if the zone has none.
    private readonly Func<int, long>[] changes;

    /// <exception cref="FormatException"/>
    public PosixZoneRule(string text)
    {
        if (RuleRegex().Match(text) is not { Success: true, Groups: var parts })
            throw new FormatException($"'{text}' is not a time zone rule.");
        // POSIX counts offsets westwards.
        standardOffset = -ParseTicks(parts["standard"].Value);
        daylightOffset = parts["daylight"].Success
            ? -ParseTicks(parts["daylight"].Value)
            : standardOffset + TimeSpan.TicksPerHour;
        changes = [.. parts["change"].Captures.Select(change => ParseChange(change.Value))];
    }

    public long GetOffsetTicks(long utcTicks)
    {
        if (changes is not [var start, var end])
            return standardOffset;
        var year = new DateTime(Math.Clamp(utcTicks + standardOffset, 0, ZoneClock.MaxSupportedTicks)).Year;
        var from = start(year) - standardOffset;
        var until = end(year) - daylightOffset;
        var isDaylight = from < until ? utcTicks >= from && utcTicks < until : utcTicks >= from || utcTicks < until;
        return isDaylight ? daylightOffset : standardOffset;
    }

    private static Func<int, long> ParseChange(string text)
    {
        var parts = text.Split('/');
        var time = ParseTicks(parts.ElementAtOrDefault(1) ?? "2");
        var numbers = ParseNumbers(parts[0].TrimStart('M', 'J'), '.');
        return year => (GetDayNumber(year) * TimeSpan.TicksPerDay) + time;

        int GetDayNumber(int year)
        {
            if (numbers is [var month, var week, var weekday])
            {
                var first = new DateOnly(year, month, 1);
                var days = ((weekday - (int)first.DayOfWeek + 7) % 7) + (7 * (week - 1));
                return first.DayNumber + (days < DateTime.DaysInMonth(year, month) ? days : days - 7);
            }

            // A day with J counts from 1 and omits 29 February.
            var isZeroBased = text[0] != 'J' || (numbers[0] >= 60 && DateTime.IsLeapYear(year));
            return new DateOnly(year, 1, 1).DayNumber + numbers[0] - (isZeroBased ? 0 : 1);
        }
    }

    private static long ParseTicks(string text)
    {
        var parts = ParseNumbers(text.TrimStart('+', '-'), ':');
        var time = new TimeSpan(parts[0], parts.ElementAtOrDefault(1), parts.ElementAtOrDefault(2));
        return text[0] == '-' ? -time.Ticks : time.Ticks;
    }

    private static int[] ParseNumbers(string text, char separator) =>
        Array.ConvertAll(text.Split(separator), part => int.Parse(part, CultureInfo.InvariantCulture));

    [GeneratedRegex(
        $"^{Name}(?<standard>{Time})({Name}(?<daylight>{Time})?(,(?<change>{Day}(/{Time})?)){{2}})?$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex RuleRegex();
}
