using System.Collections.Immutable;

namespace Dcron.Chaos.Workload;

/// <summary>
/// A calendar with one recurring window, simple enough to compute without Dcron's code. It covers the first
/// <paramref name="Length"/> seconds of every <paramref name="Period"/> seconds of Unix time, shifted by
/// <paramref name="Offset"/>.
/// </summary>
/// <param name="Blackout">If true, the calendar applies to jobs with the label <see cref="Label"/>. Otherwise it
/// applies to jobs that reference it.</param>
internal sealed record Exclusion(string Calendar, string Start, int Period, int Offset, int Length, bool Blackout)
{
    /// <summary>The label of jobs that a blackout applies to. Its value is the calendar's name.</summary>
    public const string Label = "freeze";

    public static readonly Exclusion EverySecondMinute = new(
        "second-minutes",
        "0 */2 * * * *",
        120,
        0,
        60,
        Blackout: false
    );
    public static readonly Exclusion QuarterOfMinute = new("quarters", "30 * * * * *", 60, 30, 15, Blackout: true);

    public static readonly ImmutableArray<Exclusion> All = [EverySecondMinute, QuarterOfMinute];

    public bool Covers(DateTimeOffset due) => (due.ToUnixTimeSeconds() - Offset) % Period < Length;

    /// <summary>Builds the calendar document for the API.</summary>
    public object ToDocument() =>
        new
        {
            windows = new[] { new { start = Start, duration = $"{Length}s" } },
            blackout = Blackout,
            appliesTo = Blackout ? new { labels = new Dictionary<string, string> { [Label] = Calendar } } : null,
        };
}
