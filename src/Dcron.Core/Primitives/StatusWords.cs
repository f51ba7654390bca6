namespace Dcron.Core.Primitives;

/// <summary>The words in which pages, findings and reports state the result of a run.</summary>
public static class StatusWords
{
    public const string Running = "running",
        Waiting = "waiting",
        Succeeded = "succeeded",
        Marked = "marked as succeeded",
        Failed = "failed",
        TimedOut = "timed out",
        Lost = "lost",
        Cancelled = "cancelled",
        Skipped = "skipped",
        DidNotRun = "did not run",
        NotRecorded = "not recorded";

    /// <param name="reason">Tells an intended skip from a run that was missed. Null if unknown.</param>
    public static string ForOutcome(Outcome? outcome, string? reason = null) =>
        outcome switch
        {
            null => Running,
            Outcome.Succeeded => Succeeded,
            Outcome.Failed => Failed,
            Outcome.TimedOut => TimedOut,
            Outcome.Lost => Lost,
            Outcome.Cancelled => Cancelled,
            _ when StoredReason.IsMarkedSucceeded(outcome, reason) => Marked,
            _ when reason is not null && StoredReason.IsUpstreamFailure(reason) => DidNotRun,
            _ => reason is null || StoredReason.IsIntendedSkip(reason) ? Skipped : DidNotRun,
        };
}
