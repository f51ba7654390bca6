using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Projection;

/// <summary>The pictures of a node as somebody sees them who may not see all. Of each new one it looks only at the blocks that have changed.</summary>
/// <param name="show">A job as it is seen, alike in all that lists search and sort by; null: it is not seen.</param>
/// <param name="showRemains">The same of what is left of one, and whether that job is seen.</param>
public sealed class JobReadModelFilter(IJobProjection whole, Func<JobView, JobView?> show, Func<JobRemains, bool, JobRemains?> showRemains) : IJobProjection
{
    private readonly ConditionalWeakTable<JobReadModel, JobReadModel> pictures = [];
    private readonly ConditionalWeakTable<JobRow[], JobRow[]> blocks = [];

    public JobReadModel Current => Of(whole.Current);

    public async Task<JobReadModel> NextAsync(JobReadModel seen, CancellationToken cancel) => Of(await whole.NextAsync(seen, cancel));

    public async Task<JobReadModel> FreshAsync(CancellationToken cancel) => Of(await whole.FreshAsync(cancel));

    public async Task<JobReadModel> LatestAsync(CancellationToken cancel) => Of(await whole.LatestAsync(cancel));

    private JobReadModel Of(JobReadModel picture) => pictures.GetValue(picture, all => all.Through(block => blocks.GetValue(block, Show), RemainsOf(all)));

    private JobRow[] Show(JobRow[] block) => [.. from row in block let job = show(row.Job) where job is not null select row with { Job = job }];

    private ImmutableDictionary<JobId, JobRemains> RemainsOf(JobReadModel all) => ImmutableDictionary.CreateRange(
        from one in all.Remains
        let seen = showRemains(one.Value, all.Find(one.Key) is { } job && show(job) is not null)
        where seen is not null
        select KeyValuePair.Create(one.Key, seen));
}
