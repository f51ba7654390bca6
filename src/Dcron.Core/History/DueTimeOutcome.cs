namespace Dcron.Core.History;

/// <summary>An execution's <see cref="Outcome"/>, or why a due time has none. The API returns these names.</summary>
public enum DueTimeOutcome
{
    /// <summary>There is no record, which indicates a fault.</summary>
    Unknown,
    Succeeded = Outcome.Succeeded,
    Failed = Outcome.Failed,
    TimedOut = Outcome.TimedOut,
    Cancelled = Outcome.Cancelled,
    Lost = Outcome.Lost,
    Skipped = Outcome.Skipped,

    /// <summary>Armed or running.</summary>
    Open = 100,

    /// <summary>Not planned yet.</summary>
    Pending,

    /// <summary>Deleted by history retention.</summary>
    Trimmed,
}
