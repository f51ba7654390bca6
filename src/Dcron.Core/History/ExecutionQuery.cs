using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>A filter for executions in the history, across all jobs. Unset properties match everything.</summary>
public sealed record ExecutionQuery
{
    public static readonly ExecutionQuery All = new();

    public JobId? Job { get; init; }

    /// <summary>Matches executions with at least one attempt on this node.</summary>
    public string? Node { get; init; }

    /// <summary>Matches any of these outcomes, or all outcomes if empty.</summary>
    public ImmutableArray<Outcome> Outcomes { get; init; } = [];

    public Trigger? Trigger { get; init; }

    /// <summary>The earliest due time, inclusive.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>The latest due time, inclusive.</summary>
    public DateTimeOffset? To { get; init; }

    /// <summary>Text that the output of an attempt must contain, ignoring case.</summary>
    public string? Output { get; init; }

    /// <summary>Returns large executions condensed, which costs one row each. The same ones match.</summary>
    public bool Summarized { get; init; }

    /// <summary>Applies the output filter. It is separate from <see cref="Matches"/>, because executions are listed
    /// without their output.</summary>
    public bool MatchesOutput(RecordedExecution execution) =>
        Output is null || execution.Attempts.Any(a => a.Output.Contains(Output, StringComparison.OrdinalIgnoreCase));

    public bool Matches(RecordedExecution execution)
    {
        if (Job is { } job && execution.Id.Job != job)
            return false;
        if (
            Node is not null
            && !execution.Attempts.Any(a => a.Id.Node == Node)
            && execution.Summary?.FindGroup(Node) is null
        )
            return false;
        if (Trigger is { } trigger && execution.Attempts[0].Trigger != trigger)
            return false;
        if (From is { } from && execution.Id.Due < from)
            return false;
        if (To is { } to && execution.Id.Due > to)
            return false;

        return Outcomes.IsEmpty || Outcomes.Contains(ExecutionViews.GetDecidingAttempt(execution).Result.Outcome);
    }
}
