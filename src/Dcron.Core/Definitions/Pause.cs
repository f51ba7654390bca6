namespace Dcron.Core.Definitions;

/// <param name="At">When the pause began.</param>
public sealed record Pause(DateTimeOffset At, string Reason)
{
    /// <summary>The authors of the pauses that the scheduler sets. They are stored, so they never change.</summary>
    public const string RunawayGuardAuthor = "runaway guard",
        FailureGuardAuthor = "failure guard";

    /// <summary>The self-reported name of the author, or empty if none was given.</summary>
    public string By { get; init; } = "";

    /// <summary>When the pause expires, or null if it lasts until the job is resumed.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The ID of the <see cref="PauseRule"/> that pauses the job, or null for the job's own pause.</summary>
    public string? Rule { get; init; }

    /// <summary>Whether an authenticated administrator set the pause. Recorded only for a job's own pause.</summary>
    public bool ByAdministrator { get; init; }

    /// <summary>Whether the scheduler set the pause because of a fault. Such a pause is unintended, so the job counts
    /// as unhealthy.</summary>
    public bool IsAutomatic => Rule is null && By is RunawayGuardAuthor or FailureGuardAuthor;

    /// <summary>
    /// Whether this is the job's own pause and lasts at least until <paramref name="until"/>, where null means
    /// indefinitely.
    /// </summary>
    public bool LastsAtLeastUntil(DateTimeOffset? until) => Rule is null && (Until is null || Until >= until);
}
