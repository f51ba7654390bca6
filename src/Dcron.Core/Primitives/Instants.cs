namespace Dcron.Core.Primitives;

/// <summary>Parses RFC 3339 timestamps with any offset, and formats them in UTC.</summary>
public static partial class Instants
{
    /// <summary>How far a lost node's clock may have been ahead. An attempt on it counts as not started only if its
    /// start time is more than this after the node stopped.</summary>
    public static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(1);

    /// <summary>Formats the instant in whole seconds, such as <c>2026-11-24T07:00:00Z</c>.</summary>
    public static string Format(DateTimeOffset at) =>
        string.Create(CultureInfo.InvariantCulture, $"{at.UtcDateTime:s}Z");

    public static string FormatWithMilliseconds(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Omits trailing zeros in the fraction.</summary>
    public static string FormatWithFullPrecision(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);

    /// <summary>Also accepts a space or a lower-case <c>t</c> between date and time, and any number of fractional
    /// digits, of which seven are used. The offset is required, because the meaning would otherwise depend on the
    /// machine.</summary>
    public static bool TryParse(string? text, out DateTimeOffset at)
    {
        at = default;
        if (text is null || TimestampRegex().Match(text) is not { Success: true } shape)
            return false;
        // .NET accepts 24:00, but RFC 3339 does not, and earlier releases could not read a schedule that contains it.
        if (shape.Groups["time"].ValueSpan.StartsWith("24"))
            return false;
        var fraction = shape.Groups["fraction"].Value;
        var offset = shape.Groups["offset"].Value is "Z" or "z" ? "+00:00" : shape.Groups["offset"].Value;
        return DateTimeOffset.TryParseExact(
            $"{shape.Groups["date"].Value}T{shape.Groups["time"].Value}.{fraction[..Math.Min(7, fraction.Length)]}{offset}",
            "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz",
            CultureInfo.InvariantCulture,
            DateTimeStyles.AdjustToUniversal,
            out at
        );
    }

    /// <summary>Whether the text has the syntax of a timestamp, even if the date does not exist.</summary>
    public static bool HasTimestampSyntax(string text) => TimestampRegex().IsMatch(text);

    /// <summary>Like <see cref="TryParse"/>, but only for the years 1970 to 9000, so that date arithmetic cannot
    /// overflow.</summary>
    public static bool TryParseInSafeRange(string? text, out DateTimeOffset at) =>
        TryParse(text, out at) && at.Year is >= 1970 and <= 9000;

    public static DateTimeOffset Earlier(DateTimeOffset a, DateTimeOffset b) => a < b ? a : b;

    public static DateTimeOffset Later(DateTimeOffset a, DateTimeOffset b) => a > b ? a : b;

    /// <summary>The earliest non-null value, or null if there is none.</summary>
    public static DateTimeOffset? Earliest(params ReadOnlySpan<DateTimeOffset?> instants)
    {
        DateTimeOffset? earliest = null;
        foreach (var instant in instants)
            if (instant is { } at && (earliest is null || at < earliest))
                earliest = at;
        return earliest;
    }

    /// <summary>The latest non-null value, or null if there is none.</summary>
    public static DateTimeOffset? Latest(params ReadOnlySpan<DateTimeOffset?> instants)
    {
        DateTimeOffset? latest = null;
        foreach (var instant in instants)
            if (instant is { } at && (latest is null || at > latest))
                latest = at;
        return latest;
    }

    [GeneratedRegex(
        @"^(?<date>\d{4}-\d\d-\d\d)[Tt ](?<time>\d\d:\d\d:\d\d)(\.(?<fraction>\d+))?(?<offset>[Zz]|[+-]\d\d:\d\d)$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex TimestampRegex();
}
