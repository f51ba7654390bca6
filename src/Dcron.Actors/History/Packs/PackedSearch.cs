namespace Dcron.Actors.History.Packs;

/// <summary>Reads the candidates for one page of a search, from rows and packs together.</summary>
/// <param name="maxPackedDueUnixSeconds">The upper bound on packed due times.</param>
/// <param name="firstBatchSize">The size of the first batch. Each further batch is twice as large.</param>
internal sealed class PackedSearch(
    IRowStore rows,
    ExecutionQuery query,
    long maxPackedDueUnixSeconds,
    int firstBatchSize
)
{
    private const int MaxBatchSize = 1_000;

    private readonly IComparer<ExecutionId> sortOrder = rows.GetSortOrder(query);
    private int batchSize = firstBatchSize;

    /// <returns>Complete executions in order, including every match through the batch's cursor.</returns>
    public async Task<Page<RecordedExecution>> ReadCandidatesAsync(ExecutionId? startAfter, CancellationToken cancel)
    {
        // A matching execution may have the requested node in a pack and the requested outcome in a row, or vice versa.
        // The row query therefore filters by only one of the two.
        var acceptsSuccess = query.Outcomes.IsEmpty || query.Outcomes.Contains(Outcome.Succeeded);
        var rowQuery = query with
        {
            Node = acceptsSuccess && query.Output is null ? query.Node : null,
            Outcomes = acceptsSuccess && (query.Node ?? query.Output) is not null ? [] : query.Outcomes,
        };
        var rowBatch = await rows.SearchCandidatesAsync(rowQuery, startAfter, batchSize, cancel);
        var last = ExecutionSearch.ParseCursor(rowBatch.Next);

        var mayBePacked =
            acceptsSuccess && query is { Output: null, Trigger: not (Trigger.Manual or Trigger.Backfill) };
        var packed = mayBePacked ? await FindFirstPackedAsync(startAfter, last, cancel) : [];
        if (packed.Count == batchSize)
            last = packed[^1].Id;
        batchSize = Math.Min(2 * batchSize, MaxBatchSize);

        var found = new Dictionary<ExecutionId, RecordedExecution>();
        if (packed.Count > 0)
        {
            var jobs = packed.Select(result => result.Job).ToHashSet();
            var oldestDue = packed[^1].DueUnixSeconds;
            var idsWithRows = await rows.ListExecutionIdsAsync(jobs, oldestDue, packed[0].DueUnixSeconds, cancel);
            foreach (var result in packed)
                found[result.Id] = await result.MergeWithoutOutputAsync(rows, idsWithRows.Contains(result.Id), cancel);
        }

        var others = rowBatch.Items.Where(e => !found.ContainsKey(e.Id) && !SortsAfter(e.Id, last)).ToList();
        var packableIds = others.Select(e => e.Id).Where(id => id.Due.ToUnixTimeSeconds() <= maxPackedDueUnixSeconds);
        var packedParts = await PackScan.FindAsync(rows.Packs, packableIds, cancel);
        foreach (var execution in await PackedResult.MergeAllAsync(rows, packedParts.Values, others, cancel))
            found[execution.Id] = execution;

        // The row with the matching output may have been superseded by a packed result.
        foreach (var (id, part) in query.Output is null ? [] : packedParts)
            if (!query.MatchesOutput(part.MergeWith(await rows.FindAsync(id, cancel))))
                found.Remove(id);
        return new Page<RecordedExecution>([.. found.Values.OrderBy(e => e.Id, sortOrder)], last?.ToString());
    }

    /// <summary>Finds the first executions in a range, in order, that have a matching packed result.</summary>
    private async Task<List<PackedResult>> FindFirstPackedAsync(
        ExecutionId? startAfter,
        ExecutionId? last,
        CancellationToken cancel
    )
    {
        var from = new[] { query.From?.AddTicks(TimeSpan.TicksPerSecond - 1), last?.Due }.Max()?.ToUnixTimeSeconds();
        var through = Math.Min(
            maxPackedDueUnixSeconds,
            new[] { query.To, startAfter?.Due }.Min()?.ToUnixTimeSeconds() ?? maxPackedDueUnixSeconds
        );
        var scan = new PackScan(rows.Packs, query.Job is { } job ? [job] : null, from ?? Pack.MinDueTime, through);
        var lastFirst = Comparer<ExecutionId>.Create((a, b) => sortOrder.Compare(b, a));
        var batch = new PriorityQueue<PackedResult, ExecutionId>(lastFirst);
        await foreach (var result in scan.ReadAsync(cancel))
        {
            var id = result.Id;
            var isInRange = (startAfter is null || SortsAfter(id, startAfter)) && !SortsAfter(id, last);
            if (!isInRange || !MatchesNodeAndTrigger(result))
                continue;
            if (batch.Count < batchSize)
                batch.Enqueue(result, id);
            else
                batch.EnqueueDequeue(result, id);
            if (batch.Count == batchSize)
                scan.MinDueTime = batch.Peek().DueUnixSeconds;
        }

        return [.. batch.UnorderedItems.OrderBy(item => item.Priority, sortOrder).Select(item => item.Element)];
    }

    private bool SortsAfter(ExecutionId id, ExecutionId? bound) =>
        bound is not null && sortOrder.Compare(id, bound.Value) > 0;

    private bool MatchesNodeAndTrigger(PackedResult? result)
    {
        for (; result is not null; result = result.PreviousEntry)
            if (result.Node == (query.Node ?? result.Node) && result.Trigger == (query.Trigger ?? result.Trigger))
                return true;
        return false;
    }
}
