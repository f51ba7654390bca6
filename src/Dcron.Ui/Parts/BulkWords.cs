using System.Globalization;

namespace Dcron.Ui.Parts;

/// <summary>What can be done to many jobs at once.</summary>
public enum BulkKind
{
    Run,
    Pause,
    Resume,
    Edit,
    Delete,
}

/// <summary>How it is called, and what it means.</summary>
internal static class BulkWords
{
    public static string Button(BulkKind kind) => kind switch
    {
        BulkKind.Run => "Run now",
        _ => kind.ToString(),
    };

    public static string Title(BulkKind kind, int count) => kind switch
    {
        BulkKind.Run => $"Run {Jobs(count)} now",
        _ => $"{kind} {Jobs(count)}",
    };

    public static string Consequence(BulkKind kind, int count) => (kind, count) switch
    {
        (BulkKind.Run, 1) => "It runs once, beside its schedule. What its overlap policy forbids waits or is skipped.",
        (BulkKind.Run, _) => "Each runs once, beside its schedule. What an overlap policy forbids waits or is skipped.",
        (BulkKind.Pause, 1) => "It is not started until it is resumed. What runs now goes on.",
        (BulkKind.Pause, _) => "None of them is started until it is resumed. What runs now goes on.",
        (BulkKind.Resume, _) => "What fell due meanwhile is settled by the misfire policy of each job: by default the latest of the last hour runs now.",
        (BulkKind.Delete, 1) => "It goes to the trash, from where it can be restored. What runs now goes on, and its history stays.",
        (BulkKind.Delete, _) => "They go to the trash, from where they can be restored. What runs now goes on, and their history stays.",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "This has no words."),
    };

    public static string Jobs(int count) => count == 1 ? "1 job" : count.ToString("N0", CultureInfo.InvariantCulture) + " jobs";
}
