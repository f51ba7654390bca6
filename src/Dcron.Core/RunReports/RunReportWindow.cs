using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Schedules;

namespace Dcron.Core.RunReports;

/// <summary>A past time range, from <paramref name="From"/> (inclusive) to <paramref name="To"/> (exclusive).</summary>
/// <param name="Title">The display name, such as <c>Since Friday</c>.</param>
/// <param name="Zone">The time zone in which the range is parsed and its times are shown.</param>
public sealed record RunReportWindow(string Title, DateTimeOffset From, DateTimeOffset To, ZoneClock Zone)
{
    public const string DefaultRangeText = "last night";
    public const string ExampleRangesText = "'last night', 'since Friday', 'yesterday', '12h' or '22:00 to 06:00'";

    internal const int MaxDays = 366;

    private const int MaxTextLength = 100;

    /// <summary>The whole second before the first possible due time in the range.</summary>
    public DateTimeOffset SecondBeforeStart => JobState.TruncateToSecond(From.AddTicks(-1));

    /// <summary>The last possible due time in the range.</summary>
    public DateTimeOffset LastIncludedSecond => JobState.TruncateToSecond(To.AddTicks(-1));

    /// <summary>The range as absolute UTC timestamps, for links.</summary>
    public string UtcRangeText => $"{Instants.Format(From)} to {Instants.Format(To)}";

    public string DisplayRange => $"{FormatTime(From)} to {FormatTime(To)}, {Zone.Id}";

    public string FormatTime(DateTimeOffset at) => Zone.ToLocal(at).ToString("ddd d MMM HH:mm");

    /// <param name="problem">The error message if parsing fails, without a final period.</param>
    public static bool TryParse(
        string words,
        DateTimeOffset now,
        ZoneClock zone,
        [NotNullWhen(true)] out RunReportWindow? window,
        [NotNullWhen(false)] out string? problem
    )
    {
        var text = string.Join(' ', words.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        text =
            text.Length == 0 ? DefaultRangeText
            : text.Length > MaxTextLength ? Excerpt.TakeWholeCharacters(text, MaxTextLength) + "..."
            : text;
        window = null;
        now = JobState.TruncateToSecond(now);
        if (new TimeRangeParser(now, zone).Parse(text.ToLowerInvariant()) is not var (from, to))
        {
            problem = text.All(char.IsAsciiDigit)
                ? $"{text} has no unit; use {text}m, {text}h or {text}d"
                : $"'{text}' is not a valid time range; try {ExampleRangesText}";
            return false;
        }

        problem =
            from > now ? $"'{text}' is in the future"
            : to < from ? $"'{text}' ends before it begins"
            : (Instants.Earlier(to, now) - from).TotalDays > MaxDays
                ? $"'{text}' is longer than a year; choose a shorter time range"
            : null;
        if (problem is not null)
            return false;
        var title = TimeRangeParser.FormatTitle(text.ToLowerInvariant());
        window = new RunReportWindow(title, from, Instants.Earlier(to, now), zone);
        return true;
    }
}

/// <summary>Selects the due times of a run report. A null filter matches everything.</summary>
public sealed record RunReportQuery(RunReportWindow Window)
{
    public JobLabel? Label { get; init; }

    /// <summary>Name or email address, case-insensitive.</summary>
    public string? Owner { get; init; }

    /// <summary>The label and owner filters as text. Empty if the report covers all jobs.</summary>
    public string FilterDescription => string.Join(", ", new[] { Label?.ToString(), Owner }.OfType<string>());

    public bool MatchesJob(JobDefinition job) =>
        Label?.IsSetOn(job) != false
        && (Owner is null || MatchesOwner(job.Owner.Name) || MatchesOwner(job.Owner.Email));

    private bool MatchesOwner(string text) => text.Equals(Owner, StringComparison.OrdinalIgnoreCase);
}
