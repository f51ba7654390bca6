namespace Dcron.Application.Access;

/// <summary>The job read model, filtered to what the current caller may see.</summary>
public sealed class GuardedProjection(CallerContext callerContext, CallerViews views) : IJobProjection
{
    public JobReadModel Current => VisibleProjection.Current;

    private IJobProjection VisibleProjection => views.GetView(callerContext.RequirePermission(Right.See)).Jobs;

    public async Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel) =>
        await VisibleProjection.WaitForNewerAsync(seen, cancel);

    public async Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel) =>
        await VisibleProjection.GetWithLocalChangesAsync(cancel);

    public async Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel) =>
        await VisibleProjection.GetSyncedWithSchedulerAsync(cancel);
}
