using Dcron.Core.Causes;

namespace Dcron.Core.Executions;

/// <summary>Builds an <see cref="ExecutionSummary"/> from an execution's attempts.</summary>
public static class ExecutionSummaries
{
    /// <summary>An execution on several nodes with more attempts than this is condensed in lists.</summary>
    public const int MaxListedAttempts = 10;

    // Errors are near the end, and thousands of nodes may each have printed a megabyte.
    private const int MaxSearchedOutputLength = 16_000;

    /// <summary>Null for an execution on one node.</summary>
    public static ExecutionSummary? Summarize(RecordedExecution execution) =>
        execution.Summary ?? Summarize(execution, known: null);

    /// <param name="known">An earlier summary, which supplies the errors of attempts whose output is missing.</param>
    internal static ExecutionSummary? Summarize(RecordedExecution execution, ExecutionSummary? known) =>
        execution.Attempts.Length < 2
            ? null
            : Summarize([.. execution.Attempts.Select(a => ExecutionViews.ToAttemptView(a, withOutput: true))], known);

    /// <inheritdoc cref="Summarize(RecordedExecution, ExecutionSummary?)"/>
    public static ExecutionSummary? Summarize(IReadOnlyList<AttemptView> attempts, ExecutionSummary? known = null) =>
        attempts.Count > 1 && GetLastAttempts(attempts) is { Count: > 1 } last
            ? new(attempts.Count, GroupByCause(last, known))
            : null;

    /// <summary>Replaces the attempts of a large execution by its summary and a few samples, without output.</summary>
    public static RecordedExecution Condense(RecordedExecution execution)
    {
        var all = execution.Attempts;
        if (all.Length <= MaxListedAttempts || execution.IsCondensed || Summarize(execution) is not { } summary)
            return execution;

        // Lists take only minimums and maximums over the attempts, so these samples give them the same results.
        var started = all.Where(a => a.Result.StartedAt is not null).ToList();
        var nodes = summary.Groups.SelectMany(group => group.Nodes).ToHashSet();
        AttemptRecord?[] samples =
        [
            ExecutionViews.GetDecidingAttempt(execution),
            started.MinBy(a => a.Result.StartedAt),
            started.MaxBy(a => a.Result.StartedAt),
            started.MinBy(a => a.ExpectedStartAt),
            started.MaxBy(a => a.Result.FinishedAt),
            started.MaxBy(a => a.Result.FinishedAt - a.Result.StartedAt),
            all.MinBy(a => a.ExpectedStartAt),
            all.MaxBy(a => a.Result.FinishedAt),
            all.MinBy(a => a.PlannedAt),
            all.MaxBy(a => a.PlannedAt),
            all.MaxBy(a => a.Id.Number),
            all.MaxBy(a => a.JobRevision),
            .. all.DistinctBy(a => a.Result.Outcome),
            .. all.Where(a => !nodes.Contains(a.Id.Node)),
        ];
        var request = all.Select(a => a.ManualRunRequest).FirstOrDefault(one => one is not null);
        var kept = samples
            .OfType<AttemptRecord>()
            .DistinctBy(a => a.Id)
            .Select((a, index) => a with { Output = "", ManualRunRequest = index == 0 ? request : null });
        return new(execution.Id, [.. kept]) { Summary = summary };
    }

    /// <summary>The reason of a successful execution that skipped some of its nodes, other than drained ones, or
    /// null. The job's finding is derived from it.</summary>
    public static string? DescribeSkippedNodes(IEnumerable<(AttemptId Id, AttemptResult Result)> results)
    {
        if (!results.Any(one => one.Result.Outcome == Outcome.Skipped))
            return null;
        var summary = Summarize([
            .. results.Select(one => new AttemptView(one.Id, AttemptState.Ended, null, null, one.Result)),
        ]);
        if (summary?.Groups.Any(group => group.NeedsRerun || StoredReason.IsOverlap(group.Reason)) != true)
            return null;
        return summary.NeedsRerun && summary.Groups.All(group => !group.NeedsRerun || group.WasStoppedByPause)
            ? StoredReason.FormatStoppedByPause(summary.FormatCounts())
            : StoredReason.FormatSkippedNodes(summary.Describe(), isOverlapOnly: !summary.NeedsRerun);
    }

