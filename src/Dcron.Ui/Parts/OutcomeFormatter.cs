namespace Dcron.Ui.Parts;

/// <summary>The display names and colours of outcomes.</summary>
internal static class OutcomeFormatter
{
    /// <summary>The class is defined in <c>ui.css</c>.</summary>
    public static string GetCssClass(Outcome? outcome) =>
        outcome switch
        {
            null => "run",
            Outcome.Succeeded => "ok",
            Outcome.Failed or Outcome.TimedOut => "bad",
            Outcome.Lost => "lost",
            Outcome.Cancelled => "stopped",
            _ => "skip",
        };

    public static string GetCssClass(Outcome? outcome, string? reason) =>
        StatusWords.ForOutcome(outcome, reason) switch
        {
            StatusWords.Marked => "marked",
            StatusWords.DidNotRun => "warn",
            _ => GetCssClass(outcome),
        };

    public static string GetDisplayName(Outcome? outcome, string? reason = null) =>
        StoredReason.IsMarkedSucceeded(outcome, reason)
            ? "Marked"
            : StatusWords.ForOutcome(outcome, reason).Capitalize();
}
