namespace Dcron.Core.Jobs;

/// <summary>
/// Why a job did not run for a due time: the root cause, however far upstream. It is passed on to all dependent jobs.
/// </summary>
/// <param name="Text">Such as <c>'transform' failed</c>.</param>
public sealed record Cause(string Text)
{
    /// <summary>Whether any job of the workflow ran for this due time.</summary>
    public bool Ran { get; init; }

    /// <summary>Whether the skip is intentional: caused by a calendar, a pause or an edit, or there was nothing to do.
    /// Such a due time is accounted for, but not listed as an execution.</summary>
    public bool Expected { get; init; }

    /// <summary>An upstream job ended with an outcome that does not trigger this job.</summary>
    public static Cause FromUpstreamOutcome(JobId parent, Outcome outcome) =>
        new($"'{parent}' {DescribeOutcome(outcome)}") { Ran = true, Expected = outcome == Outcome.Succeeded };

    /// <summary>The job was skipped for a reason of its own, not because of an upstream job.</summary>
    public static Cause FromSkip(JobId job, string reason) =>
        new($"'{job}' was skipped{(reason.Length > 0 ? $" ({reason})" : "")}");

    private static string DescribeOutcome(Outcome outcome) =>
        outcome switch
        {
            Outcome.Succeeded => "succeeded",
            Outcome.Failed => "failed",
            Outcome.TimedOut => "timed out",
            Outcome.Cancelled => "was cancelled",
            Outcome.Lost => "was lost",
            Outcome.Skipped => "was skipped",
            _ => throw new InvalidOperationException($"Unknown outcome {outcome}."),
        };
}
