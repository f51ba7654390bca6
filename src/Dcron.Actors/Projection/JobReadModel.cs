using System.Collections;

namespace Dcron.Actors.Projection;

/// <summary>An immutable snapshot of all jobs, as known to this node.</summary>
public sealed class JobReadModel
{
    public static readonly JobReadModel Empty = Create([], 0, complete: false, staleSince: null);

    private const int MaxCachedSelections = 200;

    private readonly JobRows rows;

    // Page cache: concurrent readers tend to request the same pages.
    private readonly ConcurrentDictionary<(JobQuery, JobListCursor?, int, int), JobSelection> selectionCache = new();
    private IReadOnlyList<JobView>? runningJobs;

    private JobReadModel(
        JobRows rows,
        ImmutableDictionary<JobId, LeftoverExecutions> remains,
        long version,
        bool complete,
        DateTimeOffset? staleSince
    )
    {
        this.rows = rows;
        Jobs = new JobViewList(rows);
        LeftoversByJob = remains;
        Version = version;
        IsFullyLoaded = complete;
        StaleSince = staleSince;
    }

    /// <summary>Increases with each read model that this process builds.</summary>
    public long Version { get; }

    /// <summary>False until every partition has sent all of its jobs once.</summary>
    public bool IsFullyLoaded { get; }

    /// <summary>When updates from the scheduler stopped. Null while the read model is live.</summary>
    public DateTimeOffset? StaleSince { get; }

    public int Count => rows.Count;

    /// <summary>All jobs, sorted by name.</summary>
    public IReadOnlyList<JobView> Jobs { get; }

    /// <summary>Jobs with a running attempt, sorted by name.</summary>
    public IReadOnlyList<JobView> RunningJobs => runningJobs ??= FindRunningJobs();

    /// <summary>Disconnected nodes whose attempts may still be running, sorted by name.</summary>
    public IReadOnlyList<AwaitedNode> AwaitedNodes => field ??= AwaitedNode.FromExecutions(OpenExecutions);

    /// <summary>Entries exist only for the few jobs with leftover or unrecorded executions.</summary>
    public ImmutableDictionary<JobId, LeftoverExecutions> LeftoversByJob { get; }

    /// <param name="left">Executions of deleted jobs that are still running, if any.</param>
    public static JobReadModel Create(
        IEnumerable<JobView> jobs,
        long version,
        bool complete,
        DateTimeOffset? staleSince,
        IEnumerable<ExecutionView>? left = null
    ) =>
        new(
            JobRows.Empty.WithChanges(jobs.Select(j => KeyValuePair.Create<JobId, JobView?>(j.Definition.Name, j))),
            (left ?? [])
                .GroupBy(open => open.Id.Job)
                .ToImmutableDictionary(job => job.Key, job => new LeftoverExecutions([.. job], [])),
            version,
            complete,
            staleSince
        );

    /// <summary>Builds the next version.</summary>
    /// <param name="changes">The new state of each changed job. Null for a deleted job.</param>
    internal JobReadModel WithChanges(
        IReadOnlyDictionary<JobId, JobView?> changes,
        ImmutableDictionary<JobId, LeftoverExecutions> remains,
        bool complete,
        DateTimeOffset? staleSince
    ) => new(rows.WithChanges(changes), remains, Version + 1, complete, staleSince);

    /// <summary>Builds a filtered copy of this version by mapping each block of rows.</summary>
    internal JobReadModel MapRowBlocks(
        Func<JobRow[], JobRow[]> map,
        ImmutableDictionary<JobId, LeftoverExecutions> remains
    ) => new(rows.MapBlocks(map), remains, Version, IsFullyLoaded, StaleSince);

    public JobView? Find(JobId job) => rows.IndexOf(job) is >= 0 and var index ? rows[index].Job : null;

    /// <summary>The open executions of the named job, even if it is deleted.</summary>
    public ImmutableArray<ExecutionView> GetOpenExecutions(JobId job) =>
        Find(job)?.OpenExecutions
        ?? LeftoversByJob.GetValueOrDefault(job, LeftoverExecutions.None).RunningAfterDeletion;

    public bool IsExecutionOpen(ExecutionId execution) =>
        GetOpenExecutions(execution.Job).Any(open => open.Id == execution);

    /// <summary>Whether the execution's history record may be incomplete, and so does not show its outcome.</summary>
    public bool IsOpenOrUnrecorded(ExecutionId execution) =>
        IsExecutionOpen(execution)
        || (LeftoversByJob.TryGetValue(execution.Job, out var remains) && remains.NotYetInHistory.Contains(execution));

