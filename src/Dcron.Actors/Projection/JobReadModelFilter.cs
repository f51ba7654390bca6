using System.Runtime.CompilerServices;

namespace Dcron.Actors.Projection;

/// <summary>Filters a node's read models for a caller with restricted access. Only changed blocks are filtered
/// again.</summary>
/// <param name="show">Returns the caller's view of a job, or null to hide it. It must not change the fields that lists
/// search and sort by.</param>
/// <param name="showRemains">Does the same for a job's leftover executions. The second argument is whether the job is
/// visible.</param>
public sealed class JobReadModelFilter(
    IJobProjection source,
    Func<JobView, JobView?> show,
    Func<JobRemains, bool, JobRemains?> showRemains
) : IJobProjection
{
    private readonly ConditionalWeakTable<JobReadModel, JobReadModel> readModels = [];
    private readonly ConditionalWeakTable<JobRow[], JobRow[]> blocks = [];

    public JobReadModel Current => Filter(source.Current);

    public async Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel) =>
        Filter(await source.NextAsync(seen, cancel));

    public async Task<JobReadModel> FreshAsync(CancellationToken cancel) => Filter(await source.FreshAsync(cancel));

    public async Task<JobReadModel> LatestAsync(CancellationToken cancel) => Filter(await source.LatestAsync(cancel));

    private JobReadModel Filter(JobReadModel readModel) =>
        readModels.GetValue(readModel, all =>
            all.MapBlocks(block => blocks.GetValue(block, FilterBlock), FilterRemains(all))
        );

    private JobRow[] FilterBlock(JobRow[] block) =>
        [.. from row in block let job = show(row.Job) where job is not null select row with { Job = job }];

    private ImmutableDictionary<JobId, JobRemains> FilterRemains(JobReadModel all) =>
        ImmutableDictionary.CreateRange(
            from one in all.Remains
            let seen = showRemains(one.Value, all.Find(one.Key) is { } job && show(job) is not null)
            where seen is not null
            select KeyValuePair.Create(one.Key, seen)
        );
}
