namespace Dcron.Actors.Scheduler;

// Job dependency messages between the scheduler and its partitions. They stay on the node and have no serializer.

/// <summary>Scheduler to partitions: each job's dependents. A partition does no scheduling until it has received this
/// message.</summary>
/// <param name="ChangedParents">The parents whose dependents have changed. Null if any may have.</param>
internal sealed record DependentsKnown(
    ImmutableDictionary<JobId, ImmutableArray<JobId>> DependentsByParent,
    ImmutableHashSet<JobId>? ChangedParents = null
);

/// <summary>Partition to scheduler: the job was saved with these parents.</summary>
/// <param name="ReservationNumber">The reservation of the command that this answers, or 0 if there is none.</param>
internal sealed record ParentsSaved(JobId Job, long ReservationNumber, ImmutableArray<JobId> Parents);

/// <summary>Results of a parent job, sent through the scheduler to a dependent job's partition. Resent until answered
/// by <see cref="ParentResultsAcknowledged"/>.</summary>
/// <param name="UnacknowledgedResults">All results that the dependent job has not acknowledged, oldest first.</param>
internal sealed record ParentResults(
    JobId Dependent,
    JobId Parent,
    long Epoch,
    ImmutableArray<UndeliveredEnd> UnacknowledgedResults
);

/// <summary>The dependent job has persisted all results up to this number, or no longer exists.</summary>
internal sealed record ParentResultsAcknowledged(JobId Parent, JobId Dependent, long Epoch, long LastResultNumber);
