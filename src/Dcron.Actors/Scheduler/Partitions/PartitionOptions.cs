using Dcron.Actors.Telemetry;
using Dcron.Actors.Upgrades;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>What a partition needs besides the settings. The host gives the services, and the scheduler adds the rest in each term.</summary>
/// <param name="Formats">Whether the store may get what an earlier release cannot read. Null: it may.</param>
/// <param name="Traces">Null: no execution is traced.</param>
/// <param name="Rollback">The latest known store rollback.</param>
/// <param name="StartsPaused">The term begins with a pause of all jobs.</param>
/// <param name="ReportsSetbacks">Whether a feature accepts <see cref="JobsToEvaluate"/>.</param>
internal sealed record PartitionOptions(
    FormatGate? Formats = null, ExecutionTraces? Traces = null, StoreRollback? Rollback = null, bool StartsPaused = false,
    Func<bool>? ReportsSetbacks = null)
{
    public ReturnGraceLog ReturnGraceLog { get; init; } = new();
}
