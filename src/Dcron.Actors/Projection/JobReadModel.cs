using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Actors.Projection;

/// <summary>All jobs as this node knew them at one moment.</summary>
public sealed class JobReadModel
{
    public static readonly JobReadModel Empty = Of([], 0, complete: false, staleSince: null);

    private const int MaxKept = 200;

    private readonly JobRows rows;

    // Many who look at the same moment look at the same pages.
    private readonly ConcurrentDictionary<(JobQuery, JobPlace?, int, int), JobSelection> selections = new();
    private IReadOnlyList<JobView>? running;

    private JobReadModel(
        JobRows rows, ImmutableDictionary<JobId, JobRemains> remains, long version, bool complete, DateTimeOffset? staleSince)
    {
        (this.rows, Jobs, Remains) = (rows, new ViewsOf(rows), remains);
        (Version, Complete, StaleSince) = (version, complete, staleSince);
    }

    /// <summary>Grows with each picture of this process.</summary>
    public long Version { get; }

    /// <summary>False until every part of the scheduler has told all of its jobs once.</summary>
    public bool Complete { get; }

    /// <summary>Since when no scheduler has told of changes; null: it is live.</summary>
    public DateTimeOffset? StaleSince { get; }

    public int Count => rows.Count;

    /// <summary>By name.</summary>
    public IReadOnlyList<JobView> Jobs { get; }

    /// <summary>Jobs with an attempt that runs, by name.</summary>
    public IReadOnlyList<JobView> Running => running ??= FindRunning();

    /// <summary>Nodes with awaited attempts, by name.</summary>
    public IReadOnlyList<AwaitedNode> AwaitedNodes => field ??= AwaitedNode.In(Open);

    /// <summary>Of few jobs there is anything.</summary>
    public ImmutableDictionary<JobId, JobRemains> Remains { get; }

    /// <param name="left">What still runs of jobs that are deleted; null: nothing.</param>
    public static JobReadModel Of(
        IEnumerable<JobView> jobs, long version, bool complete, DateTimeOffset? staleSince, IEnumerable<ExecutionView>? left = null) => new(
        JobRows.Empty.With(jobs.Select(j => KeyValuePair.Create<JobId, JobView?>(j.Definition.Name, j))),
        (left ?? []).GroupBy(open => open.Id.Job).ToImmutableDictionary(job => job.Key, job => new JobRemains([.. job], [])), version, complete, staleSince);

    /// <summary>The next picture.</summary>
    /// <param name="changes">Jobs as they are now; null: there is none of that name any more.</param>
    internal JobReadModel With(
        IReadOnlyDictionary<JobId, JobView?> changes,
        ImmutableDictionary<JobId, JobRemains> remains,
        bool complete,
        DateTimeOffset? staleSince) =>
        new(rows.With(changes), remains, Version + 1, complete, staleSince);

    /// <summary>The same moment, with what is seen of each block of jobs.</summary>
    internal JobReadModel Through(Func<JobRow[], JobRow[]> see, ImmutableDictionary<JobId, JobRemains> remains) =>
        new(rows.Through(see), remains, Version, Complete, StaleSince);

    public JobView? Find(JobId job) => rows.IndexOf(job) is >= 0 and var index ? rows[index].Job : null;

    /// <summary>All that is open of a job of that name, be it deleted or not.</summary>
    public ImmutableArray<ExecutionView> OpenOf(JobId job) => Find(job)?.Open ?? Remains.GetValueOrDefault(job, JobRemains.None).Left;

    public bool IsOpen(ExecutionId execution) => OpenOf(execution.Job).Any(open => open.Id == execution);

    /// <summary>Whether the history may have only a part of the execution: then that part says nothing of how it ends.</summary>
    public bool IsUnsettled(ExecutionId execution) =>
        IsOpen(execution) || (Remains.TryGetValue(execution.Job, out var remains) && remains.Unrecorded.Contains(execution));

    /// <summary>Those that were due from one instant and before another, at most so many of them, the latest first; of one job or of all (null).</summary>
    /// <inheritdoc cref="IsUnsettled"/>
    public ImmutableArray<ExecutionId> Unsettled(JobId? job, DateTimeOffset from, DateTimeOffset to, int most)
    {
        // Of what no node has had yet, nothing is recorded.
        var open = (job is { } one ? OpenOf(one) : Open).Where(o => o.Attempts.Any(a => a.State != AttemptState.Unplaced)).Select(o => o.Id);
        var remains = job is null ? Remains.Values : Remains.TryGetValue(job.Value, out var its) ? [its] : [];
        return [.. open.Concat(remains.SelectMany(r => r.Unrecorded)).Where(id => id.Due >= from && id.Due < to).OrderByDescending(id => id.Due).Take(most)];
    }

