using Dcron.Core.Nodes;

namespace Dcron.Core.Executions;

/// <summary>Builds execution views from the history and the scheduler's state.</summary>
public static class ExecutionViews
{
    /// <summary>The view of a finished execution. Its outcome and reason come from the deciding attempt.</summary>
    public static ExecutionView FromRecord(RecordedExecution recorded, bool withOutput = true)
    {
        var decisive = GetDecidingAttempt(recorded);
        var attempts = SortByNodeAndNumber(GetRelevantAttempts(recorded).Select(a => ToAttemptView(a, withOutput)));
        var summary = ExecutionSummaries.Summarize(recorded);
        return new ExecutionView(recorded.Id, decisive.Trigger, recorded.Attempts.Max(a => a.JobRevision), attempts)
        {
            Outcome = decisive.Result.Outcome,
            Reason = decisive.Result.Reason,
            Summary = summary,
            Request = GetRequest(recorded, summary),
        };
    }

    /// <summary>The view of an unfinished execution, merged with the records of its earlier attempts.</summary>
    public static ExecutionView MergeWithRecord(ExecutionView open, RecordedExecution? recorded, bool withOutput = true)
    {
        var ended = (recorded?.Attempts ?? []).Where(a => !IsSkipWithoutNode(a)).ToDictionary(a => a.Id);
        var attempts = open.Attempts.Select(Merge).ToList();
        attempts.AddRange(ended.Values.Select(a => ToAttemptView(a, withOutput)));
        return open with
        {
            Attempts = SortByNodeAndNumber(attempts),
            Summary = ExecutionSummaries.Summarize(attempts, recorded?.Summary),
        };

        AttemptView Merge(AttemptView attempt)
        {
            if (!ended.Remove(attempt.Id, out var record))
                return attempt;
            return ToAttemptView(record, withOutput) with { PlannedStartAt = attempt.PlannedStartAt };
        }
    }

    /// <summary>Shortens a large execution for a list. The history has done so unless attempts came from the
    /// scheduler.</summary>
    public static ExecutionView WithSampleAttempts(ExecutionView run)
    {
        var all = run.Attempts;
        if (run.Summary is null || all.Length <= ExecutionSummaries.MaxListedAttempts)
            return run;
        AttemptView[] samples =
        [
            all.MinBy(a => a.StartedAt)!,
            all.MaxBy(a => a.StartedAt)!,
            all.MaxBy(a => a.Result?.FinishedAt)!,
            all.MaxBy(a => a.Id.Number)!,
            .. all.DistinctBy(a => (a.State, a.Result?.Outcome)),
        ];
        return run with { Attempts = SortByNodeAndNumber(samples.DistinctBy(a => a.Id)) };
    }

    /// <summary>Adds the nodes' explanations to attempts that should have started by now.</summary>
    /// <param name="waitReasons">Why the job gets no slot, by node. For other nodes, the reason is derived from their
    /// load.</param>
    public static ExecutionView WithWaitReasons(
        ExecutionView open,
        IReadOnlyList<NodeView> nodes,
        DateTimeOffset now,
        IReadOnlyDictionary<string, string>? waitReasons = null
    )
    {
        var nodesByName = nodes.ToLookup(node => node.Name);
        var attempts = open.Attempts.Select(a => IsOverdueToStart(a, now) ? WithWaitReason(a) : a);
        return open with { Attempts = [.. attempts] };

        AttemptView WithWaitReason(AttemptView attempt)
        {
            if (waitReasons?.GetValueOrDefault(attempt.Id.Node) is { } reason)
                return attempt with { State = AttemptState.Queued, Reason = reason };
            var node = nodesByName[attempt.Id.Node].FirstOrDefault();
            return node is null ? attempt : WithReasonFromNode(attempt, node);
        }
    }

    /// <summary>Whether an attempt is armed though it should have started.</summary>
    public static bool IsOverdueToStart(AttemptView attempt, DateTimeOffset now) =>
        attempt is { State: AttemptState.Armed, StartedAt: null, NodeRestartDeadline: null }
        && attempt.PlannedStartAt < now - StartReportGracePeriod;

    /// <summary>Whether the attempt's node cannot report, so the command may be running. Only such an attempt has a
    /// reason while it is armed.</summary>
    public static bool IsStartInDoubt(AttemptView attempt) =>
        attempt
            is { StartedAt: null, Result: null }
                and ({ NodeRestartDeadline: not null } or { State: AttemptState.Armed, Reason.Length: > 0 });

    /// <summary>A false "has not started" would invite an operator to run the job a second time.</summary>
    internal static string DescribeMissingStart(bool isInDoubt) =>
        isInDoubt ? "is not known to have started" : "has not started";

    private static readonly TimeSpan StartReportGracePeriod = TimeSpan.FromSeconds(1);

    private static AttemptView WithReasonFromNode(AttemptView attempt, NodeView node)
    {
        if (node.Status != NodeStatus.Up)
            return attempt with { Reason = $"node {node.Name} is {node.Status.ToWireName()}" };
        if (node is not { Queued: > 0 and var queued, Running: { } running })
            return attempt;
        var reason = $"waiting for a free slot on {node.Name}, {node.FormatSlotUsage(running)} in use, {queued} queued";
        return attempt with { State = AttemptState.Queued, Reason = reason };
    }

    internal static AttemptRecord GetDecidingAttempt(RecordedExecution recorded)
    {
        if (recorded.IsCondensed)
            return recorded.Attempts[0];
        var (node, number, _) = Outcomes.GetDecidingAttempt(GetOutcomes(recorded));
        return recorded.Attempts.First(a => a.Id.Node == node && a.Id.Number == number);
    }

    // The attempts of a restricted run do not repeat the whole list of its nodes.
    private static RunRequest GetRequest(RecordedExecution recorded, ExecutionSummary? summary)
    {
        var request = recorded.Attempts.Select(a => a.ManualRunRequest).FirstOrDefault(r => r is not null)
            ?? RunRequest.None;
        if (request.Overrides.Nodes.IsEmpty || summary is null)
            return request;
        var nodes = summary.Groups.SelectMany(group => group.Nodes).Order(StringComparer.Ordinal);
        return request with { Overrides = request.Overrides with { Nodes = [.. nodes] } };
    }

    // If a skipped due time was run later, the record of the skip is left out.
    private static IEnumerable<AttemptRecord> GetRelevantAttempts(RecordedExecution recorded) =>
        recorded.Attempts.All(IsSkipWithoutNode)
            ? recorded.Attempts
            : recorded.Attempts.Where(a => !IsSkipWithoutNode(a));

    private static bool IsSkipWithoutNode(AttemptRecord attempt) =>
        attempt is { Id.Node: "", Result.Outcome: Outcome.Skipped };

    private static IEnumerable<(string, int, Outcome)> GetOutcomes(RecordedExecution recorded) =>
        recorded.Attempts.Select(a => (a.Id.Node, a.Id.Number, a.Result.Outcome));

    internal static AttemptView ToAttemptView(AttemptRecord a, bool withOutput) =>
        new(a.Id, AttemptState.Ended, a.ExpectedStartAt, a.Result.StartedAt, a.Result)
        {
            PlannedAt = a.PlannedAt,
            Output = withOutput ? a.Output : null,
            TruncatedOutputBytes = a.TruncatedOutputBytes,
        };

    private static ImmutableArray<AttemptView> SortByNodeAndNumber(IEnumerable<AttemptView> attempts) =>
        [.. attempts.OrderBy(a => a.Id.Node, StringComparer.Ordinal).ThenBy(a => a.Id.Number)];
}
