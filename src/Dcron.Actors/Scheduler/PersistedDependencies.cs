using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

/// <summary>The job dependencies in the scheduler's own journal, possibly including obsolete ones. Each is recorded
/// before a partition saves it, so that the next scheduler knows all dependent jobs before the partitions have
/// recovered.</summary>
internal sealed class PersistedDependencies
{
    private const int MinEntriesBeforeSnapshot = 1000;

    private HashSet<(JobId Dependent, JobId Parent)>? edges;
    private int entriesSinceSnapshot;

    /// <summary>False if the journal has never held the complete set.</summary>
    public bool IsComplete => edges is not null;

    /// <summary>All dependencies, for the snapshot. Null if unknown.</summary>
    public ImmutableArray<ParentsNoted>? Snapshot =>
        edges is null
            ? null
            : [.. edges.GroupBy(n => n.Dependent, n => n.Parent).Select(g => new ParentsNoted(g.Key, [.. g]))];

    public bool IsSnapshotDue =>
        edges is not null && entriesSinceSnapshot >= Math.Max(MinEntriesBeforeSnapshot, edges.Count / 10);

    public bool ContainsAllParents(JobId job, ImmutableArray<JobId> parents) =>
        edges is not null && parents.All(parent => edges.Contains((job, parent)));

    public void Recover(ImmutableArray<ParentsNoted>? saved)
    {
        edges = saved is null ? null : [];
        foreach (var job in saved ?? [])
            Add(job);
        entriesSinceSnapshot = 0;
    }

    public void Add(ParentsNoted job)
    {
        edges?.UnionWith(job.Parents.Select(parent => (job.Job, parent)));
        entriesSinceSnapshot++;
    }

    /// <summary>Call before a snapshot. A dependency that reappears is recorded again.</summary>
    /// <param name="present">The current parents of all jobs.</param>
    public void RemoveObsoleteEdges(IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> present)
    {
        var now = present.SelectMany(job => job.Value.Select(parent => (job.Key, parent))).ToHashSet();
        if (edges is null)
            edges = now;
        else
            edges.IntersectWith(now);
        entriesSinceSnapshot = 0;
    }
}
