using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>One cron field, parsed by Dkron's rules and converted to Dcron's syntax.</summary>
/// <param name="Text">The field in Dcron's syntax.</param>
/// <param name="IsWildcard">Whether it contains <c>*</c> or <c>?</c> without a step. Such a day field defers to the other
/// day field.</param>
internal readonly record struct DkronCronField(string Text, bool IsWildcard)
{
    public static readonly Bounds[] FieldBounds =
    [
        new(0, 59, []),
        new(0, 59, []),
        new(0, 23, []),
        new(1, 31, []),
        new(1, 12, ["", "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"]),
        new(0, 6, ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"]),
    ];

    /// <exception cref="FormatException">The field is invalid. The message matches Dkron's.</exception>
    public static DkronCronField Read(string field, Bounds bounds)
    {
        var items = new List<string>();
        var star = false;
        foreach (var item in field.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var (text, isStar) = ReadItem(item, bounds);
            star |= isStar;
            items.Add(text);
        }

        if (items.Count == 0)
            throw new FormatException($"no value in '{field}'");
        return new DkronCronField(items.Contains("*") ? "*" : string.Join(',', items), star);
    }

    private static (string Text, bool IsStar) ReadItem(string item, Bounds bounds)
    {
        var parts = item.Split('/');
        if (parts.Length > 2)
            throw new FormatException($"too many slashes: {item}");
        var ends = parts[0].Split('-');
        var star = ends[0] is "*" or "?";
        if (ends.Length > 2)
            throw new FormatException($"too many hyphens: {item}");
        var start = star ? bounds.Min : ParseValue(ends[0], bounds);
        var end =
            star ? bounds.Max
            : ends.Length == 2 ? ParseValue(ends[1], bounds)
            : start;
        var step = 1;
        if (parts.Length == 2)
        {
            step = ParseValue(parts[1], bounds with { Names = [] });
            if (!star && ends.Length == 1)
                end = bounds.Max;
        }

        if (start < bounds.Min)
            throw new FormatException($"beginning of range ({start}) below minimum ({bounds.Min}): {item}");
        if (end > bounds.Max)
            throw new FormatException($"end of range ({end}) above maximum ({bounds.Max}): {item}");
        if (start > end)
            throw new FormatException($"beginning of range ({start}) beyond end of range ({end}): {item}");
        if (step == 0)
            throw new FormatException($"step of range should be a positive number: {item}");
        return (FormatRange(start, end, step, star, bounds), star && step == 1);
    }

    private static string FormatRange(int start, int end, int step, bool star, Bounds bounds)
    {
        if (star && step == 1)
            return "*";
        // A step larger than the range selects only the first value.
        if (start == end || step > end - start)
            return FormatNumber(start);
        if (step == 1)
            return $"{FormatNumber(start)}-{FormatNumber(end)}";
        return star ? $"*/{FormatNumber(step)}" : $"{FormatNumber(start)}-{FormatNumber(end)}/{FormatNumber(step)}";
    }

    private static int ParseValue(string text, Bounds bounds)
    {
        var named = Array.FindIndex(bounds.Names, name =>
            name.Length > 0 && name.Equals(text, StringComparison.OrdinalIgnoreCase)
        );
        if (named >= 0)
            return named;
        if (!int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            throw new FormatException(
                $"failed to parse int from {text}: strconv.Atoi: parsing \"{text}\": invalid syntax"
            );
        return number >= 0 ? number : throw new FormatException($"negative number ({number}) not allowed: {text}");
    }

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);

    /// <param name="Names">Indexed by value. Empty for a value without a name.</param>
    internal readonly record struct Bounds(int Min, int Max, string[] Names);
}
