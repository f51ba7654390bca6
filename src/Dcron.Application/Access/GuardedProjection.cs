using Dcron.Actors.Projection;

namespace Dcron.Application.Access;

/// <summary>The job read model, filtered to what the current caller may see.</summary>
public sealed class GuardedProjection(CallerContext access, CallerViews views) : IJobProjection
{
    public JobReadModel Current => Visible.Current;

    private IJobProjection Visible => views.GetView(access.Demand(Right.See)).Jobs;

    public async Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel) =>
        await Visible.NextAsync(seen, cancel);

    public async Task<JobReadModel> FreshAsync(CancellationToken cancel) => await Visible.FreshAsync(cancel);

    public async Task<JobReadModel> LatestAsync(CancellationToken cancel) => await Visible.LatestAsync(cancel);
}
