using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Health;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Application.Access;

// Reads of jobs, calendars and nodes, filtered to what the caller may see.
public sealed partial class GuardedClient
{
    // Page size for label-restricted callers, for whom most items may be filtered out.
    private const int ReadAtOnce = 1000;

    private Caller Reader => access.Demand(Right.See);

    public async Task<JobView?> FindJobAsync(JobId job, CancellationToken cancel) => Reader.Sees(await FindAnyJobAsync(job, cancel));

    public async Task<DeletedJob?> FindDeletedAsync(JobId job, CancellationToken cancel) => Reader.Sees(await whole.FindDeletedAsync(job, cancel));

    public async Task<ImmutableArray<EarlierDefinition>?> ListEarlierAsync(JobId job, CancellationToken cancel) =>
        await MaySeeAsync(job, cancel) && await whole.ListEarlierAsync(job, cancel) is { } earlier ? Reader.Sees(earlier) : null;

    public Task<Page<JobView>> ListJobsAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListAsync(whole.ListJobsAsync, Visibility.Sees, job => job.Definition.Name, after, limit, cancel);

    public Task<Page<DeletedJob>> ListDeletedAsync(JobId? after, int limit, CancellationToken cancel) =>
        ListAsync(whole.ListDeletedAsync, Visibility.Sees, job => job.Name, after, limit, cancel);

    public async Task<QueueShown> ShowQueueAsync(int limit, CancellationToken cancel)
    {
        if (!Reader.IsLimited) return await whole.ShowQueueAsync(limit, cancel);
        var (queue, seen) = (await whole.ShowQueueAsync(ReadAtOnce, cancel), await jobs.FreshAsync(cancel));
        return queue with { Waiting = [.. queue.Waiting.Where(one => seen.Includes(one.Execution)).Take(limit)] };
    }

    public async Task<NodeAttempts?> ShowAttemptsAsync(string node, CancellationToken cancel)
    {
        var (caller, attempts) = (Reader, await whole.ShowAttemptsAsync(node, cancel));
        if (attempts is null || !caller.IsLimited) return attempts;
        var seen = jobs.Current;
        return attempts with { Items = [.. attempts.Items.Where(one => seen.Includes(one.Id.Execution))] };
    }

    public Task<ImmutableArray<PauseRule>> ListPausesAsync(CancellationToken cancel) => ReadAsync(whole.ListPausesAsync, cancel);

    public Task<CalendarDefinition?> FindCalendarAsync(CalendarId calendar, CancellationToken cancel) =>
        ReadAsync(stop => whole.FindCalendarAsync(calendar, stop), cancel);

    public Task<ImmutableArray<CalendarSummary>> ListCalendarsAsync(CancellationToken cancel) => ReadAsync(whole.ListCalendarsAsync, cancel);

    public async Task<ClusterView> ShowClusterAsync(CancellationToken cancel)
    {
        var (caller, cluster) = (Reader, await whole.ShowClusterAsync(cancel));
        if (!caller.IsLimited) return cluster;
        cluster = cluster with { Members = caller.Sees(cluster.Members) };
        if (cluster.Stalls is not { IsEmpty: false } stalls) return cluster;
        var seen = jobs.Current;
        return cluster with { Stalls = [.. stalls.Select(stall => stall with { Jobs = stall.Jobs.RemoveAll(job => seen.Find(job) is null) })] };
    }

    public Task<ImmutableArray<HistoryHealth>> CheckHistoryAsync(CancellationToken cancel) => ReadAsync(whole.CheckHistoryAsync, cancel);

    public async Task<ImmutableArray<NodeView>> ListNodesAsync(CancellationToken cancel) => Reader.Sees(await whole.ListNodesAsync(cancel));

    public Task<ImmutableArray<MembersSeen>> CompareMembersAsync(CancellationToken cancel) => ReadAsync(whole.CompareMembersAsync, cancel);

    // For data that needs no filtering, only read permission.
    private async Task<T> ReadAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancel)
    {
        access.Demand(Right.See);
        return await read(cancel);
    }

    private async Task<bool> MaySeeAsync(JobId job, CancellationToken cancel) => !Reader.IsLimited || await FindJobAsync(job, cancel) is not null;

    // Reads until the page is full, because consumers treat an empty page as the end and continue after a page's last name.
    private async Task<Page<T>> ListAsync<T>(
        Func<JobId?, int, CancellationToken, Task<Page<T>>> list, Func<Caller, T?, T?> see, Func<T, JobId> name,
        JobId? after, int limit, CancellationToken cancel)
        where T : class
    {
        var (caller, found) = (Reader, new List<T>());
        while (true)
        {
            var page = await list(after, caller.IsLimited ? ReadAtOnce : limit, cancel);
            found.AddRange(page.Items.Select(one => see(caller, one)).OfType<T>());
            if (found.Count > limit) return new Page<T>([.. found.Take(limit)], name(found[limit - 1]).Value);
            if (page.Next is null || !caller.IsLimited) return new Page<T>([.. found], page.Next);
            after = name(page.Items[^1]);
        }
    }
}
