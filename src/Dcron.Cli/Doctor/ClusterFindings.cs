using Dcron.Contracts.Responses;
using Dcron.Core.Health;

namespace Dcron.Cli.Doctor;

/// <summary>What the answer of <c>/api/cluster</c> says about whether jobs run.</summary>
internal static class ClusterFindings
{
    // The author of the pause that a restore sets first and lifts last. It is stored, so every release uses this name.
    private const string Restorer = "backup restore";

    public static IEnumerable<Finding> Of(ClusterResponse cluster) => Restore(cluster).Concat(Work(cluster));

    public static string SummaryOf(ClusterStall stall) =>
        new Stall(stall.Node, stall.Cause, default, stall.Detail, [.. stall.Jobs.Select(job => JobId.Of(job))]).Summary;

    private static IEnumerable<Finding> Restore(ClusterResponse cluster) =>
        from pause in cluster.Pauses
        where pause.By == Restorer && string.IsNullOrEmpty(pause.Label)
        select Finding.Bad(
            "restore",
            $"Jobs may be missing, and all are paused: {pause.Reason}",
            "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished.");

    private static IEnumerable<Finding> Work(ClusterResponse cluster)
    {
        if (cluster.Stalls is null)
            return [Finding.Doubtful("work", "stalls are not detected by the release of this node or of the active scheduler", "Upgrade all nodes.")];
        return cluster.Stalls.Select(stall => Finding.Bad("work", SummaryOf(stall), stall.Remedy))
            .DefaultIfEmpty(Finding.Fine("work", "due work is starting, and results are arriving"));
    }
}
