using System.Collections.Immutable;
using Dcron.Actors.Projection;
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

    public JobReadModel Current =>
        JobReadModel.Create(
            IsLagging ? [] : jobs(),
            Interlocked.Increment(ref version),
            complete: true,
            StaleSince,
            OrphanedExecutions
        );

    public Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel) =>
        Task.FromResult(Current);

    public Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel) => GetWithLocalChangesAsync(cancel);

    public Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel)
    {
        IsLagging = false;
        return Task.FromResult(Current);
    }
}
