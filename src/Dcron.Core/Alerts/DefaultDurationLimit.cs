using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Alerts;

/// <summary>The default duration limit for a job without <c>expect.runsAtMost</c>: far longer than its longest
/// successful run.</summary>
public static class DefaultDurationLimit
{
    /// <summary>Runs up to this duration never exceed the limit.</summary>
    public static readonly TimeSpan MinLimit = TimeSpan.FromMinutes(1);

    private const int LongestRunMultiplier = 3,
        MinSamples = 5;
    private const string LongestRunReason = "its longest successful run took",
        LaterRunsDueReason = "three later runs have become due";

    // A short job can easily take several times as long on a busy machine.
    private static readonly TimeSpan MinMarginOverLongestRun = TimeSpan.FromMinutes(5);

    /// <summary>Describes how the run exceeded the limit, or returns null if it did not. If there are too few recorded
    /// durations, the run exceeds the limit only once three further due times have passed.</summary>
    public static string? GetBreachReason(JobDefinition job, Durations? durations, TimeSpan? length, DateTimeOffset now)
    {
        if (durations is not { Longest: var longest } known || length is not { } ran)
            return null;
        if (ran <= MinLimit || ran <= LongestRunMultiplier * longest)
            return null;
        string? why;
        if (known.Samples >= MinSamples)
            why =
                ran > longest + MinMarginOverLongestRun
                    ? $"{LongestRunReason} {AlertFormatter.FormatDuration(longest)}"
                    : null;
        else
            why = DueTimes.HaveThreeDueTimesPassed(job, now - ran, now) ? LaterRunsDueReason : null;
        return why is null ? null : $"it was still running after {AlertFormatter.FormatDuration(ran)}; {why}";
    }

    internal static bool IsDefaultLimitAlert(Alert alert) =>
        alert.Kind == AlertKind.TooLong
        && (
            alert.Cause.Contains(LongestRunReason, StringComparison.Ordinal)
            || alert.Cause.EndsWith(LaterRunsDueReason, StringComparison.Ordinal)
        );
}
