namespace Dcron.Core.Schedules;

/// <summary>Expands a cron field to its numeric values.</summary>
internal static class CronValues
{
    /// <summary>The alternative number for Sunday, whose canonical value is 0.</summary>
    public const int SundayAsSeven = 7;

    private static readonly string[] MonthNames =
    [
        "",
        "JAN",
        "FEB",
        "MAR",
        "APR",
        "MAY",
        "JUN",
        "JUL",
        "AUG",
        "SEP",
        "OCT",
        "NOV",
        "DEC",
    ];
    private static readonly string[] DayNames = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

    /// <param name="field">In Cronos syntax.</param>
    /// <param name="last">59, 23, 31, 12, or <see cref="SundayAsSeven"/> for the day of the week.</param>
    /// <param name="values">In ascending order. A star yields all values.</param>
    /// <returns>False if the field uses <c>L</c>, <c>W</c>, <c>#</c> or <c>H</c>.</returns>
    public static bool TryExpandField(string field, int first, int last, [NotNullWhen(true)] out int[]? values)
    {
        var found = new SortedSet<int>();
        values = null;
        foreach (var item in field.Split(','))
        {
            var (range, step) = item.Split('/') switch
            {
                [var r] => (r, 1),
                [var r, var s] when TryParseValue(s, last, out var n) => (r, n),
                _ => ("", 0),
            };
            if (step == 0 || !TryParseRange(range, item.Contains('/'), first, last, out var from, out var count))
                return false;
            for (var i = 0; i < count; i += step)
                found.Add(first + ((from - first + i) % GetCycleLength(first, last)));
        }

        values = [.. found];
        return true;
    }

    private static bool TryParseRange(string range, bool stepped, int first, int last, out int from, out int count)
    {
        from = first;
        count = last - first + 1;
        if (range is "*" or "?")
            return true;
        var ends = range.Split('-');
        if (ends.Length > 2 || !TryParseValue(ends[0], last, out from))
            return false;
        if (ends.Length == 1)
        {
            count = stepped ? last - from + 1 : 1;
            return true;
        }

        if (!TryParseValue(ends[1], last, out var to))
            return false;
        // Cronos omits days in a stepped range that wraps around from Sunday as 7, so do not expand such a range.
        if (stepped && to < from && from == last && last == SundayAsSeven)
            return false;
        // A descending range wraps around: 22-2 runs from late evening to early morning.
        count = to >= from ? to - from + 1 : GetCycleLength(first, last) - (from - to) + 1;
        return true;
    }

    // The number of distinct values before the field wraps around.
    private static int GetCycleLength(int first, int last) => last == SundayAsSeven ? 7 : last - first + 1;

    public static bool TryParseValue(string text, int last, out int number)
    {
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number))
            return true;
        var names =
            last == SundayAsSeven ? DayNames
            : last == 12 ? MonthNames
            : [];
        number = Array.IndexOf(names, text.ToUpperInvariant());
        return number >= 0;
    }
}
