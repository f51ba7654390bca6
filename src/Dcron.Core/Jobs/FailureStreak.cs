namespace Dcron.Core.Jobs;

/// <summary>Counts the executions that failed, timed out or were lost since the last success. Skips and kills change
/// nothing.</summary>
public static class FailureStreak
{
    public static bool IsFailure(Outcome outcome) => outcome is Outcome.Failed or Outcome.TimedOut or Outcome.Lost;

    public static int ApplyOutcome(int failures, Outcome outcome) =>
        outcome switch
        {
            Outcome.Succeeded => 0,
            _ when IsFailure(outcome) && failures < int.MaxValue => failures + 1,
            _ => failures,
        };

    /// <summary>Derives the count from the stored outcomes, for data from releases that did not store it.</summary>
    public static int CountFromOutcomes(LastOutcomeList last, RecentOutcomes recent)
    {
        var failures = 0;
        // The first release kept only the last outcomes.
        if (recent.Count < last.Count)
            for (var i = last.Count - 1; i >= 0; i--)
                failures = ApplyOutcome(failures, last[i].Outcome);
        else
            for (var i = recent.Count - 1; i >= 0; i--)
                failures = ApplyOutcome(failures, recent[i]);
        return failures;
    }
}
