namespace Dcron.Core.Findings;

/// <summary>Critical findings that the readiness check omits. The CLI also creates them for older nodes that report no
/// findings.</summary>
public static class ClusterFindings
{
    /// <summary>The author that is recorded when a restore pauses all jobs. The value is persisted, so never change
    /// it.</summary>
    public const string RestorePauseAuthor = "backup restore";

    public static Finding NoExecutor { get; } =
        new(
            "nodes",
            "no-executor",
            Severity.Critical,
            "no node has the executor role, so jobs cannot run",
            "Start a node with the executor role (akka.cluster.roles)."
        );

    public static Finding UnfinishedRestore(string reason) =>
        new(
            "restore",
            "restore-unfinished",
            Severity.Critical,
            $"Jobs may be missing, and all are paused: {reason}",
            "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished."
        );
}
