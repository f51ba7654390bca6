using Dcron.Actors.Projection;
using Dcron.Core.Identity;

namespace Dcron.Application.Access;

/// <summary>The job read model, filtered to what the current caller may see.</summary>
public sealed class GuardedProjection(CallerContext access, CallerViews sights) : IJobProjection
{
    public JobReadModel Current => Seen.Current;

    private IJobProjection Seen => sights.Of(access.Demand(Right.See)).Jobs;

    public async Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel) => await Seen.NextAsync(seen, cancel);

    public async Task<JobReadModel> FreshAsync(CancellationToken cancel) => await Seen.FreshAsync(cancel);

    public async Task<JobReadModel> LatestAsync(CancellationToken cancel) => await Seen.LatestAsync(cancel);
}