    /// <summary>All that is open, of deleted jobs as well.</summary>
    public IEnumerable<ExecutionView> Open => Jobs.SelectMany(job => job.Open).Concat(Left);

    /// <summary>What still runs of jobs that are deleted.</summary>
    public IEnumerable<ExecutionView> Left => Remains.Values.SelectMany(remains => remains.Left);

    /// <summary>Of the jobs that the query finds, <paramref name="limit"/> after the first <paramref name="offset"/>.</summary>
    public JobSelection Select(JobQuery query, int offset, int limit) => Select(query, null, offset, limit);

    /// <summary>Of the jobs that the query finds, <paramref name="limit"/> that come after <paramref name="after"/>, whether or not that job is still there.</summary>
    public JobSelection Select(JobQuery query, JobPlace? after, int limit) => Select(query, after, 0, limit);

    private JobSelection Select(JobQuery query, JobPlace? after, int offset, int limit)
    {
        var key = (query, after, offset, limit);
        if (selections.TryGetValue(key, out var known)) return known;
        var selection = Find(query, after, offset, limit);
        if (query.Where is null && selections.Count < MaxKept) selections.TryAdd(key, selection);
        return selection;
    }

    private JobSelection Find(JobQuery query, JobPlace? after, int offset, int limit)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(limit);
        var filter = new JobFilter(query);
        var backwards = query is { Sort: JobSort.Name, Descending: true };
        Position? behind = after is { } place ? new Position(place.Key, Turned(HalfStepOf(place.Job))) : null;
        // The first of them so far, the last of these in front: most jobs of a long list are compared with that one alone.
        var first = new PriorityQueue<JobView, Position>();
        var wanted = (int)Math.Min((long)offset + limit, rows.Count);
        var (total, left, index) = (0, 0, -1);
        foreach (var block in rows.Blocks)
        {
            foreach (var row in block)
            {
                index++;
                if (!filter.Takes(row)) continue;
                total++;
                var key = query.First?.Contains(row.Name) == true ? long.MinValue : row.KeyIn(query.Sort, query.Descending);
                var position = new Position(key, Turned(2 * index));
                if (behind is { } b && position.CompareTo(b) >= 0) continue;
                left++;
                if (first.Count < wanted) first.Enqueue(row.Job, position);
                else first.EnqueueDequeue(row.Job, position);
            }
        }

        var items = new JobView[Math.Max(0, first.Count - offset)];
        for (var i = items.Length - 1; i >= 0; i--) items[i] = first.Dequeue();
        var more = items.Length > 0 && left > offset + items.Length;
        return new JobSelection(items, total) { Next = more ? PlaceOf(items[^1], query) : null };

        int Turned(int index) => backwards ? -index : index;
    }

    private static JobPlace PlaceOf(JobView job, JobQuery query) => new(JobRow.Of(job).KeyIn(query.Sort, query.Descending), job.Definition.Name);

    // Twice its index; between those of its neighbours where the job is not there.
    private int HalfStepOf(JobId job) => rows.IndexOf(job) is >= 0 and var index ? 2 * index : 2 * ~rows.IndexOf(job) - 1;

    private List<JobView> FindRunning()
    {
        var found = new List<JobView>();
        foreach (var block in rows.Blocks)
            foreach (var row in block)
                if (row.Runs) found.Add(row.Job);
        return found;
    }

    /// <summary>A later one is the smaller, as the queue has the smallest in front.</summary>
    private readonly record struct Position(long Key, int Index) : IComparable<Position>
    {
        public int CompareTo(Position other) => Key != other.Key ? other.Key.CompareTo(Key) : other.Index.CompareTo(Index);
    }

    private sealed class ViewsOf(JobRows rows) : IReadOnlyList<JobView>
    {
        public int Count => rows.Count;

        public JobView this[int index] => rows[index].Job;

        public IEnumerator<JobView> GetEnumerator()
        {
            for (var block = 0; block < rows.Blocks.Length; block++)
                foreach (var row in rows.Blocks[block]) yield return row.Job;
        }

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
