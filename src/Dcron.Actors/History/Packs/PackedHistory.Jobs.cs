namespace Dcron.Actors.History.Packs;

// Queries for a single job.
public sealed partial class PackedHistory
{
    private static readonly Comparer<ExecutionId> OldestFirst = Comparer<ExecutionId>.Create(
        (a, b) => a.Due != b.Due ? a.Due.CompareTo(b.Due) : string.CompareOrdinal(a.Suffix, b.Suffix)
    );

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel)
    {
        var due = id.Due.ToUnixTimeSeconds();
        var packed =
            id.Suffix is "" or null && due <= await packs.HorizonAsync(cancel)
                ? await new PackScan(packs, [id.Job], due, due).ReadAsync(cancel).FirstOrDefaultAsync(cancel)
                : null;
        var inRows = await rows.FindAsync(id, cancel);
        return packed?.MergeWith(inRows) ?? inRows;
    }

    public async Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        var behind = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
        if (await packs.HorizonAsync(cancel) is null)
            return await rows.ListAsync(job, cursor, limit, cancel);

        var packed = await new PackScan(packs, [job], Pack.Earliest, behind?.Due.ToUnixTimeSeconds() ?? Pack.Latest)
            .ReadAsync(cancel)
            .Where(end => behind?.Precedes(end.Id) != false)
            .Take(limit + 1)
            .ToListAsync(cancel);
        var page = await rows.ListAsync(job, cursor, limit, cancel);
        var all = (await MergeAsync(packed, page.Items, cancel)).OrderByDescending(e => e.Id, OldestFirst).ToList();
        return new Page<RecordedExecution>(
            [.. all.Take(limit)],
            all.Count > limit ? ExecutionCursor.After(all[limit - 1].Id).ToString() : page.Next
        );
    }

    public async Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        const int most = Accounting.MaxEntries + 1;
        if (await packs.HorizonAsync(cancel) is not { } horizon)
            return await rows.ReadRangeAsync(job, after, through, cancel);

        var scan = new PackScan(
            packs,
            [job],
            after.ToUnixTimeSeconds() + 1,
            Math.Min(horizon, through.ToUnixTimeSeconds())
        );
        var packed = await scan.ReadAsync(cancel).TakeLast(most).ToListAsync(cancel);
        var range = await rows.ReadRangeAsync(job, after, through, cancel);
        return range with
        {
            Executions =
            [
                .. (await MergeAsync(packed, range.Executions, cancel)).OrderBy(e => e.Id, OldestFirst).Take(most),
            ],
            TrimmedThrough = new[] { range.TrimmedThrough, await TrimMarks.ReadForJobAsync(packs, job, cancel) }.Max(),
        };
    }

    private async Task<IEnumerable<RecordedExecution>> MergeAsync(
        IEnumerable<PackedResult> packed,
        IEnumerable<RecordedExecution> inRows,
        CancellationToken cancel
    )
    {
        var all = inRows.ToDictionary(e => e.Id);
        foreach (var end in packed)
            all[end.Id] = await MergeWithoutOutputAsync(end, hasRows: all.ContainsKey(end.Id), cancel);
        return all.Values;
    }

    // Few packed executions also have rows, and only until their job's next trim.
    private async ValueTask<RecordedExecution> MergeWithoutOutputAsync(
        PackedResult packed,
        bool hasRows,
        CancellationToken cancel
    )
    {
        if (!hasRows)
            return packed.MergeWith(null);
        var whole = packed.MergeWith(await rows.FindAsync(packed.Id, cancel));
        return whole with { Attempts = [.. whole.Attempts.Select(a => a with { Output = "" })] };
    }
}
