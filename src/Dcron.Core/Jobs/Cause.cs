namespace Dcron.Core.Jobs;

/// <summary>Why a job did not run for a due time, as it is told to all that comes after it: the first thing that went another way, however far up the chain.</summary>
/// <param name="Text">Such as <c>'transform' failed</c>.</param>
public sealed record Cause(string Text)
{
    /// <summary>Something of the chain has run for this due time.</summary>
    public bool Ran { get; init; }

    /// <summary>
    /// Somebody has ordered it, by a calendar, a pause, an edit, or there was nothing to do. Such a due time is accounted for and stands in no
    /// list of executions, as one that a schedule skips.
    /// </summary>
    public bool Expected { get; init; }

    /// <summary>An execution of a parent ended in a way that the job does not run after.</summary>
    public static Cause Of(JobId parent, Outcome outcome) => new($"'{parent}' {Verb(outcome)}") { Ran = true, Expected = outcome == Outcome.Succeeded };

    /// <summary>The job itself could not run, for a reason of its own.</summary>
    public static Cause Skipped(JobId job, string reason) => new($"'{job}' was skipped{(reason.Length > 0 ? $" ({reason})" : "")}");

    private static string Verb(Outcome outcome) => outcome switch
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
