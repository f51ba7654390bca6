namespace Dcron.Ui.Parts;

/// <summary>Display helpers for executions.</summary>
internal static class RunFormatter
{
    private static readonly AttemptState[] StatesByProgress =
    [
        AttemptState.Running,
        AttemptState.Revoking,
        AttemptState.Queued,
        AttemptState.Waiting,
        AttemptState.Unplaced,
        AttemptState.Armed,
    ];

    public static string DescribeTrigger(ExecutionView run) =>
        run.Trigger switch
        {
            Core.Primitives.Trigger.Backfill when run.InPlaceOf is not null => "rerun",
            Core.Primitives.Trigger.Schedule => "schedule",
            Core.Primitives.Trigger.CatchUp => "catch-up",
            Core.Primitives.Trigger.Manual => "manual",
            Core.Primitives.Trigger.After => "upstream job",
            Core.Primitives.Trigger.Backfill => "backfill",
            _ => run.Trigger.ToString(),
        };

    public static string FormatPeakMemory(ResourceUsage? used) =>
        used switch
        {
            null => "",
            { PeakMemory: >= 1 << 30 and { } bytes } => FormattableString.Invariant(
                $"{bytes / (double)(1 << 30):0.#} GiB"
            ),
            { PeakMemory: { } bytes } => FormattableString.Invariant($"{bytes / (double)(1 << 20):0.#} MiB"),
            _ => "not measured",
        };

    /// <summary>Whether an open execution belongs in a list of runs. The read model learns of a start or a skip a
    /// moment after the due time. A page that always refreshed in that moment would always show an armed run.</summary>
    public static bool IsListed(ExecutionView open, DateTimeOffset now) =>
        open.Id.Due.AddSeconds(1) <= now || open.Attempts.Any(attempt => attempt.State != AttemptState.Armed);

    /// <summary>The time from the first start to the last finish, or until now. Null if nothing has started.</summary>
    public static TimeSpan? GetDuration(ExecutionView run, DateTimeOffset now)
    {
        var started = run.Attempts.Where(a => a.StartedAt is not null).ToList();
        if (started.Count == 0)
            return null;
        var end =
            started.Exists(a => a.Result is null) || run is { Outcome: null, Summary.IsFinished: false }
                ? now
                : started.Max(a => a.Result?.FinishedAt);
        return end - started.Min(a => a.StartedAt);
    }

    /// <summary>Merges a job's consecutive skips with the same reason into one row: the latest run, the count and the
    /// first due time.</summary>
    public static List<(ExecutionView Run, int Count, DateTimeOffset First)> CollapseSkips(
        IEnumerable<ExecutionView> latestFirst
    )
    {
        var rows = new List<(ExecutionView Run, int Count, DateTimeOffset First)>();
        foreach (var run in latestFirst)
        {
            var repeats =
                rows is [.., ({ Outcome: Outcome.Skipped } later, _, _)]
                && run.Outcome == Outcome.Skipped
                && later.Id.Job == run.Id.Job
                && later.Reason == run.Reason;
            if (repeats)
                rows[^1] = (rows[^1].Run, rows[^1].Count + 1, run.Id.Due);
            else
                rows.Add((run, 1, run.Id.Due));
        }

        return rows;
    }

    /// <summary>An unfinished execution has the state of its most advanced attempt.</summary>
    public static AttemptState GetMostAdvancedState(ExecutionView run) =>
        StatesByProgress.FirstOrDefault(state => run.Attempts.Any(a => a.State == state), AttemptState.Ended);

    public static string GetUrl(ExecutionId execution, string? node) =>
        $"executions/{execution}" + (node is null ? "" : $"?node={Uri.EscapeDataString(node)}");

    /// <summary>The execution with the outcome and cause that it had on one node.</summary>
    public static ExecutionView ForNode(ExecutionView run, string node)
    {
        var own = run.Attempts.RemoveAll(attempt => attempt.Id.Node != node);
        var (outcome, reason) = run.Summary?.FindGroup(node) is { } group
            ? (group.Outcome, group.IsAbsent ? group.State : group.Cause)
            : (own.LastOrDefault()?.Result?.Outcome, own.LastOrDefault()?.Reason ?? "");
        return run with { Attempts = own, Outcome = outcome, Reason = reason, Summary = null };
    }
}
