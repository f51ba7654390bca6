namespace Dcron.Ui.Parts;

/// <summary>An action that can be applied to several jobs at once.</summary>
public enum BulkKind
{
    Run,
    Pause,
    Resume,
    Edit,
    Delete,
}

/// <summary>Labels and descriptions of bulk actions.</summary>
internal static class BulkActionFormatter
{
    public static string GetButtonLabel(BulkKind kind) => kind == BulkKind.Run ? "Run now" : kind.ToString();

    public static string GetDialogTitle(BulkKind kind, int count) =>
        kind == BulkKind.Run ? $"Run {FormatJobCount(count)} now" : $"{kind} {FormatJobCount(count)}";

    public static string DescribeEffect(BulkKind kind, int count) =>
        (kind, count) switch
        {
            (BulkKind.Run, 1) =>
                "The job runs once, in addition to its schedule. If it is already running, its overlap policy "
                    + "applies: by default, another copy starts.",
            (BulkKind.Run, _) =>
                "Each job runs once, in addition to its schedule. If it is already running, its overlap policy "
                    + "applies: by default, another copy starts.",
            (BulkKind.Pause, 1) => "The job is not scheduled until you resume it. Running executions continue.",
            (BulkKind.Pause, _) => "These jobs are not scheduled until you resume them. Running executions continue.",
            (BulkKind.Resume, _) =>
                "Missed runs follow each job's misfire policy. By default, the latest one missed in the last hour starts now.",
            (BulkKind.Delete, 1) =>
                "The job moves to the trash, where you can restore it. Running executions continue, and its history is kept.",
            (BulkKind.Delete, _) =>
                "The jobs move to the trash, where you can restore them. Running executions continue, and their history is kept.",
            _ => throw new ArgumentOutOfRangeException(
                nameof(kind),
                kind,
                "No description is defined for this action."
            ),
        };

    public static string FormatJobCount(int count) =>
        count == 1 ? "1 job" : count.ToString("N0", CultureInfo.InvariantCulture) + " jobs";
}
