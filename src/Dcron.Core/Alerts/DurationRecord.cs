using Dcron.Core.Jobs;

namespace Dcron.Core.Alerts;

/// <summary>The default limit for a job without <c>expect.runsAtMost</c>: far longer than it has ever needed to succeed.</summary>
public static class DurationRecord
{
    /// <summary>A short job that meets a busy machine easily takes several times as long.</summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    private const int Factor = 3, LeastSamples = 5;
    private const string Comparison = "its longest successful run took";

    /// <returns>Null: too few runs are known.</returns>
    public static TimeSpan? Of(Durations durations) => durations.Samples < LeastSamples ? null : durations.Longest;

    public static bool IsExceeded(TimeSpan? record, TimeSpan? length) => length > Factor * record && length > record + Margin;

    internal static string Describe(TimeSpan record, TimeSpan length) =>
        $"it was still running after {AlertWords.Rounded(length)}; {Comparison} {AlertWords.Rounded(record)}";

    internal static bool Raised(Alert alert) => alert.Kind == AlertKind.TooLong && alert.Cause.Contains(Comparison, StringComparison.Ordinal);
}
