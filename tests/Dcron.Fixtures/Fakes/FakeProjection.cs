using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Actors.Protocol;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Fixtures;

/// <summary>A read model that reflects the jobs of a <see cref="FakeClient"/> immediately.</summary>
internal sealed class FakeProjection(Func<IEnumerable<JobView>> jobs) : IJobProjection
{
    private long version;

    /// <summary>When the read model became stale. Null while a scheduler is sending updates.</summary>
    public DateTimeOffset? StaleSince { get; set; }

    /// <summary>Executions of deleted jobs that are still running.</summary>
    public ImmutableArray<ExecutionView> OrphanedExecutions { get; set; } = [];

    /// <summary>Whether the read model is empty until a caller requests a fresh one.</summary>
    public bool IsLagging { get; set; }

    /// <summary>Whether a partition has never sent its jobs.</summary>
    public bool IsPartial { get; set; }

    public JobReadModel Current =>
        JobReadModel.Create(
            IsLagging ? [] : jobs(),
            Interlocked.Increment(ref version),
            complete: !IsPartial,
            StaleSince,
            OrphanedExecutions
        );

    public Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel) =>
        Task.FromResult(Current);

    public Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel) => GetWithLocalChangesAsync(cancel);

    public Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel)
    {
        if (IsPartial)
            throw new SchedulerUnavailableException("The job list is incomplete.");
        IsLagging = false;
        return Task.FromResult(Current);
    }
}
