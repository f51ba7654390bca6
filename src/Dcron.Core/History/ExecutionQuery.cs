using System.Collections.Immutable;
using Dcron.Core.Executions;

namespace Dcron.Core.History;

/// <summary>Which executions of the history are meant, of whatever job. What is not said does not matter.</summary>
public sealed record ExecutionQuery
{
    public static readonly ExecutionQuery All = new();

    public JobId? Job { get; init; }

    /// <summary>At least one of its attempts was given to that node.</summary>
    public string? Node { get; init; }

    /// <summary>One of these; none: any.</summary>
    public ImmutableArray<Outcome> Outcomes { get; init; } = [];

    public Trigger? Trigger { get; init; }

    /// <summary>Due then or later.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>Due then or earlier.</summary>
    public DateTimeOffset? To { get; init; }

    /// <summary>The output of one of its attempts has this text, in whatever case.</summary>
    public string? Output { get; init; }

    /// <summary>Apart from <see cref="Matches"/>, since what is listed has no output.</summary>
    public bool MatchesOutput(RecordedExecution execution) =>
        Output is null || execution.Attempts.Any(a => a.Output.Contains(Output, StringComparison.OrdinalIgnoreCase));

    public bool Matches(RecordedExecution execution) =>
        (Job is not { } job || execution.Id.Job == job)
        && (Node is null || execution.Attempts.Any(a => a.Id.Node == Node))
        && (Trigger is not { } trigger || execution.Attempts[0].Trigger == trigger)
        && (From is not { } from || execution.Id.Due >= from)
        && (To is not { } to || execution.Id.Due <= to)
        && (Outcomes.IsEmpty || Outcomes.Contains(ExecutionViews.Decisive(execution).Result.Outcome));
}
