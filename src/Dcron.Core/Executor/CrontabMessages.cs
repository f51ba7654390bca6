using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Executor;

/// <summary>
/// Executor to scheduler: the state of its watched crontabs. The node waits for the <see cref="CrontabOrders"/> of one
/// report before it sends the next. Both carry whole states, so a lost message is repaired by the next exchange.
/// </summary>
/// <param name="Session">The session of the latest <see cref="Hello"/>.</param>
/// <param name="Clock">The node's time.</param>
public sealed record CrontabReport(
    long Term,
    Incarnation From,
    long Session,
    long Number,
    DateTimeOffset Clock,
    LocalResults Results
) : ExecutorMessage
{
    /// <summary>Null if unchanged in this session.</summary>
    public CrontabDeclaration? Declaration { get; init; }

    /// <summary>Whether this report contains all remaining pending results and every unfinished execution.</summary>
    public bool IsComplete { get; init; }

    /// <summary>Whether the system clock is far behind <see cref="Clock"/>. No per-node line runs until it catches
    /// up.</summary>
    public bool IsClockSetBack { get; init; }

    /// <summary>The per-node lines whose pause is saved on the node's disk.</summary>
    public ImmutableArray<JobId> Paused { get; init; } = [];
}

/// <summary>Every line that a node watches.</summary>
/// <param name="Host">The machine's name, as an import records it.</param>
public sealed record CrontabDeclaration(string Host, ImmutableArray<DeclaredLine> Lines)
{
    public ImmutableArray<InactiveLine> Inactive { get; init; } = [];
}

/// <param name="Since">The node reports no due times before this time.</param>
/// <param name="Pause">The line's pause on the node. A new job inherits it, so that neither an empty store nor a
/// renamed file resumes the line.</param>
public sealed record DeclaredLine(JobDefinition Job, DateTimeOffset Since, Pause? Pause = null)
{
    /// <summary>True if cron ran the line until <see cref="Since"/>, and nothing has run it after that.</summary>
    public bool IsSinceCronStopped { get; init; }
}

/// <summary>Scheduler to executor: the answer to the <see cref="CrontabReport"/> with this number.</summary>
public sealed record CrontabOrders(long Term, Incarnation To, long Number) : ExecutorMessage
{
    /// <summary>If true, only <see cref="Problems"/> is valid, and the node must declare its lines again.</summary>
    public bool IsRejected { get; init; }

    /// <summary>The results are durable, and the node may drop them.</summary>
    public bool IsRecorded { get; init; }

    /// <summary>The pauses of all paused per-node lines, and of the <c>once</c> lines that are paused individually.
    /// Every line that is not listed is resumed.</summary>
    public ImmutableArray<LinePause> Pauses { get; init; } = [];

    /// <summary>Manual runs to start, and executions to kill.</summary>
    public ImmutableArray<OpenExecution> Executions { get; init; } = [];

    public ImmutableArray<DuplicateLine> Duplicates { get; init; } = [];

    /// <summary>If true, a new scheduler lacks reports from some nodes, so <see cref="Duplicates"/> must be
    /// ignored.</summary>
    public bool IsProvisional { get; init; }

    /// <summary>An operator has confirmed that the node's clock is correct.</summary>
    public bool ResetsClock { get; init; }

    public ImmutableArray<string> Problems { get; init; } = [];
}

public sealed record LinePause(JobId Job, Pause Pause);

/// <summary>
/// A watched line whose due times are skipped, because the imported job <paramref name="Of"/> runs them.
/// </summary>
public sealed record DuplicateLine(JobId Job, JobId Of);
