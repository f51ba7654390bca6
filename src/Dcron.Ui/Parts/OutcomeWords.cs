namespace Dcron.Ui.Parts;

/// <summary>The display names and colours of outcomes.</summary>
internal static class OutcomeWords
{
    /// <summary>The class is defined in <c>ui.css</c>.</summary>
    public static string Kind(Outcome? outcome) =>
        outcome switch
        {
            null => "run",
            Outcome.Succeeded => "ok",
            Outcome.Failed or Outcome.TimedOut => "bad",
            Outcome.Lost => "lost",
            Outcome.Cancelled => "stopped",
            _ => "skip",
        };

    public static string Kind(Outcome? outcome, string? reason) =>
        StoredReason.IsMark(outcome, reason) ? "marked" : Kind(outcome);

    public static string Name(Outcome? outcome, string? reason) =>
        StoredReason.IsMark(outcome, reason) ? "Marked" : Name(outcome);

    public static string Name(Outcome? outcome) =>
        outcome switch
        {
            null => "Running",
            Outcome.TimedOut => "Timed out",
            { } ended => ended.ToString(),
        };
}
