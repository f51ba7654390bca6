using System.Collections.Immutable;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Executor;

/// <summary>
/// Executor to scheduler: the state of its watched crontabs. The node waits for the <see cref="CrontabOrders"/> of one report before it sends
/// the next. Both carry whole states, so a lost message is repaired by the next exchange.
/// </summary>
/// <param name="Session">Of the latest <see cref="Hello"/>.</param>
/// <param name="Clock">The node's time.</param>
public sealed record CrontabReport(long Term, Incarnation From, long Session, long Number, DateTimeOffset Clock, LocalResults Results) : ExecutorMessage
{
    /// <summary>Null: unchanged in this session.</summary>
    public CrontabDeclaration? Declaration { get; init; }

    /// <summary>No older results are left, and these include every unfinished execution.</summary>
    public bool IsComplete { get; init; }

    /// <summary>The node's clock is far behind <see cref="Clock"/>, so no plain line runs until it gets there.</summary>
    public bool IsClockSetBack { get; init; }

    /// <summary>The plain lines whose pause is on the node's disk.</summary>
    public ImmutableArray<JobId> Paused { get; init; } = [];
}

/// <summary>Every line that a node watches.</summary>
/// <param name="Host">The machine's name, as an import records it.</param>
public sealed record CrontabDeclaration(string Host, ImmutableArray<DeclaredLine> Lines)
{
    public ImmutableArray<InactiveLine> Inactive { get; init; } = [];
}

/// <param name="Since">The node reports no earlier due time.</param>
/// <param name="Pause">Its pause on the node. A new job inherits it, so that neither an empty store nor a renamed file resumes anything.</param>
public sealed record DeclaredLine(JobDefinition Job, DateTimeOffset Since, Pause? Pause = null);

/// <summary>Scheduler to executor: the answer to the <see cref="CrontabReport"/> with this number.</summary>
public sealed record CrontabOrders(long Term, Incarnation To, long Number) : ExecutorMessage
{
    /// <summary>Nothing but <see cref="Problems"/> counts, and the node is to declare its lines again.</summary>
    public bool IsRejected { get; init; }

    /// <summary>The results are durable, and the node may drop them.</summary>
    public bool IsRecorded { get; init; }

    /// <summary>All paused plain lines, and the once lines with a pause of their own. The others are resumed.</summary>
    public ImmutableArray<LinePause> Pauses { get; init; } = [];

    /// <summary>Manual runs to start, and executions to kill.</summary>
    public ImmutableArray<OpenExecution> Executions { get; init; } = [];

    public ImmutableArray<DuplicateLine> Duplicates { get; init; } = [];

    /// <summary>A new scheduler has not heard from all nodes yet, so <see cref="Duplicates"/> does not count.</summary>
    public bool IsProvisional { get; init; }

    /// <summary>An operator has confirmed that the node's clock is correct.</summary>
    public bool ResetsClock { get; init; }

    public ImmutableArray<string> Problems { get; init; } = [];
}

public sealed record LinePause(JobId Job, Pause Pause);

/// <summary>A watched line whose due times are skipped, because the imported job <paramref name="Of"/> runs them.</summary>
public sealed record DuplicateLine(JobId Job, JobId Of);
