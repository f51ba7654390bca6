using Dcron.Core.Definitions;
using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>Merges the scheduler's and the history's data on an execution, in the same way for every interface. An
/// execution has an outcome once the scheduler closes it. That outcome covers all attempts, including those not
/// recorded yet.</summary>
/// <remarks>The two sources are not read atomically, so read the history first. Anything that it lacks of a closed
/// execution is then still in the scheduler's memory.</remarks>
public static class ExecutionMerger
{
    /// <summary>How long the scheduler remembers a closed execution. One with several attempts is kept longer while
    /// some are missing from the history.</summary>
    public static readonly TimeSpan RecordingGracePeriod = TimeSpan.FromMinutes(1);

    /// <param name="recorded">The history's record, or null if there is none.</param>
    /// <param name="open">The scheduler's view, read after the history. Null if the execution is not open.</param>
    /// <param name="closed">The execution as the scheduler recently closed it, with all results. Null if it is no
    /// longer in memory.</param>
    /// <returns>Null if neither source knows the execution.</returns>
    public static ExecutionView? Merge(
        RecordedExecution? recorded,
        ExecutionView? open,
        ExecutionView? closed,
        bool withOutput = true
    )
    {
        if (open is not null)
            return ExecutionViews.MergeWithRecord(open, recorded, withOutput);
        if (closed is null)
            return recorded is null ? null : ExecutionViews.FromRecord(recorded, withOutput);
        var view = ExecutionViews.FromRecord(MergeClosedAttempts(recorded, closed), withOutput);
        if (!withOutput || IsRecorded(recorded, closed))
            return view;
        // Output arrives with the attempt's record. Until then it is unknown (null), not empty.
        var recordedIds = GetAttemptIds(recorded);
        AttemptView ClearUnrecordedOutput(AttemptView a) => recordedIds.Contains(a.Id) ? a : a with { Output = null };
        return view with { Attempts = [.. view.Attempts.Select(ClearUnrecordedOutput)] };
    }

    /// <summary>Whether the history has every attempt of the closed execution.</summary>
    public static bool IsRecorded(RecordedExecution? recorded, ExecutionView closed) =>
        recorded?.HasAttempts(closed.Attempts.Select(a => a.Id)) ?? closed.Attempts.IsEmpty;

    /// <summary>Adds the closed executions and attempts that the history has not recorded yet.</summary>
    public static RecordedRange MergeClosedExecutions(
        RecordedRange recorded,
        IEnumerable<ExecutionView> closed,
        DateTimeOffset after,
        DateTimeOffset through
    )
    {
        var byId = recorded.Executions.ToDictionary(e => e.Id);
        foreach (var execution in closed)
            if (execution.Id.Due > after && execution.Id.Due <= through)
                byId[execution.Id] = MergeClosedAttempts(byId.GetValueOrDefault(execution.Id), execution);
        return recorded with
        {
            Executions = [.. byId.Values.OrderBy(e => e.Id.Due).ThenBy(e => e.Id.Suffix, StringComparer.Ordinal)],
        };
    }

    /// <summary>One page of a job's executions, newest due time first.</summary>
    /// <param name="recorded">The history's page from the same cursor.</param>
    /// <param name="open">All of the job's open executions.</param>
    /// <param name="closed">All closed executions that the scheduler remembers.</param>
    /// <param name="behind">The cursor after which the page begins, or null for the first page.</param>
    public static Page<ExecutionView> BuildPage(
        Page<RecordedExecution> recorded,
        IEnumerable<ExecutionView> open,
        IEnumerable<ExecutionView> closed,
        ExecutionCursor? behind,
        int limit
    )
    {
        // Executions beyond the end of the history's page belong to a later page.
        var end = recorded is { Next: not null, Items: [.., var last] }
            ? ExecutionCursor.AfterExecution(last.Id)
            : (ExecutionCursor?)null;
        bool IsOnPage(ExecutionView e) => behind?.Precedes(e.Id) != false && end?.Precedes(e.Id) != true;
        var records = recorded.Items.ToDictionary(e => e.Id);
        var opened = open.Where(IsOnPage).ToDictionary(e => e.Id);
        var ended = closed.Where(IsOnPage).ToDictionary(e => e.Id);
        var all = records
            .Keys.Union(opened.Keys)
            .Union(ended.Keys)
            .OrderByDescending(id => id.Due)
            .ThenByDescending(id => id.Suffix, StringComparer.Ordinal)
            .ToList();
        ExecutionView ToView(ExecutionId id) =>
            Merge(
                records.GetValueOrDefault(id),
                opened.GetValueOrDefault(id),
                ended.GetValueOrDefault(id),
                withOutput: false
            )!;
        var shown = all.Take(limit).Select(ToView).ToImmutableArray();
        var more = all.Count > limit || recorded.Next is not null;
        var next = more && !shown.IsEmpty ? ExecutionCursor.AfterExecution(shown[^1].Id).ToString() : recorded.Next;
        return new Page<ExecutionView>(shown, next);
    }

    private static RecordedExecution MergeClosedAttempts(RecordedExecution? recorded, ExecutionView closed)
    {
        if (recorded is { Summary: not null } && IsRecorded(recorded, closed))
            return recorded;
        var recordedIds = GetAttemptIds(recorded);
        var unrecorded = closed
            .Attempts.Where(a => a.Result is not null && !recordedIds.Contains(a.Id))
            .Select(a => new AttemptRecord(
                a.Id,
                closed.Trigger,
                closed.Revision,
                a.Result!,
                "",
                0,
                HistoryPolicy.Default
            )
            {
                ExpectedStartAt = a.PlannedStartAt,
                PlannedAt = a.PlannedAt,
                ManualRunRequest = closed.Request,
            });
        var all = (recorded?.Attempts ?? []).Concat(unrecorded);
        var merged = new RecordedExecution(
            closed.Id,
            [.. all.OrderBy(a => a.Id.Node, StringComparer.Ordinal).ThenBy(a => a.Id.Number)]
        );
        return merged with { Summary = ExecutionSummaries.Summarize(merged, recorded?.Summary) };
    }

    private static HashSet<AttemptId> GetAttemptIds(RecordedExecution? recorded) =>
        [.. (recorded?.Attempts ?? []).Select(a => a.Id)];
}
