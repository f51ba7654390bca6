namespace Dcron.Core.Changes;

/// <summary>The effects that a change can have on a job's runs, most severe first. The API exposes these
/// names.</summary>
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
public sealed record ImpactedJob(JobId Name, DateTimeOffset? FirstRunBeforeChange, DateTimeOffset? FirstRunAfterChange);

/// <summary>One line of a <see cref="Forecast"/>.</summary>
/// <param name="ListedJobs">The first <see cref="MaxListedJobs"/> affected jobs, sorted by name.</param>
public sealed record Impact(ImpactKind Kind, int JobCount, long RunCount, ImmutableArray<ImpactedJob> ListedJobs)
{
    public const int MaxListedJobs = 100;

    /// <summary>Whether work would be skipped or done twice.</summary>
    public bool IsHarmful => Kind <= ImpactKind.FewerNodes;

    /// <summary>A one-sentence description, without a final period.</summary>
    public string Description =>
        Kind switch
        {
            ImpactKind.LosesNode => FormatJobCountWithVerb("loses its", "lose their")
                + " only eligible node"
                + (RunCount > 0 ? $": {FormatCount(RunCount, "run")} cannot start" : ""),
            ImpactKind.Repeated => FormatJobCountWithVerb("runs", "run")
                + " an extra time: the old due time has just passed and the new one is still ahead",
            ImpactKind.Missed => FormatJobCountWithVerb("misses", "miss")
                + " a run: the old due time is still ahead and the new one has just passed",
            ImpactKind.Dropped => FormatRunCountWithVerb("is", "are") + " skipped",
            ImpactKind.FewerNodes => FormatRunCountWithVerb("is", "are") + " on fewer nodes",
            ImpactKind.GainsNode => FormatJobCountWithVerb("has", "have")
                + " an eligible node again"
                + (RunCount > 0 ? $", for {FormatCount(RunCount, "run")}" : ""),
            ImpactKind.Added => FormatRunCountWithVerb("is", "are") + " added",
            ImpactKind.MoreNodes => FormatRunCountWithVerb("is", "are") + " on more nodes",
            ImpactKind.Moved => FormatRunCountWithVerb("moves", "move") + " to another time",
            ImpactKind.OtherNode => $"About {FormatRunCountWithVerb("moves", "move")} to another node",
            ImpactKind.Altered => FormatRunCountWithVerb("uses", "use") + " the new definition",
            ImpactKind.Later => FormatJobCountWithVerb("is", "are")
                + " not due in this period, but the next run changes",
            ImpactKind.Uncounted => FormatJobCountWithVerb("is", "are")
                + " not included: too many scheduled runs to count",
            _ => throw new InvalidOperationException($"Unknown impact kind {Kind}."),
        };

    private string FormatJobCountWithVerb(string one, string many) =>
        $"{FormatCount(JobCount, "job")} {(JobCount == 1 ? one : many)}";

    private string FormatRunCountWithVerb(string one, string many) =>
        $"{FormatCount(RunCount, "run")} of {FormatCount(JobCount, "job")} {(RunCount == 1 ? one : many)}";

    private static string FormatCount(long count, string thing) => count == 1 ? $"1 {thing}" : $"{count:N0} {thing}s";
}
