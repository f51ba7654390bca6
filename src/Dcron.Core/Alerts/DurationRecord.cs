using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Alerts;

/// <summary>The default duration limit for a job without <c>expect.runsAtMost</c>: far longer than its longest successful run.</summary>
public static class DurationRecord
{
    /// <summary>Runs up to this duration never exceed the limit.</summary>
    public static readonly TimeSpan Shortest = TimeSpan.FromMinutes(1);

    private const int Factor = 3, LeastSamples = 5;
    private const string Comparison = "its longest successful run took", Outlasted = "three later runs have become due";

    // A short job can easily take several times as long on a busy machine.
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    /// <summary>Why a run of this duration exceeds the limit, or null if it does not. With too few samples, the limit comes from the schedule.</summary>
    public static string? WhyExceeded(JobDefinition job, Durations? durations, TimeSpan? length, DateTimeOffset now)
    {
        if (durations is not { Longest: var longest } known || length is not { } ran || ran <= Shortest || ran <= Factor * longest) return null;
        string? why;
        if (known.Samples >= LeastSamples) why = ran > longest + Margin ? $"{Comparison} {AlertWords.Rounded(longest)}" : null;
        else why = DueTimes.AreOutlasted(job, now - ran, now) ? Outlasted : null;
        return why is null ? null : $"it was still running after {AlertWords.Rounded(ran)}; {why}";
    }

    internal static bool Raised(Alert alert) => alert.Kind == AlertKind.TooLong
        && (alert.Cause.Contains(Comparison, StringComparison.Ordinal) || alert.Cause.EndsWith(Outlasted, StringComparison.Ordinal));
}
