namespace Dcron.Actors.Projection;

/// <summary>An API node's view of all jobs. Job lists are served from it without querying the scheduler.</summary>
public interface IJobProjection
{
    /// <summary>The latest read model. It is immutable, so any thread may keep it. Until it is
    /// <see cref="JobReadModel.IsFullyLoaded"/>, it has only the jobs of the partitions that respond.</summary>
    JobReadModel Current { get; }

    /// <summary>Like <see cref="Current"/>, but puts no load on the scheduler, so the runs of very frequent jobs may be
    /// outdated.</summary>
    JobReadModel CurrentWithoutRefresh => Current;

    /// <summary>Waits for a read model newer than <paramref name="seen"/>. At most four are built per second.</summary>
    Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel);

    /// <summary>The latest read model, after waiting briefly for it to include all earlier changes made through this
    /// node.</summary>
    /// <exception cref="SchedulerUnavailableException">No scheduler has sent this node its jobs since it
    /// started.</exception>
    Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel);

    /// <summary>The latest read model, including everything that the scheduler knew at the time of the call.</summary>
    /// <inheritdoc cref="GetWithLocalChangesAsync"/>
    Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel);
}
