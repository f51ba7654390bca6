namespace Dcron.Core.Jobs;

/// <summary>Detects consecutive overlaps. A single overlap is normal, but several in a row mean that the job hangs or
/// never gets to finish.</summary>
public static class OverlapStreak
{
    internal const int MinLength = 3;
    private static readonly string DescriptionPrefix = $"{MinLength} or more runs in a row were";

    /// <summary>Whether the overlap policy skipped or replaced an execution.</summary>
    public static bool IsOverlapResult(Outcome outcome, string reason) =>
        outcome == Outcome.Skipped
            ? StoredReason.IsOverlap(reason)
            : outcome == Outcome.Cancelled && StoredReason.IsReplaced(reason);

    /// <summary>Whether the text came from <see cref="Describe"/>.</summary>
    public static bool IsStreakDescription(string text) => text.StartsWith(DescriptionPrefix, StringComparison.Ordinal);

    /// <param name="last">The job's latest outcomes, newest first.</param>
    /// <returns>Null if the latest outcomes are not a streak.</returns>
    public static string? Describe(LastOutcomeList last)
    {
        if (last.TakeWhile(end => IsOverlapResult(end.Outcome, end.Reason)).Count() < MinLength)
            return null;
        return last[0].Outcome == Outcome.Skipped
            ? $"{DescriptionPrefix} skipped because an earlier run has not finished"
            : $"{DescriptionPrefix} replaced before they finished";
    }
}
