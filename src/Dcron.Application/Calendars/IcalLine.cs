namespace Dcron.Application.Calendars;

/// <summary>One property of an iCalendar file, with its value trimmed.</summary>
/// <param name="LineNumber">The 1-based number of its first line.</param>
/// <param name="Name">In upper case.</param>
/// <param name="TimeZoneId">The TZID parameter, or null.</param>
internal sealed partial record IcalLine(int LineNumber, string Name, string? TimeZoneId, string Value)
{
    // Long enough for the properties that are used. Longer ones, such as descriptions, are truncated.
    private const int MaxUnfoldedLength = 4096;

    /// <exception cref="IcalException">A line has no value.</exception>
    public static IEnumerable<IcalLine> ReadAll(string text) =>
        Unfold(text).Select(each => Read(each.Line, each.Number));

    private static IcalLine Read(string line, int number)
    {
        var colon = IndexOfValueSeparator(line);
        if (colon < 0)
            throw new IcalException(
                number,
                $"'{Excerpt.TruncateForErrorMessage(line)}' is not a valid iCalendar line; expected NAME:value"
            );
        var head = line[..colon];
        var name = head.Split(';')[0].Trim().ToUpperInvariant();
        var match = ZoneParameterPattern().Match(head);
        var zone = match.Success ? match.Groups["zone"].Value.Trim() : null;
        return new IcalLine(number, name, zone, line[(colon + 1)..].Trim());
    }

    // Skips colons in quoted parameters, such as TZID="(UTC+01:00) Berlin".
    private static int IndexOfValueSeparator(string line)
    {
        var quoted = false;
        for (var i = 0; i < line.Length; i++)
        {
            if (line[i] == '"')
                quoted = !quoted;
            else if (line[i] == ':' && !quoted)
                return i;
        }

        return -1;
    }

    // A line that begins with white space continues the previous one.
    private static IEnumerable<(string Line, int Number)> Unfold(string text)
    {
        string? line = null;
        var start = 1;
        var number = 0;
        foreach (var part in text.ReplaceLineEndings("\n").Split('\n'))
        {
            number++;
            if (part is [' ' or '\t', ..])
            {
                if (line is { Length: < MaxUnfoldedLength })
                    line += part[1..];
                continue;
            }

            if (!string.IsNullOrWhiteSpace(line))
                yield return (line, start);
            line = part;
            start = number;
        }

        if (!string.IsNullOrWhiteSpace(line))
            yield return (line, start);
    }

    [GeneratedRegex(
        """;[ ]*TZID=("(?<zone>[^"]*)"|(?<zone>[^;]*))""",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.IgnoreCase,
        Timeout.Infinite
    )]
    private static partial Regex ZoneParameterPattern();
}

/// <summary>An iCalendar file is invalid at the given line.</summary>
internal sealed class IcalException(int line, string message) : Exception($"line {line}: {message}");
