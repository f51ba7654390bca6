namespace Dcron.Core.Findings;

/// <summary>Critical findings that readiness omits. The CLI also makes them, for a node whose release has no list of findings.</summary>
public static class ClusterFindings
{
    /// <summary>The author of the pause that a restore sets first and lifts last. It is stored, so every release uses this name.</summary>
    public const string Restorer = "backup restore";

    public static Finding NoExecutor { get; } = new(
        "nodes", "no-executor", Severity.Critical, "no node has the executor role, so jobs cannot run",
        "Start a node with the executor role (akka.cluster.roles).");

    public static Finding UnfinishedRestore(string reason) => new(
        "restore", "restore-unfinished", Severity.Critical, $"Jobs may be missing, and all are paused: {reason}",
        "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished.");
}
