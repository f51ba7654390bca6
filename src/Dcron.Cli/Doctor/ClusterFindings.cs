using System.Text.Json;
using Dcron.Cli.Primitives;
using Dcron.Core.Health;
using Dcron.Core.Primitives;

namespace Dcron.Cli.Doctor;

/// <summary>What the answer of <c>/api/cluster</c> says about whether jobs run.</summary>
internal static class ClusterFindings
{
    // The author of the pause that a restore sets first and lifts last. It is stored, so every release uses this name.
    private const string Restorer = "backup restore";

    public static IEnumerable<Finding> Of(JsonElement cluster) => Restore(cluster).Concat(Work(cluster));

    public static string SummaryOf(JsonElement stall) =>
        new Stall(stall.Text("node"), stall.Text("cause"), default, stall.Text("detail"), [.. stall.Items("jobs").Select(job => JobId.Of(job.ToString()))])
            .Summary;

    private static IEnumerable<Finding> Restore(JsonElement cluster) =>
        from pause in cluster.Items("pauses")
        where pause.Text("by") == Restorer && pause.Text("label").Length == 0
        select Finding.Bad(
            "restore",
            $"Jobs may be missing, and all are paused: {pause.Text("reason")}",
            "Unless the restore is still running, repeat 'dcron backup restore' with the same file. Do not resume jobs before it has finished.");

    private static IEnumerable<Finding> Work(JsonElement cluster)
    {
        if (cluster.Member("stalls") is null)
            return [Finding.Doubtful("work", "stalls are not detected by the release of this node or of the active scheduler", "Upgrade all nodes.")];
        return cluster.Items("stalls").Select(stall => Finding.Bad("work", SummaryOf(stall), stall.Text("remedy")))
            .DefaultIfEmpty(Finding.Fine("work", "due work is starting, and results are arriving"));
    }
}
