using System.Diagnostics.CodeAnalysis;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Night;

/// <summary>A past time range, from <paramref name="From"/> (inclusive) to <paramref name="To"/> (exclusive).</summary>
/// <param name="Title">The display name, such as <c>Since Friday</c>.</param>
/// <param name="Zone">The time zone in which the range is parsed and its times are shown.</param>
public sealed record NightWindow(string Title, DateTimeOffset From, DateTimeOffset To, TimeZoneInfo Zone)
{
    public const string Default = "last night";
    public const string Examples = "'last night', 'since Friday', 'yesterday', '12h' or '22:00 to 06:00'";

    internal const int MaxDays = 366;

    private const int MaxLength = 100;

    /// <summary>The whole second before the first possible due time in the range.</summary>
    public DateTimeOffset After => JobState.WholeSecond(From.AddTicks(-1));

    /// <summary>The last possible due time in the range.</summary>
    public DateTimeOffset Through => JobState.WholeSecond(To.AddTicks(-1));

    /// <summary>The range as absolute UTC timestamps, for links.</summary>
    public string Exact => $"{Instants.Text(From)} to {Instants.Text(To)}";

    public string Span => $"{Tell(From)} to {Tell(To)}, {Zone.Id}";

    public string Tell(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, Zone).ToString("ddd d MMM HH:mm");

    /// <param name="problem">A sentence without its full stop.</param>
    public static bool TryParse(
        string words, DateTimeOffset now, TimeZoneInfo zone, [NotNullWhen(true)] out NightWindow? window, [NotNullWhen(false)] out string? problem)
    {
        var text = string.Join(' ', words.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        text = text.Length == 0 ? Default : text.Length > MaxLength ? text[..MaxLength] + "..." : text;
        (window, now) = (null, JobState.WholeSecond(now));
        if (new WindowWords(now, zone).Read(text.ToLowerInvariant()) is not var (from, to))
        {
            problem = text.All(char.IsAsciiDigit)
                ? $"{text} has no unit; use {text}m, {text}h or {text}d"
                : $"'{text}' is not a valid time range; try {Examples}";
            return false;
        }

        problem = from > now ? $"'{text}' is in the future"
            : to < from ? $"'{text}' ends before it begins"
            : (Instants.Earlier(to, now) - from).TotalDays > MaxDays ? $"'{text}' is longer than a year; choose a shorter time range"
            : null;
        if (problem is not null) return false;
        window = new NightWindow(WindowWords.Title(text.ToLowerInvariant()), from, Instants.Earlier(to, now), zone);
        return true;
    }
}

/// <summary>Selects the due times of a run report. A null filter matches everything.</summary>
public sealed record NightQuestion(NightWindow Window)
{
    public JobLabel? Label { get; init; }

    /// <summary>Name or email address, case-insensitive.</summary>
    public string? Owner { get; init; }

    /// <summary>The label and owner filters as text. Empty if the report covers all jobs.</summary>
    public string Scope => string.Join(", ", new[] { Label?.ToString(), Owner }.OfType<string>());

    public bool Covers(JobDefinition job) => Label?.IsOn(job) != false && (Owner is null || IsOwner(job.Owner.Name) || IsOwner(job.Owner.Email));

    private bool IsOwner(string text) => text.Equals(Owner, StringComparison.OrdinalIgnoreCase);
}
