using Dcron.Core.Identity;

namespace Dcron.Core.Changes;

/// <summary>Identifies a change and its author.</summary>
/// <param name="By">The author's name, or empty if none was given.</param>
/// <param name="Title">Empty to derive the title from the steps.</param>
public sealed record ChangeHeader(string Id, Caller Caller, string By, DateTimeOffset At, string Title = "");

/// <summary>The progress of a bulk change or an undo.</summary>
/// <param name="RunId">Distinguishes undo attempts that were started on different nodes.</param>
public sealed record ChangeProgress(string RunId, int Count)
{
    public const int MaxStoredRemarks = 50;

    /// <summary>The number of steps with a result. It stays below <see cref="Count"/> if the change was
    /// stopped.</summary>
    public int Answered { get; init; }

    public int Done { get; init; }

    public bool IsOver { get; init; }

    public ImmutableArray<Remark> Refused { get; init; } = [];

    public ImmutableArray<Remark> LeftOut { get; init; } = [];

    public ImmutableArray<string> Unreached { get; init; } = [];

    public int EstimatedBytes => 64 + (3 * TextLength);

    private int TextLength =>
        Refused.Concat(LeftOut).Sum(remark => 8 + remark.Thing.Length + remark.Text.Length)
        + Unreached.Sum(node => node.Length);

    /// <summary>A copy for storage. Only the reply to the original request has the full lists.</summary>
    public ChangeProgress TruncateForStorage() =>
        this with
        {
            Refused = Truncate(Refused),
            LeftOut = Truncate(LeftOut),
            Unreached = [.. Unreached.Take(MaxStoredRemarks)],
        };

    private static ImmutableArray<Remark> Truncate(ImmutableArray<Remark> remarks) =>
        [.. remarks.Take(MaxStoredRemarks).Select(remark => remark with { Text = Excerpt.Truncate(remark.Text, 300) })];
}

/// <summary>A recorded change without its steps. It holds no values of job definitions.</summary>
public sealed record ChangeSummary(ChangeHeader Header)
{
    public string Title { get; init; } = Header.Title;

    /// <summary>The number of jobs, calendars, pauses and drains that it changed.</summary>
    public int Items { get; init; }

    /// <summary>The items that are not reverted yet.</summary>
    public int PendingItems { get; init; }

    /// <summary>The names of the first few items.</summary>
    public ImmutableArray<string> Examples { get; init; } = [];

    public bool IsAboutJobs { get; init; }

    /// <summary>Its steps exceeded <see cref="ChangeHistory.MaxChangeBytes"/> and were discarded.</summary>
    public bool IsTooLarge { get; init; }

    /// <summary>Later changes may be missing from the log, so this may not be its author's latest.</summary>
    public bool PrecedesGap { get; init; }

    public bool IsPartlyReverted { get; init; }

    /// <summary>The progress of a bulk change, or null for any other change.</summary>
    public ChangeProgress? Doing { get; init; }

    /// <summary>The progress of the latest undo attempt, or null if there was none.</summary>
    public ChangeProgress? Undoing { get; init; }

    /// <summary>Whether a node is applying or undoing the change, and has reported progress within
    /// <see cref="ChangeHistory.ProgressReportTimeout"/>.</summary>
    public bool IsRunning { get; init; }

    public ChangeProgress LatestProgress =>
        Undoing
        ?? Doing
        ?? new ChangeProgress("", Items)
        {
            Answered = Items,
            Done = Items,
            IsOver = true,
        };

    public bool CanUndo => !IsRunning && PendingItems > 0;

    /// <summary>The state as the API reports it.</summary>
    public string State =>
        (Undoing, IsRunning) switch
        {
            (null, true) => "doing",
            (null, false) => LatestProgress.Done == LatestProgress.Count ? "done"
            : LatestProgress is { Done: 0, IsOver: true } ? "not done"
            : "partly done",
            (_, true) => "undoing",
            _ => PendingItems == 0 ? "undone"
            : IsPartlyReverted ? "partly undone"
            : "not undone",
        };
}
