namespace Dcron.Actors.Scheduler;

/// <summary>The job dependency graph across all partitions. Only the scheduler sees all of it, so it rejects dependency
/// cycles and informs the partitions of each job's dependents.</summary>
internal sealed class DependencyState(PersistedDependencies persistedDependencies)
{
    private readonly DependencyGraph graph = new();
    private readonly HashSet<int> reportedPartitions = [];
    private object? lastPublishedDependents;

    /// <summary>True once every partition has reported its jobs, which cycle detection requires. A report stays valid
    /// while its partition is down.</summary>
    public bool HaveAllPartitionsReported { get; private set; }

    /// <summary>The full graph, for a partition that has started. Null while it is unknown, and the partition must
    /// wait.</summary>
    public DependentsKnown? AllDependents =>
        persistedDependencies.IsComplete ? new DependentsKnown(graph.DependentsByJob) : null;

    public IEnumerable<KeyValuePair<JobId, ImmutableArray<JobId>>> ParentsByJob => graph.ParentsByJob;

    /// <summary>Initializes the graph from the journal at the start of a term.</summary>
    public void BeginTerm()
    {
        foreach (var job in persistedDependencies.Snapshot ?? [])
            graph.CommitDependencies(job.Job, 0, job.Parents);
        if (persistedDependencies.IsComplete)
            lastPublishedDependents = graph.DependentsByJob;
    }

    /// <summary>Returns true once, when this partition completes the graph.</summary>
    public bool HandlePartitionUp(PartitionUp up, int partitions)
    {
        reportedPartitions.Add(up.Index);
        graph.ReplacePartitionDependencies(job => job.GetPartition(partitions) == up.Index, up.ParentsByJob);
        if (HaveAllPartitionsReported || reportedPartitions.Count < partitions)
            return false;
        return HaveAllPartitionsReported = true;
    }

    public void HandleParentsSaved(ParentsSaved saved) =>
        graph.CommitDependencies(saved.Job, saved.ReservationNumber, saved.Parents);

    public JobReply.Refused? RefuseIfCyclic(JobId job, ImmutableArray<JobId> parents) =>
        graph.RefuseIfCyclic(job, parents);

    /// <summary>Reserves the dependencies of a job that is about to be saved.</summary>
    /// <returns>The reservation number for the <see cref="ParentsSaved"/> that follows.</returns>
    public long ReserveDependencies(JobId job, ImmutableArray<JobId> parents) =>
        graph.ReserveDependencies(job, parents);

    public void PublishChanges(PartitionRouter partitions)
    {
        if (TakeUnpublishedChanges() is { } known)
            partitions.TellAll(known);
    }

    /// <summary>Null if the partitions have received every change.</summary>
    public DependentsKnown? TakeUnpublishedChanges()
    {
        if (!persistedDependencies.IsComplete || ReferenceEquals(lastPublishedDependents, graph.DependentsByJob))
            return null;
        var changed = lastPublishedDependents is null ? null : graph.TakeChangedParents();
        lastPublishedDependents = graph.DependentsByJob;
        return new DependentsKnown(graph.DependentsByJob, changed);
    }
}
