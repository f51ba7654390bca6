using System.Globalization;
using System.Text.RegularExpressions;

namespace Dcron.Core.Primitives;

/// <summary>Instants as people and programs write them: RFC 3339, read with any offset and written in UTC.</summary>
public static partial class Instants
{
    /// <summary>In whole seconds, as <c>2026-11-24T07:00:00Z</c>.</summary>
    public static string Text(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>With three digits of the second.</summary>
    public static string TextInMilliseconds(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>With what it has of a second.</summary>
    public static string ExactText(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);

    /// <summary>
    /// A blank or a small <c>t</c> may part date and time, and a second may have any number of digits, of which seven count. A text without
    /// an offset is refused: it would mean something else on every machine.
    /// </summary>
    public static bool TryParse(string? text, out DateTimeOffset at)
    {
        at = default;
        if (text is null || Shape().Match(text) is not { Success: true } shape) return false;
        var fraction = shape.Groups["fraction"].Value;
        var offset = shape.Groups["offset"].Value is "Z" or "z" ? "+00:00" : shape.Groups["offset"].Value;
        return DateTimeOffset.TryParseExact(
            $"{shape.Groups["date"].Value}T{shape.Groups["time"].Value}.{fraction[..Math.Min(7, fraction.Length)]}{offset}",
            "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out at);
    }

    /// <summary>Whether the text is written like an instant, also of a day that does not exist.</summary>
    public static bool HasShape(string text) => Shape().IsMatch(text);

    /// <summary>As <see cref="TryParse"/>, between the years 1970 and 9000, so that it can be reckoned with from there.</summary>
    public static bool TryParseNear(string? text, out DateTimeOffset at) => TryParse(text, out at) && at.Year is >= 1970 and <= 9000;

    public static DateTimeOffset Earlier(DateTimeOffset a, DateTimeOffset b) => a < b ? a : b;

    public static DateTimeOffset Later(DateTimeOffset a, DateTimeOffset b) => a > b ? a : b;

    /// <summary>Of those that are instants; null: none is.</summary>
    public static DateTimeOffset? Earliest(params ReadOnlySpan<DateTimeOffset?> instants)
    {
        DateTimeOffset? earliest = null;
        foreach (var instant in instants)
            if (instant is { } at && (earliest is null || at < earliest)) earliest = at;
        return earliest;
    }

    /// <summary>Of those that are instants; null: none is.</summary>
    public static DateTimeOffset? Latest(params ReadOnlySpan<DateTimeOffset?> instants)
    {
        DateTimeOffset? latest = null;
        foreach (var instant in instants)
            if (instant is { } at && (latest is null || at > latest)) latest = at;
        return latest;
    }

    [GeneratedRegex(
        @"^(?<date>\d{4}-\d\d-\d\d)[Tt ](?<time>\d\d:\d\d:\d\d)(\.(?<fraction>\d+))?(?<offset>[Zz]|[+-]\d\d:\d\d)$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant, Timeout.Infinite)]
    private static partial Regex Shape();
}
