using Dcron.Actors.Protocol;
using Dcron.Core.Health;

namespace Dcron.Application.Access;

// Reads of jobs, calendars and nodes, filtered to what the caller may see.
public sealed partial class GuardedClient
{
    // Page size for label-restricted callers, for whom most items may be filtered out.
    private const int FilteredPageSize = 1000;

    private Caller AuthorizedReader => access.Demand(Right.See);

    public async Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) =>
        AuthorizedReader.FilterVisible(await FindUnfilteredJobAsync(job, cancel));

    public async Task<DeletedJob?> FindDeletedAsync(JobId job, CancellationToken cancel) =>
        AuthorizedReader.FilterVisible(await unguarded.FindDeletedAsync(job, cancel));

    public async Task<ImmutableArray<EarlierDefinition>?> ListEarlierAsync(JobId job, CancellationToken cancel) =>
        await MaySeeAsync(job, cancel) && await unguarded.ListEarlierAsync(job, cancel) is { } earlier
            ? AuthorizedReader.FilterVisible(earlier)
            : null;

    public Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListFilteredAsync(
            unguarded.ListJobsAsync,
            Visibility.FilterVisible,
            job => job.Definition.Name,
            after,
            limit,
            cancel
        );

    public Task<Page<DeletedJob>> ListDeletedAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListFilteredAsync(unguarded.ListDeletedAsync, Visibility.FilterVisible, job => job.Name, after, limit, cancel);

    public async Task<QueueShown> ShowQueueAsync(int limit, CancellationToken cancel)
    {
        if (!AuthorizedReader.IsLimitedToLabels)
            return await unguarded.ShowQueueAsync(limit, cancel);
        var queue = await unguarded.ShowQueueAsync(FilteredPageSize, cancel);
        var seen = await jobs.FreshAsync(cancel);
        return queue with { Waiting = [.. queue.Waiting.Where(one => seen.Includes(one.Execution)).Take(limit)] };
    }

    public async Task<NodeAttempts?> ShowAttemptsAsync(string node, CancellationToken cancel)
    {
        var caller = AuthorizedReader;
        var attempts = await unguarded.ShowAttemptsAsync(node, cancel);
        if (attempts is null || !caller.IsLimitedToLabels)
            return attempts;
        var seen = jobs.Current;
        return attempts with { Items = [.. attempts.Items.Where(one => seen.Includes(one.Id.Execution))] };
    }

    public Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguarded.ListPausesAsync, cancel);

    public Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        ReadUnfilteredAsync(stop => unguarded.FindCalendarAsync(calendar, stop), cancel);

    public Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguarded.ListCalendarsAsync, cancel);

    public async Task<ClusterView> ShowClusterAsync(CancellationToken cancel)
    {
        var caller = AuthorizedReader;
        var cluster = await unguarded.ShowClusterAsync(cancel);
        if (!caller.IsLimitedToLabels)
            return cluster;
        cluster = cluster with { Members = caller.FilterVisible(cluster.Members) };
        if (cluster.Stalls is not { IsEmpty: false } stalls)
            return cluster;
        var seen = jobs.Current;
        return cluster with
        {
            Stalls =
            [
                .. stalls.Select(stall => stall with { Jobs = stall.Jobs.RemoveAll(job => seen.Find(job) is null) }),
            ],
        };
    }

    public Task<ImmutableArray<HistoryHealth>> CheckHistoryAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguarded.CheckHistoryAsync, cancel);

    public async Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel) =>
        AuthorizedReader.FilterVisible(await unguarded.ListNodesAsync(cancel));

    public Task<ImmutableArray<MembersSeen>> CompareMembersAsync(CancellationToken cancel) =>
        ReadUnfilteredAsync(unguarded.CompareMembersAsync, cancel);

    // For data that needs no filtering, only read permission.
    private async Task<T> ReadUnfilteredAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancel)
    {
        access.Demand(Right.See);
        return await read(cancel);
    }

    private async Task<bool> MaySeeAsync(JobId job, CancellationToken cancel) =>
        !AuthorizedReader.IsLimitedToLabels || await FindJobAsync(job, cancel) is not null;

    // Reads until the page is full, because consumers treat an empty page as the end and continue after a page's last
    // name.
    private async Task<Page<T>> ListFilteredAsync<T>(
        Func<JobId?, int, CancellationToken, Task<Page<T>>> list,
        Func<Caller, T?, T?> filter,
        Func<T, JobId> name,
        JobId? after,
        int limit,
        CancellationToken cancel
    )
        where T : class
    {
        var caller = AuthorizedReader;
        var found = new List<T>();
        while (true)
        {
            var page = await list(after, caller.IsLimitedToLabels ? FilteredPageSize : limit, cancel);
            found.AddRange(page.Items.Select(one => filter(caller, one)).OfType<T>());
            if (found.Count > limit)
                return new Page<T>([.. found.Take(limit)], name(found[limit - 1]).Value);
            if (page.Next is null || !caller.IsLimitedToLabels)
                return new Page<T>([.. found], page.Next);
            after = name(page.Items[^1]);
        }
    }
}
