namespace Dcron.Actors.Projection;

/// <summary>What a node with role api knows of all jobs. Lists are read here and never ask the scheduler.</summary>
public interface IJobProjection
{
    /// <summary>The latest picture: immutable, so any thread may keep it.</summary>
    JobReadModel Current { get; }

    /// <summary>As <see cref="Current"/>, but it costs the scheduler nothing, so the runs of very frequent jobs may be outdated.</summary>
    JobReadModel Cached => Current;

    /// <summary>Ends when there is a later one than <paramref name="seen"/>. Pictures are made at most four times a second.</summary>
    Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel);

    /// <summary>The latest picture, with all that was changed through this node before: where it has not heard of that yet, it waits a moment.</summary>
    /// <exception cref="SchedulerUnavailableException">No scheduler has told this node of its jobs since it started.</exception>
    Task<JobReadModel> FreshAsync(CancellationToken cancel);

    /// <summary>The latest picture, with all that the scheduler knew before.</summary>
    /// <inheritdoc cref="FreshAsync"/>
    Task<JobReadModel> LatestAsync(CancellationToken cancel);
}
