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
        StoredReason.IsMarkedSucceeded(outcome, reason) ? "marked" : GetCssClass(outcome);

    public static string GetDisplayName(Outcome? outcome, string? reason) =>
        StoredReason.IsMarkedSucceeded(outcome, reason) ? "Marked" : GetDisplayName(outcome);

    public static string GetDisplayName(Outcome? outcome) =>
        outcome switch
        {
            null => "Running",
            Outcome.TimedOut => "Timed out",
            { } ended => ended.ToString(),
        };
}
