using Dcron.Actors.Protocol;

namespace Dcron.Actors.History.Packs;

// Queries across jobs.
public sealed partial class PackedHistory
{
    private const int MaxSearchRounds = 20;
    private const int MaxCandidates = 1_000;

    public async Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var behind = cursor is null ? (ExecutionId?)null : ExecutionId.Parse(cursor);
        if (await packs.HorizonAsync(cancel) is not { } horizon || query.From?.ToUnixTimeSeconds() > horizon)
            return await rows.SearchAsync(query, cursor, limit, cancel);

        var found = new List<RecordedExecution>();
        for (
            var (turn, most) = (0, limit + 1);
            turn < (query.Output is null ? MaxSearchRounds : 1);
            turn++, most = Math.Min(2 * most, MaxCandidates)
        )
        {
            (var candidates, behind) = await FindCandidatesAsync(query, behind, horizon, most, cancel);
            found.AddRange(candidates.Where(query.Matches));
            if (found.Count > limit)
                return new Page<RecordedExecution>([.. found.Take(limit)], found[limit - 1].Id.ToString());
            if (behind is null)
                break;
        }

        return new Page<RecordedExecution>([.. found], behind?.ToString());
    }

    public async Task<HistoryChart> ChartAsync(ReadChart asked, CancellationToken cancel)
    {
        var chart = new ChartBuilder(asked.From, asked.To, asked.Step);
        if (await packs.HorizonAsync(cancel) is { } horizon)
            await CountPackedAsync(chart, asked, Math.Min(horizon, chart.End.ToUnixTimeSeconds() - 1), cancel);
        await rows.CountAsync(chart, asked, cancel);
        return chart.Build();
    }

    public async Task<ImmutableArray<JobSummary>> SummarizeAsync(
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        if (await packs.HorizonAsync(cancel) is not { } horizon)
            return await rows.SummarizeAsync(after, through, cancel);

        var summary = new SummaryBuilder(after, through);
        var scan = new PackScan(
            packs,
            null,
            after.ToUnixTimeSeconds() + 1,
            Math.Min(horizon, through.ToUnixTimeSeconds())
        );
        await foreach (var end in scan.ReadAsync(cancel))
            summary.RecordSuccess(end.Job.Value, end.Due);
        await rows.ScanAsync(summary, cancel);
        foreach (var (job, trimmed) in await TrimMarks.ReadAllAsync(packs, cancel))
            summary.RecordTrimmedThrough(job, trimmed);

        var wanted = summary.GetExecutionsToLoad();
        var parts = await PackScan.FindAsync(packs, wanted.Where(id => id.Due.ToUnixTimeSeconds() <= horizon), cancel);
        foreach (var execution in await MergeAsync(parts.Values, await rows.ReadDueTimesAsync(wanted, cancel), cancel))
            summary.Add(execution);
        return summary.Build();
    }

    /// <returns>Complete executions in order, including every match through <c>Last</c>, or through the end if that is
    /// null.</returns>
    private async Task<(List<RecordedExecution> Found, ExecutionId? Last)> FindCandidatesAsync(
        ExecutionQuery query,
        ExecutionId? after,
        long horizon,
        int limit,
        CancellationToken cancel
    )
    {
        // A match may have its node in a pack and its outcome in a row, or vice versa, so filter rows by only one of
        // the two.
        var maySucceed = query.Outcomes.IsEmpty || query.Outcomes.Contains(Outcome.Succeeded);
        var ofRows = query with
        {
            Node = maySucceed && query.Output is null ? query.Node : null,
            Outcomes = maySucceed && (query.Node ?? query.Output) is not null ? [] : query.Outcomes,
        };
        var page = await rows.SearchCandidatesAsync(ofRows, after, limit, cancel);
        var order = rows.GetSortOrder(query);
        var last = page.Next is null ? (ExecutionId?)null : ExecutionId.Parse(page.Next);

        var mayBePlain = maySucceed && query is { Output: null, Trigger: not (Trigger.Manual or Trigger.Backfill) };
        var packed = mayBePlain ? await FindFirstPackedAsync(query, after, last, horizon, limit, cancel) : [];
        if (packed.Count == limit)
            last = packed[^1].Id;

        var found = new Dictionary<ExecutionId, RecordedExecution>();
        var withRows =
            packed.Count == 0
                ? []
                : await rows.ListIdsAsync(
                    packed.Select(end => end.Job).ToHashSet(),
                    packed[^1].Due,
                    packed[0].Due,
                    cancel
                );
        foreach (var end in packed)
            found[end.Id] = await MergeWithoutOutputAsync(end, withRows.Contains(end.Id), cancel);

        var others = page
            .Items.Where(e => !found.ContainsKey(e.Id) && (last is null || order.Compare(e.Id, last.Value) <= 0))
            .ToList();
        var parts = await PackScan.FindAsync(
            packs,
            others.Select(e => e.Id).Where(id => id.Due.ToUnixTimeSeconds() <= horizon),
            cancel
        );
        foreach (var execution in await MergeAsync(parts.Values, others, cancel))
            found[execution.Id] = execution;

        // The row with the matching output may have been superseded by a packed result.
        foreach (var (id, part) in query.Output is null ? [] : parts)
            if (!query.MatchesOutput(part.MergeWith(await rows.FindAsync(id, cancel))))
                found.Remove(id);
        return ([.. found.Values.OrderBy(e => e.Id, order)], last);
    }

    /// <summary>
    /// Finds the first executions in a range, in order, that have a packed result matching the query.
    /// </summary>
    private async Task<List<PackedResult>> FindFirstPackedAsync(
        ExecutionQuery query,
        ExecutionId? after,
        ExecutionId? last,
        long horizon,
        int limit,
        CancellationToken cancel
    )
    {
        var order = rows.GetSortOrder(query);
        var from = new[] { query.From?.AddTicks(TimeSpan.TicksPerSecond - 1), last?.Due }.Max()?.ToUnixTimeSeconds()
            ?? Pack.Earliest;
        var through = Math.Min(horizon, new[] { query.To, after?.Due }.Min()?.ToUnixTimeSeconds() ?? horizon);
        var scan = new PackScan(packs, query.Job is { } job ? [job] : null, from, through);
        var first = new PriorityQueue<PackedResult, ExecutionId>(
            Comparer<ExecutionId>.Create((a, b) => order.Compare(b, a))
        );
        await foreach (var end in scan.ReadAsync(cancel))
        {
            var id = end.Id;
            if (
                !MatchesQuery(end)
                || (after is not null && order.Compare(id, after.Value) <= 0)
                || (last is not null && order.Compare(id, last.Value) > 0)
            )
                continue;
            if (first.Count < limit)
                first.Enqueue(end, id);
            else
                first.EnqueueDequeue(end, id);
            if (first.Count == limit)
                scan.From = first.Peek().Due;
        }

        return [.. first.UnorderedItems.OrderBy(item => item.Priority, order).Select(item => item.Element)];

        bool MatchesQuery(PackedResult? end)
        {
            for (; end is not null; end = end.Previous)
                if (
                    (query.Node is null || end.Node == query.Node)
                    && (query.Trigger is null || end.Trigger == query.Trigger)
                )
                    return true;
            return false;
        }
    }

    private async Task CountPackedAsync(ChartBuilder chart, ReadChart asked, long through, CancellationToken cancel)
    {
        var from = asked.From.ToUnixTimeSeconds();
        var step = (long)asked.Step.TotalSeconds;
        var except = asked.Except.ToHashSet();
        var jobs = asked.Job is { } job ? new[] { job } : null;

        // All jobs together may have millions of rows, so query only slices that have packs, and keep only a hash per
        // row.
        var withRows = new Dictionary<long, HashSet<int>>();
        await foreach (var end in new PackScan(packs, jobs, from, through).ReadAsync(cancel))
        {
            if (except.Count > 0 && except.Contains(end.Id))
                continue;
            var (first, last) = jobs is null
                ? (Math.Max(from, Pack.SliceStart(end.Due)), Math.Min(through, Pack.SliceEnd(end.Due)))
                : (from, through);
            if (!withRows.TryGetValue(first, out var hashes))
                withRows[first] = hashes = [
                    .. (await rows.ListIdsAsync(jobs, first, last, cancel)).Select(id => id.GetHashCode()),
                ];

            // The row query will count its part as a whole execution, so subtract that.
            var inRows =
                hashes.Count > 0 && hashes.Contains(end.Id.GetHashCode()) ? await rows.FindAsync(end.Id, cancel) : null;
            if (inRows is not null)
                chart.Add(inRows, count: -1);
            if (inRows is not null || end.Previous is not null)
                chart.Add(end.MergeWith(inRows));
            else
                chart.Add(
                    (int)((end.Due - from) / step),
                    Outcome.Succeeded,
                    end.Started - (end.ToStart ?? end.Due * 1000),
                    1
                );
        }
    }
}
