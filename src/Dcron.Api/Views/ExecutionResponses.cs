namespace Dcron.Api.Views;

internal static class ExecutionResponses
{
    public static ExecutionResponse ToResponse(this ExecutionView execution, bool withOutput) =>
        new(
            execution.Id.ToString(),
            execution.Id.Job.Value,
            execution.Id.Due,
            ToApiName(execution.Trigger),
            execution.Revision,
            execution.Outcome?.ToString(),
            execution.Reason,
            execution.InPlaceOf?.ToString(),
            execution.Request.By,
            execution.Request.Forced,
            execution.Request.Overrides.WithSecretsMasked().Environment,
            execution.Request.Overrides.Arguments,
            [.. execution.Attempts.Select(attempt => ToResponse(attempt, withOutput))]
        )
        {
            Marked = StoredReason.IsMarkedSucceeded(execution.Outcome, execution.Reason),
            Nodes = execution.Request.Overrides.Nodes is [_, ..] nodes ? nodes : null,
            Summary = execution.Summary?.ToResponse(),
        };

    /// <summary>The short form that is embedded in a job response.</summary>
    public static OpenExecutionResponse ToOpenExecutionResponse(ExecutionView execution)
    {
        var full = execution.ToResponse(withOutput: false);
        return new(
            full.Id,
            full.Due,
            full.Trigger,
            full.By,
            full.Forced,
            full.Environment,
            full.Arguments,
            full.Attempts
        );
    }

    /// <summary>A due time that was marked as succeeded is reported as Skipped, as in the history.</summary>
    public static LastOutcomeResponse ToResponse(this LastOutcome last) =>
        StoredReason.IsMarkedSucceeded(last.Outcome, last.Reason)
            ? new(last.Execution.ToString(), nameof(Outcome.Skipped), last.Reason, last.At) { Marked = true }
            : new(last.Execution.ToString(), last.Outcome.ToString(), last.Reason, last.At);

    public static AccountingEntryResponse ToResponse(this AccountingEntry entry) =>
        new(
            entry.Due,
            entry.Suffix,
            entry.Outcome.ToString(),
            entry.Reason,
            entry.Node,
            entry.Execution?.ToString(),
            entry.StartedAt,
            entry.Lateness?.FormatMilliseconds(),
            entry.DecidedAt,
            entry.Candidates?.ToResponse()
        )
        {
            Summary = entry.Summary?.ToResponse(),
        };

    private static ExecutionSummaryResponse ToResponse(this ExecutionSummary summary) =>
        new(summary.Describe(), summary.NodeCount, summary.AttemptCount, [.. summary.Groups.Select(ToResponse)]);

    private static NodeResults ToResponse(NodeResultGroup group) =>
        new(
            group.Outcome?.ToString(),
            group.IsAbsent,
            group.NeedsRerun,
            group.Cause,
            group.Nodes.Length,
            group.Outcome == Outcome.Succeeded ? [] : group.Nodes
        );

    public static CandidatesResponse ToResponse(this Candidates candidates) =>
        new(
            candidates.Count,
            candidates.Names,
            candidates.OtherCount,
            [.. candidates.Others.Select(other => new IneligibleNode(other.Node, other.Reason))]
        );

    public static string FormatMilliseconds(this TimeSpan duration) =>
        $"{(long)Math.Round(duration.TotalMilliseconds)}ms";

    /// <exception cref="ArgumentOutOfRangeException">The trigger has no API name.</exception>
    public static string ToApiName(Trigger trigger) =>
        trigger switch
        {
            Trigger.Schedule => "schedule",
            Trigger.CatchUp => "catch-up",
            Trigger.Manual => "manual",
            Trigger.After => "after",
            Trigger.Backfill => "backfill",
            _ => throw new ArgumentOutOfRangeException(
                nameof(trigger),
                trigger,
                "This trigger has no name in the HTTP API."
            ),
        };

    private static AttemptResponse ToResponse(AttemptView attempt, bool withOutput) =>
        new(
            attempt.Id.Node,
            attempt.Id.Number,
            attempt.State.ToWireName(),
            attempt.PlannedStartAt,
            attempt.StartedAt,
            attempt.Result?.FinishedAt,
            attempt.Result?.Outcome.ToString(),
            attempt.Result?.ExitCode,
            attempt.Reason,
            (long?)attempt.Result?.Usage?.Cpu.TotalMilliseconds,
            attempt.Result?.Usage?.PeakMemory,
            withOutput ? attempt.Output : null,
            withOutput ? attempt.TruncatedOutputBytes : null,
            attempt.NodeRestartDeadline
        );
}
