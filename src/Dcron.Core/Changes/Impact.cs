using System.Collections.Immutable;

namespace Dcron.Core.Changes;

/// <summary>The effects that a change can have on a job's runs, most severe first. The API exposes these names.</summary>
public enum ImpactKind
{
    LosesNode,
    Repeated,
    Missed,
    Dropped,
    FewerNodes,
    GainsNode,
    Added,
    MoreNodes,
    Moved,
    OtherNode,
    Altered,
    Later,
    Uncounted,
}

/// <summary>An affected job, with the time of its first affected run before and after the change.</summary>
public sealed record ImpactedJob(JobId Name, DateTimeOffset? Before, DateTimeOffset? After);

/// <summary>One line of a <see cref="Forecast"/>.</summary>
/// <param name="Named">The first <see cref="MaxNamed"/> affected jobs, sorted by name.</param>
public sealed record Impact(ImpactKind Kind, int Jobs, long Runs, ImmutableArray<ImpactedJob> Named)
{
    public const int MaxNamed = 100;

    /// <summary>Whether work would be skipped or done twice.</summary>
    public bool IsHarm => Kind <= ImpactKind.FewerNodes;

    /// <summary>A one-sentence description, without a final period.</summary>
    public string Text => Kind switch
    {
        ImpactKind.LosesNode => OfJobs("loses its", "lose their") + " only eligible node" + (Runs > 0 ? $": {Counted(Runs, "run")} cannot start" : ""),
        ImpactKind.Repeated => OfJobs("runs", "run") + " an extra time: the old due time has just passed and the new one is still ahead",
        ImpactKind.Missed => OfJobs("misses", "miss") + " a run: the old due time is still ahead and the new one has just passed",
        ImpactKind.Dropped => OfRuns("is", "are") + " skipped",
        ImpactKind.FewerNodes => OfRuns("is", "are") + " on fewer nodes",
        ImpactKind.GainsNode => OfJobs("has", "have") + " an eligible node again" + (Runs > 0 ? $", for {Counted(Runs, "run")}" : ""),
        ImpactKind.Added => OfRuns("is", "are") + " added",
        ImpactKind.MoreNodes => OfRuns("is", "are") + " on more nodes",
        ImpactKind.Moved => OfRuns("moves", "move") + " to another time",
        ImpactKind.OtherNode => $"About {OfRuns("moves", "move")} to another node",
        ImpactKind.Altered => OfRuns("uses", "use") + " the new definition",
        ImpactKind.Later => OfJobs("is", "are") + " not due in this period, but the next run changes",
        ImpactKind.Uncounted => OfJobs("is", "are") + " not included: too many scheduled runs to count",
        _ => throw new InvalidOperationException($"Unknown impact kind {Kind}."),
    };

    private string OfJobs(string one, string many) => $"{Counted(Jobs, "job")} {(Jobs == 1 ? one : many)}";

    private string OfRuns(string one, string many) => $"{Counted(Runs, "run")} of {Counted(Jobs, "job")} {(Runs == 1 ? one : many)}";

    private static string Counted(long count, string thing) => count == 1 ? $"1 {thing}" : $"{count:N0} {thing}s";
}
