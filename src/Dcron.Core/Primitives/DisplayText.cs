namespace Dcron.Core.Primitives;

/// <summary>Formats text for messages, logs and terminals.</summary>
public static class DisplayText
{
    /// <summary>Formats a count with its noun, such as <c>1 job</c> or <c>2 jobs</c>.</summary>
    public static string Pluralize(long count, string singular, string? plural = null) =>
        $"{count} {(count == 1 ? singular : plural ?? singular + "s")}";

    /// <summary>Prevents untrusted text from forging a log line or moving a terminal's cursor.</summary>
    public static string ReplaceControlCharacters(this string text, char replacement = ' ') =>
        text.Any(char.IsControl) ? string.Concat(text.Select(c => char.IsControl(c) ? replacement : c)) : text;

    public static string KeepFirst(this string text, int length) => text[..Math.Min(text.Length, length)];

    /// <summary>A relative time in one rounded unit, such as <c>in 4 min</c> or <c>2 h ago</c>.</summary>
    public static string FormatRelative(DateTimeOffset at, DateTimeOffset now)
    {
        var seconds = (long)(at - now).Duration().TotalSeconds;
        if (seconds == 0)
            return "now";
        var (unit, name) = seconds switch
        {
            < 100 => (1, "s"),
            < 100 * 60 => (60, "min"),
            < 48 * 3600 => (3600, "h"),
            _ => (86400, "d"),
        };
        var away = FormattableString.Invariant($"{(seconds + (unit / 2)) / unit} {name}");
        return at > now ? $"in {away}" : $"{away} ago";
    }
}
