using Dcron.Actors.Nodes;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// A partition's dependencies besides the settings. The host supplies the services, and the scheduler adds the rest in
/// each term.
/// </summary>
/// <param name="FormatGate">Decides whether formats that older releases cannot read may be written. If null, they
/// may.</param>
/// <param name="Traces">Null if tracing is disabled.</param>
/// <param name="Rollback">The latest known store rollback.</param>
/// <param name="StartsPaused">The term begins with a pause of all jobs.</param>
/// <param name="ShouldReportFailures">Whether a feature accepts <see cref="JobsToEvaluate"/>.</param>
internal sealed record PartitionOptions(
    FormatGate? FormatGate = null,
    ExecutionTraces? Traces = null,
    StoreRollback? Rollback = null,
    bool StartsPaused = false,
    Func<bool>? ShouldReportFailures = null
)
{
    /// <summary>The store's open incident at the start of the term.</summary>
    public StoreIncident? Incident { get; init; }

    /// <summary>Whether the scheduler will send the node records.</summary>
    public bool AwaitsNodeRecords { get; init; }

    public ClockLeads ClockLeads { get; init; } = new();

    public ReturnGraceLog ReturnGraceLog { get; init; } = new();

    /// <summary>For each concurrency limit, its latest and its most overdue run. All partitions share it.</summary>
    public ConcurrentDictionary<(string Limit, bool IsLatest), SlotHolder> SlotHolders { get; } = [];

    /// <summary>Counts the starts of one partition's actor in one term.</summary>
    public System.Runtime.CompilerServices.StrongBox<int> StartCount { get; init; } = new();
}

internal sealed record SlotHolder(
    DateTimeOffset Due,
    DateTimeOffset StartedAt,
    DateTimeOffset Deadline,
    DateTimeOffset SeenAt
);
