using Dcron.Core.Health;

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
}
