using Dcron.Core.Health;
using Dcron.Core.Stores;

namespace Dcron.Core.Findings;

/// <summary>Findings that the scheduler creates for its alerts, or the CLI for older nodes.</summary>
public static class ClusterFindings
{
    /// <summary>The author that is recorded when a restore pauses all jobs. The value is persisted, so never change
    /// it.</summary>
    public const string RestorePauseAuthor = "backup restore";

    public static Finding NoExecutor { get; } =
        new(
            FindingCode.NoExecutor,
            "no node has the executor role, so jobs cannot run",
            "Start a node with the executor role (akka.cluster.roles)."
        );

    public static Finding UnfinishedRestore(string reason) =>
        new(
            FindingCode.RestoreUnfinished,
            $"Jobs may be missing, and all are paused: {reason}",
            "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished."
        );

    public static Finding FromStall(Stall stall) =>
        new Finding(FindingCode.ForStall(stall.Cause), stall.Summary, stall.Remedy) { Since = stall.Since }.ForNodes(
            stall.Node
        );

    /// <summary>Null for an adoption, which is intended.</summary>
    public static SchedulerProblem? ToProblem(this StoreIncident incident)
    {
        var problem = incident.Kind switch
        {
            StoreIncident.RolledBack => new SchedulerProblem(
                FindingCode.StoreRolledBack.Name,
                incident.DescribeRollback(),
                "Check the effects of each job before you rerun or backfill it, and repeat the changes made in that window. Then run 'dcron store accept'."
            ),
            StoreIncident.Emptied => new SchedulerProblem(
                FindingCode.StoreEmptied.Name,
                $"The store was found empty at {Instants.Format(incident.At)}, so its earlier jobs are gone",
                "Check the store's address, or restore the database. To continue on this store, get a token with 'dcrond admin-token', "
                    + "run 'dcron backup restore' if you have a backup, and then 'dcron store accept'."
            ),
            _ => null,
        };
        return problem is null ? null : problem with { Key = $"at{incident.At.ToUnixTimeMilliseconds()}" };
    }
}
