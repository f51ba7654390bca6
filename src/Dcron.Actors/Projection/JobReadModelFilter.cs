namespace Dcron.Actors.Projection;

/// <summary>Filters a node's read models for a restricted caller. Only changed blocks are filtered again.</summary>
/// <param name="filterJob">Returns the caller's view of a job, or null to hide it. It must not change the fields that lists
/// search and sort by.</param>
/// <param name="filterJobLeftovers">Does the same for a job's leftover executions. The second argument is whether the job is
/// visible.</param>
public sealed class JobReadModelFilter(
    IJobProjection source,
    Func<JobView, JobView?> filterJob,
    Func<LeftoverExecutions, bool, LeftoverExecutions?> filterJobLeftovers
) : IJobProjection
{
    private readonly ConditionalWeakTable<JobReadModel, JobReadModel> filteredModelCache = [];
    private readonly ConditionalWeakTable<JobRow[], JobRow[]> filteredBlockCache = [];

    public JobReadModel Current => Filter(source.Current);

    public async Task<JobReadModel> WaitForNewerAsync(JobReadModel seen, CancellationToken cancel) =>
        Filter(await source.WaitForNewerAsync(seen, cancel));

    public async Task<JobReadModel> GetWithLocalChangesAsync(CancellationToken cancel) =>
        Filter(await source.GetWithLocalChangesAsync(cancel));

    public async Task<JobReadModel> GetSyncedWithSchedulerAsync(CancellationToken cancel) =>
        Filter(await source.GetSyncedWithSchedulerAsync(cancel));

    private JobReadModel Filter(JobReadModel readModel) =>
        filteredModelCache.GetValue(readModel, all =>
            all.MapRowBlocks(block => filteredBlockCache.GetValue(block, FilterBlock), FilterLeftovers(all))
        );

    // The search text is built on the unfiltered row, because only that row passes it on to later versions.
    private JobRow[] FilterBlock(JobRow[] block) =>
        [
            .. from row in block
            let job = filterJob(row.Job)
            where job is not null
            select row with
            {
                Job = job,
                SearchText = row.SearchText,
            },
        ];

    private ImmutableDictionary<JobId, LeftoverExecutions> FilterLeftovers(JobReadModel all) =>
        ImmutableDictionary.CreateRange(
            from one in all.LeftoversByJob
            let seen = filterJobLeftovers(one.Value, all.Find(one.Key) is { } job && filterJob(job) is not null)
            where seen is not null
            select KeyValuePair.Create(one.Key, seen)
        );
}
