namespace Dcron.Actors.Protocol;

/// <summary>
/// Projection to the scheduler, which forwards it to every partition: subscribe to job changes. Answered by a
/// <see cref="JobsUpdate"/> at once and after each change. The subscription expires unless it is renewed.
/// </summary>
/// <param name="Anew">Partitions whose stream had a gap, and which must resend all jobs.</param>
/// <param name="Mark">A marker to echo once all changes up to this request have been sent. 0 for none.</param>
public sealed record FollowJobs(ImmutableArray<int> Anew, long Mark);

/// <summary>Partition to a projection: the current state of jobs.</summary>
/// <param name="Partitions">Total number of partitions.</param>
/// <param name="Number">Sequence number per partition and projection. Number 1 starts a full reload.</param>
/// <param name="Gone">Deleted jobs.</param>
public sealed record JobsUpdate(
    long Term,
    int Partition,
    int Partitions,
    long Number,
    ImmutableArray<JobView> Jobs,
    ImmutableArray<JobId> Gone
)
{
    /// <summary>The running executions of the deleted jobs.</summary>
    public ImmutableArray<ExecutionView> Left { get; init; } = [];

    /// <summary>Finished executions of the listed or deleted jobs whose history record may be incomplete.</summary>
    public ImmutableArray<ExecutionId> Unrecorded { get; init; } = [];

    /// <summary>True once every job of the partition has been sent since number 1.</summary>
    public bool Whole { get; init; }

    /// <summary>Number of very frequent jobs whose runs are sent only when the projection sends a new
    /// <see cref="FollowJobs.Mark"/>.</summary>
    public int Withheld { get; init; }

    /// <summary>The highest <see cref="FollowJobs.Mark"/> whose changes have all been sent.</summary>
    public long Mark { get; init; }

    /// <summary>Whether the job belongs to the sending partition. The check is needed during a rolling upgrade, because
    /// schedulers of version 0.1.0 also list other partitions' jobs as <see cref="Gone"/>.</summary>
    internal bool IsJobInPartition(JobId job) => job.GetPartition(Partitions) == Partition;
}
