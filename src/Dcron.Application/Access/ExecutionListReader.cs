namespace Dcron.Application.Access;

/// <summary>Lists unfinished executions from the read model, then finished ones from the history.</summary>
public sealed class ExecutionListReader(IDcronClient client, IJobProjection jobs)
{
    // A cursor's prefix says which part of the list it points into.
    private const string UnfinishedCursorPrefix = "open ";
    private const string HistoryCursorPrefix = "ended ";

    /// <param name="position"><see cref="Page{T}.Next"/> of the same query, or null for the first page.</param>
    /// <exception cref="SchedulerUnavailableException">The history does not respond, or this node has not received the
    /// job list since it started.</exception>
    public async Task<Page<ExecutionView>> ReadAsync(
        ExecutionQuery query,
        bool open,
        bool ended,
        string? position,
        int limit,
        CancellationToken cancel
    )
    {
        var all = await jobs.GetWithLocalChangesAsync(cancel);
        var found = new List<ExecutionView>();
        var isInHistory = position?.StartsWith(HistoryCursorPrefix, StringComparison.Ordinal) == true;
        if (open && query.Outcomes.IsEmpty && !isInHistory)
        {
            var after = position is null
                ? (ExecutionId?)null
                : ExecutionId.Parse(position[UnfinishedCursorPrefix.Length..]);
            var rest = FindUnfinishedExecutions(all, query)
                .Where(o => after is not { } last || CompareNewestFirst(o.Id, last) > 0)
                .OrderBy(o => o.Id, Comparer<ExecutionId>.Create(CompareNewestFirst))
                .Take(limit + 1)
                .ToList();
            found.AddRange(
                rest.Take(limit).Select(o => ExecutionViews.MergeWithRecord(o, recorded: null, withOutput: false))
            );
            if (rest.Count > limit)
                return new Page<ExecutionView>([.. found], UnfinishedCursorPrefix + found[^1].Id);
            position = null;
        }

        if (!ended)
            return new Page<ExecutionView>([.. found], null);
        if (found.Count == limit)
            return new Page<ExecutionView>([.. found], HistoryCursorPrefix);
        var cursor =
            position is null || position.Length == HistoryCursorPrefix.Length
                ? null
                : position[HistoryCursorPrefix.Length..];
        var page = await client.SearchExecutionsAsync(query, cursor, limit - found.Count, cancel);

        // An execution that awaits a retry is also in the history. Skip it if the read model has it, because it was
        // then already listed among the open executions.
        found.AddRange(page.Items.Where(e => !all.IsExecutionOpen(e.Id) && (open || e.Outcome is not null)));
        return new Page<ExecutionView>([.. found], page.Next is null ? null : HistoryCursorPrefix + page.Next);
    }

    /// <summary>Returns the matching armed, running and waiting executions, unsorted.</summary>
    private static IEnumerable<ExecutionView> FindUnfinishedExecutions(JobReadModel all, ExecutionQuery query)
    {
        return (query.Job is { } job ? all.GetOpenExecutions(job) : all.OpenExecutions).Where(open => Matches(open));

        bool Matches(ExecutionView open)
        {
            if (query.Node is not null && !open.Attempts.Any(a => a.Id.Node == query.Node))
                return false;
            if (query.Trigger is { } trigger && open.Trigger != trigger)
                return false;
            return !(open.Id.Due < query.From || open.Id.Due > query.To);
        }
    }

    private static int CompareNewestFirst(ExecutionId a, ExecutionId b)
    {
        var order = b.Due.CompareTo(a.Due);
        if (order == 0)
            order = a.Job.CompareTo(b.Job);
        return order != 0 ? order : string.CompareOrdinal(a.Suffix, b.Suffix);
    }
}