    /// <summary>Equal for the same cause on another node, or in another run.</summary>
    internal static string GetCauseKey(string node, string reason, string error) =>
        CauseGrouping.ToRecurrenceKey(
            CauseGrouping.WithoutWord(reason, node)
                + ": "
                + CauseGrouping.ToGroupingKey(CauseGrouping.WithoutWord(error, node))
        );

    internal static ImmutableArray<NodeResultGroup> GroupByCause(IEnumerable<AttemptView> last, ExecutionSummary? known)
    {
        var knownErrors = (known?.Groups ?? [])
            .Where(group => group.Error.Length > 0)
            .SelectMany(group => group.Nodes, (group, node) => (Node: node, Group: group))
            .ToDictionary();
        var groups = last.OrderBy(a => a.Id.Node, StringComparer.Ordinal)
            .GroupBy(ToGroup, a => a.Id.Node)
            .GroupBy(same =>
                (
                    same.Key.State,
                    same.Key.Cause.Length == 0 ? "" : GetCauseKey(same.First(), same.Key.Reason, same.Key.Error)
                )
            )
            .Select(same =>
                same.First().Key with
                {
                    Nodes = [.. same.SelectMany(nodes => nodes).Order(StringComparer.Ordinal)],
                }
            );
        return
        [
            .. groups
                .OrderBy(group => Outcomes.GetSeverityRank(group.Outcome ?? Outcome.Skipped))
                .ThenByDescending(group => group.Nodes.Length),
        ];

        NodeResultGroup ToGroup(AttemptView attempt)
        {
            if (attempt.State == AttemptState.Unplaced && attempt.Reason == StoredReason.FormatAwaited(attempt.Id.Node))
                return new(null, StoredReason.FormatAbsent(attempt.Id.Node), "", []);
            if (attempt.Result is not { Outcome: not Outcome.Succeeded } result)
                return new(attempt.Result?.Outcome, "", "", []);
            var error =
                knownErrors.TryGetValue(attempt.Id.Node, out var group) && group.Reason == result.Reason
                    ? group.Error
                    : FindError(result, attempt.Output);
            return new(result.Outcome, result.Reason, error ?? "", []);
        }
    }

    // Output that a timeout cut off, or an HTTP response, does not explain a failure.
    private static string? FindError(AttemptResult result, string? output) =>
        result.Outcome == Outcome.Failed && output is { Length: > 0 } && StoredReason.IsProcessExit(result.Reason)
            ? OutputLines.FindCause(OutputLines.SplitAndSanitize(Excerpt.Tail(output, MaxSearchedOutputLength)))
            : null;

    private static List<AttemptView> GetLastAttempts(IReadOnlyList<AttemptView> attempts)
    {
        var placed = attempts
            .Where(a => a.Id.Node.Length > 0 && a is not { State: AttemptState.Ended, Result: null })
            .DistinctBy(a => (a.Id.Node, a.Id.Number))
            .ToLookup(a => a.Result?.Outcome == Outcome.Skipped);
        var ran = placed[false].ToDictionary(a => (a.Id.Node, a.Id.Number));

        // Like a success, an unfinished attempt cannot have been replaced.
        var last = Outcomes
            .GetLastAttempts([
                .. ran
                    .Values.Concat(placed[true])
                    .Select(a => (a.Id.Node, a.Id.Number, a.Result?.Outcome ?? Outcome.Succeeded)),
            ])
            .Where(a => a.Outcome != Outcome.Skipped);

        // A skipped retry leaves the earlier result in place, and a declined attempt moves to another node.
        var skipped = placed[true]
            .Where(a => a.Id.Number == 1 && !StoredReason.IsDeclined(a.Reason))
            .ExceptBy(ran.Keys.Select(key => key.Node), a => a.Id.Node);
        return [.. last.Select(a => ran[(a.Node, a.Number)]), .. skipped];
    }
}
