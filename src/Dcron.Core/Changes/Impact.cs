namespace Dcron.Core.Changes;

/// <summary>
/// The effects that a change can have on a job's runs, most severe first. The API exposes these names.
/// </summary>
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
/// <param name="ListedJobs">The first <see cref="MaxListedJobs"/> affected jobs, sorted by name.</param>
public sealed record Impact(ImpactKind Kind, int Jobs, long Runs, ImmutableArray<ImpactedJob> ListedJobs)
{
    public const int MaxListedJobs = 100;

    /// <summary>Whether work would be skipped or done twice.</summary>
    public bool IsHarmful => Kind <= ImpactKind.FewerNodes;

    /// <summary>A one-sentence description, without a final period.</summary>
    public string Text =>
        Kind switch
        {
            ImpactKind.LosesNode => JobsWithVerb("loses its", "lose their")
                + " only eligible node"
                + (Runs > 0 ? $": {FormatCount(Runs, "run")} cannot start" : ""),
            ImpactKind.Repeated => JobsWithVerb("runs", "run")
                + " an extra time: the old due time has just passed and the new one is still ahead",
            ImpactKind.Missed => JobsWithVerb("misses", "miss")
                + " a run: the old due time is still ahead and the new one has just passed",
            ImpactKind.Dropped => RunsWithVerb("is", "are") + " skipped",
            ImpactKind.FewerNodes => RunsWithVerb("is", "are") + " on fewer nodes",
            ImpactKind.GainsNode => JobsWithVerb("has", "have")
                + " an eligible node again"
                + (Runs > 0 ? $", for {FormatCount(Runs, "run")}" : ""),
            ImpactKind.Added => RunsWithVerb("is", "are") + " added",
            ImpactKind.MoreNodes => RunsWithVerb("is", "are") + " on more nodes",
            ImpactKind.Moved => RunsWithVerb("moves", "move") + " to another time",
            ImpactKind.OtherNode => $"About {RunsWithVerb("moves", "move")} to another node",
            ImpactKind.Altered => RunsWithVerb("uses", "use") + " the new definition",
            ImpactKind.Later => JobsWithVerb("is", "are") + " not due in this period, but the next run changes",
            ImpactKind.Uncounted => JobsWithVerb("is", "are") + " not included: too many scheduled runs to count",
            _ => throw new InvalidOperationException($"Unknown impact kind {Kind}."),
        };

    private string JobsWithVerb(string one, string many) => $"{FormatCount(Jobs, "job")} {(Jobs == 1 ? one : many)}";

    private string RunsWithVerb(string one, string many) =>
        $"{FormatCount(Runs, "run")} of {FormatCount(Jobs, "job")} {(Runs == 1 ? one : many)}";

    private static string FormatCount(long count, string thing) => count == 1 ? $"1 {thing}" : $"{count:N0} {thing}s";
}
