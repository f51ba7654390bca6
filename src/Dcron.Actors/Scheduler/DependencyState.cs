namespace Dcron.Actors.Scheduler;

/// <summary>
/// The job dependency graph across all partitions. Only the scheduler sees all of it, so it rejects dependency cycles
/// and informs the partitions of each job's dependents.
/// </summary>
internal sealed class DependencyState(NotedParents noted)
{
    private readonly DependencyGraph graph = new();
    private readonly HashSet<int> reportedPartitions = [];
    private object? lastPublished;

    /// <summary>
    /// True once every partition has reported its jobs, which cycle detection requires. A report stays valid while its
    /// partition is down.
    /// </summary>
    public bool IsComplete { get; private set; }

    /// <summary>
    /// The full graph, for a partition that has started. Null while it is unknown, and the partition must wait.
    /// </summary>
    public DependentsKnown? All => noted.IsKnown ? new DependentsKnown(graph.Dependents) : null;

    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> Parents => graph.Parents;

    /// <summary>Initializes the graph from the journal at the start of a term.</summary>
    public void BeginTerm()
    {
        foreach (var job in noted.All ?? [])
            graph.Commit(job.Job, 0, job.Parents);
        if (noted.IsKnown)
            lastPublished = graph.Dependents;
    }

    /// <summary>Returns true once, when this partition completes the graph.</summary>
    public bool HandlePartitionUp(PartitionUp up, int partitions)
    {
        reportedPartitions.Add(up.Index);
        graph.CommitPartition(job => job.PartitionOf(partitions) == up.Index, up.Parents);
        if (IsComplete || reportedPartitions.Count < partitions)
            return false;
        return IsComplete = true;
    }

    public void HandleParentsSaved(ParentsSaved saved) => graph.Commit(saved.Job, saved.Reservation, saved.Parents);

    public JobReply.Refused? Validate(JobId job, ImmutableArray<JobId> parents) => graph.RefuseIfCyclic(job, parents);

    /// <summary>Reserves the dependencies of a job that is about to be saved.</summary>
    /// <returns>The reservation number for the <see cref="ParentsSaved"/> that follows.</returns>
    public long Reserve(JobId job, ImmutableArray<JobId> parents) => graph.Reserve(job, parents);

    public void PublishChanges(PartitionRouter partitions)
    {
        if (TakeChanges() is { } known)
            partitions.TellAll(known);
    }

    /// <summary>Null if the partitions have received every change.</summary>
    public DependentsKnown? TakeChanges()
    {
        if (!noted.IsKnown || ReferenceEquals(lastPublished, graph.Dependents))
            return null;
        var changed = lastPublished is null ? null : graph.TakeChanged();
        lastPublished = graph.Dependents;
        return new DependentsKnown(graph.Dependents, changed);
    }
}