    /// <summary>Executions due in [from, to), latest first, of one job or (if null) of all jobs.
    /// <inheritdoc cref="IsOpenOrUnrecorded"/></summary>
    public ImmutableArray<ExecutionId> FindOpenOrUnrecorded(
        JobId? job,
        DateTimeOffset from,
        DateTimeOffset to,
        int limit
    )
    {
        // Leave out executions that no node has received yet, because the history has no record of them.
        var open = (job is { } one ? GetOpenExecutions(one) : OpenExecutions)
            .Where(o => o.Attempts.Any(a => a.State != AttemptState.Unplaced))
            .Select(o => o.Id);
        var remains =
            job is null ? LeftoversByJob.Values
            : LeftoversByJob.TryGetValue(job.Value, out var its) ? [its]
            : [];
        var inRange = open.Concat(remains.SelectMany(r => r.NotYetInHistory))
            .Where(id => id.Due >= from && id.Due < to);
        return [.. inRange.OrderByDescending(id => id.Due).Take(limit)];
    }

    /// <summary>The open executions of all jobs, including deleted jobs.</summary>
    public IEnumerable<ExecutionView> OpenExecutions =>
        Jobs.SelectMany(job => job.OpenExecutions).Concat(OpenExecutionsOfDeletedJobs);

    public IEnumerable<ExecutionView> OpenExecutionsOfDeletedJobs =>
        LeftoversByJob.Values.SelectMany(remains => remains.RunningAfterDeletion);

    /// <summary>Returns a page of matching jobs by offset.</summary>
    public JobSelection SelectPage(JobQuery query, int offset, int limit) => SelectPage(query, null, offset, limit);

    /// <summary>Returns the page of matching jobs after a cursor, even if the cursor's job no longer exists.</summary>
    public JobSelection SelectPage(JobQuery query, JobListCursor? after, int limit) =>
        SelectPage(query, after, 0, limit);

    private JobSelection SelectPage(JobQuery query, JobListCursor? after, int offset, int limit)
    {
        var key = (query, after, offset, limit);
        if (selectionCache.TryGetValue(key, out var known))
            return known;
        var selection = ComputeSelection(query, after, offset, limit);
        if (query.ExtraFilter is null && selectionCache.Count < MaxCachedSelections)
            selectionCache.TryAdd(key, selection);
        return selection;
    }

    private JobSelection ComputeSelection(JobQuery query, JobListCursor? after, int offset, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var filter = new JobFilter(query);
        var backwards = query is { Sort: JobSort.Name, Descending: true };
        Position? cursor = after is { } place
            ? new Position(place.SortKey, InSortDirection(GetCursorPosition(place.Job)))
            : null;
        // A bounded heap keeps the first matches in sort order, with the last of them on top. Most other jobs are
        // rejected by one comparison with the top.
        var first = new PriorityQueue<JobView, Position>();
        var wanted = (int)Math.Min((long)offset + limit, rows.Count);
        var total = 0;
        var remaining = 0;
        var index = -1;
        foreach (var block in rows.Blocks)
        {
            foreach (var row in block)
            {
                index++;
                if (!filter.Matches(row))
                    continue;
                total++;
                var isPinned = query.PinnedJobs?.Contains(row.Id) == true;
                var key = isPinned ? long.MinValue : row.GetSortKey(query.Sort, query.Descending);
                var position = new Position(key, InSortDirection(2 * index));
                if (cursor is { } b && position.CompareTo(b) >= 0)
                    continue;
                remaining++;
                if (first.Count < wanted)
                    first.Enqueue(row.Job, position);
                else
                    first.EnqueueDequeue(row.Job, position);
            }
        }

        var items = new JobView[Math.Max(0, first.Count - offset)];
        for (var i = items.Length - 1; i >= 0; i--)
            items[i] = first.Dequeue();
        var more = items.Length > 0 && remaining > offset + items.Length;
        return new JobSelection(items, total) { NextCursor = more ? GetCursor(items[^1], query) : null };

        int InSortDirection(int index) => backwards ? -index : index;
    }

    private static JobListCursor GetCursor(JobView job, JobQuery query) =>
        new(JobRow.Create(job).GetSortKey(query.Sort, query.Descending), job.Definition.Name);

    // Twice the job's index, so that a missing job gets an odd position between its neighbours.
    private int GetCursorPosition(JobId job) =>
        rows.IndexOf(job) is >= 0 and var index ? 2 * index : 2 * ~rows.IndexOf(job) - 1;

    private List<JobView> FindRunningJobs()
    {
        var found = new List<JobView>();
        foreach (var block in rows.Blocks)
        foreach (var row in block)
            if (row.IsRunning)
                found.Add(row.Job);
        return found;
    }

    /// <summary>Compares in reverse order, because the priority queue is a min-heap.</summary>
    private readonly record struct Position(long SortKey, int Index) : IComparable<Position>
    {
        public int CompareTo(Position other) =>
            SortKey != other.SortKey ? other.SortKey.CompareTo(SortKey) : other.Index.CompareTo(Index);
    }

    private sealed class JobViewList(JobRows rows) : IReadOnlyList<JobView>
    {
        public int Count => rows.Count;

        public JobView this[int index] => rows[index].Job;

        public IEnumerator<JobView> GetEnumerator()
        {
            for (var block = 0; block < rows.Blocks.Length; block++)
                foreach (var row in rows.Blocks[block])
                    yield return row.Job;
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
