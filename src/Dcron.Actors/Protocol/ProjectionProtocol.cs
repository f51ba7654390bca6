using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Protocol;

/// <summary>
/// A projection to the scheduler, which hands it to every partition: tell me of your jobs. Answered by <see cref="JobsUpdate"/>, and by more
/// of them whenever something changes. Whoever does not repeat it is soon told nothing more.
/// </summary>
/// <param name="Anew">Partitions of which something has been missed: they begin from the beginning.</param>
/// <param name="Mark">To be given back once all that is so by now has been told; 0: none.</param>
public sealed record FollowJobs(ImmutableArray<int> Anew, long Mark);

/// <summary>A partition to a projection: jobs as they are now.</summary>
/// <param name="Partitions">How many there are.</param>
/// <param name="Number">Counts what this partition tells this projection; with 1 it begins with its first job.</param>
/// <param name="Gone">There are no such jobs any more.</param>
public sealed record JobsUpdate(long Term, int Partition, int Partitions, long Number, ImmutableArray<JobView> Jobs, ImmutableArray<JobId> Gone)
{
    /// <summary>What still runs of those that are gone: all of it, each time.</summary>
    public ImmutableArray<ExecutionView> Left { get; init; } = [];

    /// <summary>Of those that are told or gone: executions that are over, and of which the history may yet have only a part.</summary>
    public ImmutableArray<ExecutionId> Unrecorded { get; init; } = [];

    /// <summary>Since number 1 every job of the partition has been told of.</summary>
    public bool Whole { get; init; }

    /// <summary>Of so many jobs, which fire all the time, that is told only for a new mark.</summary>
    public int Withheld { get; init; }

    /// <summary>The highest <see cref="FollowJobs.Mark"/> whose condition is met.</summary>
    public long Mark { get; init; }

    /// <summary>
    /// Whether it is this partition's to say what becomes of the job. Schedulers of version 0.1.0 also name jobs of other partitions as
    /// <see cref="Gone"/>, and a cluster is upgraded node by node.
    /// </summary>
    internal bool Speaks(JobId job) => job.PartitionOf(Partitions) == Partition;
}
