using System.Globalization;
using System.Text.RegularExpressions;
using Dcron.Chaos.Checker;

namespace Dcron.Chaos.Failover;

internal sealed record LogLine(DateTimeOffset At, string Node, string Text)
{
    public override string ToString() => $"{At.ToLocalTime():HH:mm:ss.fff} {Node} {Text}";
}

/// <summary>Parses node logs, whose lines begin with the local time of day in milliseconds.</summary>
internal static partial class NodeLog
{
    private const int TimeLength = 12;

    /// <param name="near">A time within 12 hours of every line, which determines their date.</param>
    public static IEnumerable<LogLine> Parse(string node, IEnumerable<string> lines, DateTimeOffset near)
    {
        foreach (var line in lines)
        {
            // Stack trace lines have no timestamp.
            if (
                line.Length <= TimeLength
                || !TimeOnly.TryParseExact(
                    line[..TimeLength],
                    "HH:mm:ss.fff",
                    CultureInfo.InvariantCulture,
                    DateTimeStyles.None,
                    out var time
                )
            )
                continue;
            yield return new LogLine(ToNearestDate(time, near), node, line[TimeLength..].Trim());
        }
    }

    /// <summary>Returns the terms whose start is logged in the lines.</summary>
    public static IEnumerable<TermBegan> FindTerms(IEnumerable<LogLine> lines) =>
        from line in lines
        let match = TermBeganPattern().Match(line.Text)
        where match.Success
        select new TermBegan(line.At, long.Parse(match.Groups["term"].Value), line.Node);

    /// <summary>
    /// The time from <paramref name="since"/> until the first term above <paramref name="before"/> began, or null if
    /// none did.
    /// </summary>
    public static TimeSpan? GetTimeToNewTerm(IEnumerable<LogLine> lines, long before, DateTimeOffset since) =>
        lines
            .Where(l =>
                l.At >= since
                && TermBeganPattern().Match(l.Text) is { Success: true } match
                && long.Parse(match.Groups["term"].Value) > before
            )
            .Select(l => (TimeSpan?)(l.At - since))
            .Min();

    private static DateTimeOffset ToNearestDate(TimeOnly time, DateTimeOffset near)
    {
        var local = near.ToLocalTime();
        var at = new DateTimeOffset(DateOnly.FromDateTime(local.DateTime).ToDateTime(time), local.Offset);
        if (at - near > TimeSpan.FromHours(12))
            return at.AddDays(-1);
        return near - at > TimeSpan.FromHours(12) ? at.AddDays(1) : at;
    }

    [GeneratedRegex(
        @"\bTerm (?<term>\d+) began on node ",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        1000
    )]
    private static partial Regex TermBeganPattern();
}
