using System.Collections.Immutable;
using Dcron.Actors.Projection;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Fixtures;

/// <summary>The jobs of a <see cref="FakeClient"/>, seen at once.</summary>
internal sealed class FakeProjection(Func<IEnumerable<JobView>> jobs) : IJobProjection
{
    private long version;

    /// <summary>Null: a scheduler tells of changes.</summary>
    public DateTimeOffset? StaleSince { get; set; }

    /// <summary>What still runs of jobs that are gone.</summary>
    public ImmutableArray<ExecutionView> Left { get; set; } = [];

    /// <summary>It has heard of no job yet; ends when somebody waits for what was changed through this node.</summary>
    public bool Lags { get; set; }

    public JobReadModel Current => JobReadModel.Of(Lags ? [] : jobs(), Interlocked.Increment(ref version), complete: true, StaleSince, Left);

    public Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel) => Task.FromResult(Current);

    public Task<JobReadModel> LatestAsync(CancellationToken cancel) => FreshAsync(cancel);

    public Task<JobReadModel> FreshAsync(CancellationToken cancel)
    {
        Lags = false;
        return Task.FromResult(Current);
    }
}
