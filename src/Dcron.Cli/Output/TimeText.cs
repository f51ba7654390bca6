using System.Globalization;
using Dcron.Cli.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Cli.Output;

/// <summary>Converts time arguments to RFC 3339 for the server. Accepts RFC 3339, a local date with an optional time,
/// or a duration. The interpretation of a local time is printed, because the argument does not show it.</summary>
internal static class TimeText
{
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(3660);

    private static readonly string[] LocalFormats =
    [
        "yyyy-MM-dd",
        "yyyy-MM-dd HH:mm",
        "yyyy-MM-dd'T'HH:mm",
        "yyyy-MM-dd HH:mm:ss",
        "yyyy-MM-dd'T'HH:mm:ss",
    ];

    /// <returns>Null if the option was not given.</returns>
    /// <exception cref="Failure">The value is not a valid time.</exception>
    public static string? ReadOptionAsRfc3339(ParseResult parsed, Option<string?> option, Terminal terminal) =>
        ToRfc3339(parsed.GetResult(option)?.IdentifierToken?.Value ?? option.Name, parsed.GetValue(option), terminal);

    /// <inheritdoc cref="ReadOptionAsRfc3339"/>
    public static DateTimeOffset? ReadOptionAsInstant(ParseResult parsed, Option<string?> option, Terminal terminal) =>
        ReadOptionAsRfc3339(parsed, option, terminal) is { } text && Instants.TryParse(text, out var at) ? at : null;

    /// <param name="option">The option's name for messages, such as <c>--from</c>.</param>
    /// <param name="ahead">If true, a duration means a future time rather than a past one.</param>
    /// <returns>Null if the text is null.</returns>
    /// <exception cref="Failure">The text is not a valid time.</exception>
    public static string? ToRfc3339(string option, string? text, Terminal terminal, bool ahead = false)
    {
        if (text is null)
            return null;
        if (Instants.TryParse(text, out var at))
            return text.Replace(' ', 'T');
        if (DurationText.TryParse(text, out var span))
        {
            if (span > MaxDuration)
                throw Failure.CreateUsageError($"{option} '{text}' is longer than ten years.");
            return Instants.FormatWithFullPrecision(terminal.Clock.GetUtcNow() + (ahead ? span : -span));
        }

        var culture = CultureInfo.InvariantCulture;
        if (!DateTime.TryParseExact(text, LocalFormats, culture, DateTimeStyles.None, out var local))
        {
            var meaning = ahead ? "from now" : "ago";
            throw Failure.CreateUsageError(
                $"{option} '{text}' is not a valid time. Examples: 2026-12-15, '2026-12-15 08:00', 2026-12-15T08:00:00+01:00, or 2h for two hours {meaning}."
            );
        }

        var zone = terminal.DetectTimeZone().Id is { } id ? TimeZones.Find(id) : null;
        var unnamed = terminal.Clock.LocalTimeZone;
        at = new DateTimeOffset(local, zone?.GetUtcOffset(local) ?? unnamed.GetUtcOffset(local));
        terminal.PrintNote(
            $"{option} {text} is {Instants.Format(at)}, interpreted in the local time zone ({zone?.Id ?? unnamed.Id})."
        );
        return Instants.FormatWithFullPrecision(at);
    }
}
