using System.Globalization;

namespace Dcron.Application.Dkron;

/// <summary>Go's JSON time format: RFC 3339 with as many fractional digits as needed, and year 1 for "never".</summary>
public static class GoTime
{
    /// <summary>Go's zero time, which means "no time".</summary>
    public const string ZeroTimeText = "0001-01-01T00:00:00Z";

    private const string OffsetFormat = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz";

    private static readonly string[] InputFormats = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", OffsetFormat];

    public static string Format(DateTimeOffset time) => Instants.FormatWithFullPrecision(time);

    /// <summary>Formats in a time zone, or in UTC if it is null. As in Go, a zero offset is written as
    /// <c>Z</c>.</summary>
    public static string Format(DateTimeOffset time, ZoneClock? zone)
    {
        var local = zone is null ? time : zone.ToLocal(time);
        return local.Offset == TimeSpan.Zero
            ? Format(time)
            : local.ToString(OffsetFormat, CultureInfo.InvariantCulture);
    }

    /// <summary>Parses RFC 3339. The zero time becomes null.</summary>
    public static bool TryParse(string text, out DateTimeOffset? time)
    {
        time = null;
        if (!TryParseExact(TruncateFraction(text), InputFormats, out var read))
            return false;
        if (read.Year > 1)
            time = read;
        return true;
    }

    /// <summary>Also accepts the format of HTML date inputs, without seconds, as UTC.</summary>
    public static bool TryParseLoosely(string text, out DateTimeOffset? time)
    {
        if (TryParse(text, out time))
            return true;
        if (!TryParseExact(text, ["yyyy-MM-dd'T'HH:mm"], out var read))
            return false;
        time = read;
        return true;
    }

    // .NET accepts 24:00, but Go does not, and earlier releases could not read a schedule that contains it.
    private static bool TryParseExact(string text, string[] formats, out DateTimeOffset time)
    {
        const DateTimeStyles styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        return DateTimeOffset.TryParseExact(text, formats, CultureInfo.InvariantCulture, styles, out time)
            && !text.Contains("T24", StringComparison.Ordinal);
    }

    // Go writes up to nine fractional digits, but .NET supports only seven.
    private static string TruncateFraction(string text)
    {
        var dot = text.IndexOf('.', StringComparison.Ordinal);
        if (dot < 0)
            return text;
        var end = dot + 1;
        while (end < text.Length && char.IsAsciiDigit(text[end]))
            end++;
        return end - dot > 8 ? text[..(dot + 8)] + text[end..] : text;
    }
}
