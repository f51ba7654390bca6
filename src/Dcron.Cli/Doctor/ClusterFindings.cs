using Dcron.Cli.Output;
using Dcron.Contracts.Responses;
using Dcron.Core.Health;
using Dcron.Core.Membership;

namespace Dcron.Cli.Doctor;

/// <summary>What the answer of <c>/api/cluster</c> says about whether jobs run.</summary>
internal static class ClusterFindings
{
    // The author of the pause that a restore sets first and lifts last. It is stored, so every release uses this name.
    private const string Restorer = "backup restore";

    // Bounded, because a node that was replaced under another name never returns.
    private const int DownedWarningHours = 24;

    public static IEnumerable<Finding> Of(ClusterResponse cluster) => Restore(cluster).Concat(Awaited(cluster)).Concat(Work(cluster));

    public static string SummaryOf(ClusterStall stall) =>
        new Stall(stall.Node, stall.Cause, default, stall.Detail, [.. stall.Jobs.Select(job => JobId.Of(job))]).Summary;

    /// <summary>A failed node disappears from the members once it is downed, so only the membership table shows that it is missing.</summary>
    public static Finding? Downed(ClusterResponse cluster, DateTimeOffset now)
    {
        var changes = cluster.Membership?.Changes ?? [];
        var missing = (
            from name in changes.SelectMany(change => change.Nodes).Except(cluster.Members.Select(node => node.Name))
            let last = changes.Last(change => change.Nodes.Contains(name))
            where last is { Change: "taken-out", Reason: ListChange.Crashed or ListChange.LostContact }
            where now - last.At < TimeSpan.FromHours(DownedWarningHours)
            select name).ToList();
        return missing.Count == 0 ? null : Finding.Doubtful(
            "nodes",
            $"downed after a failure and still missing: {NameList.Some([.. missing])}",
            $"Run 'dcron cluster status' for the cause, then restart dcrond there. Otherwise, this warning expires after {DownedWarningHours} hours.");
    }

    private static IEnumerable<Finding> Restore(ClusterResponse cluster) =>
        from pause in cluster.Pauses
        where pause.By == Restorer && string.IsNullOrEmpty(pause.Label)
        select Finding.Bad(
            "restore",
            $"Jobs may be missing, and all are paused: {pause.Reason}",
            "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished.");

    private static IEnumerable<Finding> Awaited(ClusterResponse cluster) =>
        from node in cluster.Awaited ?? []
        select Finding.Doubtful(
            "awaited",
            $"{node.Node} is away, and {(node.Attempts == 1 ? "1 attempt is" : $"{node.Attempts} attempts are")} awaited until {node.Until.Text()}",
            $"Start dcrond there. Run 'dcron cluster down {node.Node}' only if the machine is dead, because commands may still be running on it.");

    private static IEnumerable<Finding> Work(ClusterResponse cluster)
    {
        if (cluster.Stalls is null)
            return [Finding.Doubtful("work", "stalls are not detected by the release of this node or of the active scheduler", "Upgrade all nodes.")];
        return cluster.Stalls.Select(stall => Finding.Bad("work", SummaryOf(stall), stall.Remedy))
            .DefaultIfEmpty(Finding.Fine("work", "due work is starting, and results are arriving"));
    }
}
