namespace Dcron.Storage.Sql;

/// <summary>Keeps the SQL history within a size limit, as planned by <see cref="HistoryShares"/>. It runs concurrently
/// with writes, in short transactions. Each cutoff is a due time, so nodes that evict at the same time do not delete
/// twice as much.</summary>
internal sealed class SqlHistoryEviction(
    HistoryDatabase database,
    SqlPackStore packs,
    HistoryLimit limit,
    TimeProvider clock
)
{
    // The budget of one transaction, which blocks SQLite's writes: 8 MiB of output, 1,000 small rows or 64 jobs.
    private const long TransactionBudgetBytes = 8L << 20,
        MinRowCostBytes = 8L << 10,
        StatementCostBytes = 128L << 10;

    // Starts at the limit to force a measurement after startup.
    private long bytesWrittenSinceMeasurement = limit.MaxBytes;
    private long packBytesAtLastMeasurement;

    /// <summary>Changes at most <c>most</c> rows, and returns the number changed.</summary>
    private delegate Task<int> Change(ReusedCommands sql, int most, CancellationToken cancel);

    public HistoryEviction? LastEviction { get; private set; }

    public void AddWrittenBytes(long bytes) => Interlocked.Add(ref bytesWrittenSinceMeasurement, bytes);

    /// <summary>Measures the history if it may have grown by more than the limit's headroom since the last measurement,
    /// and evicts old data if it is too large.</summary>
    public async Task EnforceLimitAsync(CancellationToken cancel)
    {
        await packs.FindEvictionCutoffAsync(cancel);
        var written = Interlocked.Read(ref bytesWrittenSinceMeasurement);
        var packed = packs.LastMeasuredBytes;
        if (written + Math.Max(0, packed - packBytesAtLastMeasurement) <= limit.HeadroomBytes)
            return;

        var jobs = await SqlHistorySizes.MeasureAsync(database, limit, cancel);
        var room = limit.MaxBytes - packed;
        if (jobs.Sum(job => job.TotalBytes) > room)
            await EvictAsync(jobs, room - limit.HeadroomBytes, cancel);
        AddWrittenBytes(-written);
        packBytesAtLastMeasurement = packed;
    }

    private async Task EvictAsync(List<JobSize> jobs, long keep, CancellationToken cancel)
    {
        var entries = jobs.ConvertAll(job => job.GetEntriesNewestFirst());
        var oversized = jobs.Zip(entries, HistoryShares.PlanRetention(entries, keep))
            .Select(each => (Job: each.First, Entries: each.Second, Cut: each.Third))
            .Where(each => each.Cut.KeptBytes < each.Job.TotalBytes)
            .ToList();
        var largestFirst = oversized.OrderByDescending(each => each.Job.TotalBytes - each.Cut.KeptBytes);
        string[] names = [.. largestFirst.Select(each => each.Job.JobName)];

        // Jobs are in key order, the same order in which writes and trimming take their locks.
        var planned = oversized.SelectMany(each => PlanChanges(each.Job, each.Entries, each.Cut));
        var changes = new Queue<(Change Apply, long RowCost)>(planned);
        while (changes.Count > 0)
        {
            await database.WriteWithReusedCommandsAsync(sql => ApplyBatchAsync(sql, changes, cancel), cancel);
            LastEviction = HistoryEviction.ForJobs(clock.GetUtcNow(), limit, names);
        }
    }

    private static async Task<bool> ApplyBatchAsync(
        ReusedCommands sql,
        Queue<(Change Apply, long RowCost)> changes,
        CancellationToken cancel
    )
    {
        for (var budget = TransactionBudgetBytes; budget > 0 && changes.TryPeek(out var change); )
        {
            var most = (int)Math.Max(1, budget / change.RowCost);
            var changed = await change.Apply(sql, most, cancel);
            if (changed < most)
                changes.Dequeue();
            budget -= StatementCostBytes + (changed * change.RowCost);
        }

        return true;
    }

    private IEnumerable<(Change Apply, long RowCost)> PlanChanges(
        JobSize job,
        HistoryEntry[] entries,
        RetainedHistory cut
    )
    {
        var rowCost = Math.Max(MinRowCostBytes, job.MaxBytesPerDueTime);
        if (Newest(cut.KeptRecordCount.., entry => entry.IsAttempt) is { } run)
            yield return (
                (sql, most, cancel) =>
                    HistoryTrimming.DeleteAttemptsThroughAsync(sql, job.JobName, run / 1000, most, cancel),
                rowCost
            );
        if (Newest(cut.KeptOutputCount..cut.KeptRecordCount, entry => entry.OutputBytes > 0) is { } output)
            yield return (CreateOutputRemoval(job.JobName, job.OldestDueTimeWithOutput / 1000, output / 1000), rowCost);
        if (Newest(cut.KeptRecordCount.., entry => !entry.IsAttempt) is { } skip)
            yield return (
                (sql, most, cancel) => HistoryTrimming.DeleteSkipsThroughAsync(sql, job.JobName, skip, most, cancel),
                MinRowCostBytes
            );

        long? Newest(Range range, Func<HistoryEntry, bool> matches) =>
            entries[range].Where(matches).Max(entry => (long?)entry.Due);
    }

    // Each call resumes after the previous one, to avoid rescanning rows.
    private Change CreateOutputRemoval(string job, long from, long through) =>
        async (sql, most, cancel) =>
        {
            const string key = "job, due, suffix, node, number";
            var ofJob = database.JobConditionSql("@job");
            var hasOutput = $"octet_length(output) > {limit.OutputRemovedNote.Length}";

            // The output condition is repeated outside the subquery. The database checks it again after waiting for
            // another node's row lock, so a row's output_cut grows only once.
            var which = $"""
                {hasOutput} AND ({key}) IN (
                  SELECT {key} FROM dcron_attempts WHERE {ofJob} AND due BETWEEN @from AND @through AND {hasOutput} ORDER BY {key} LIMIT @most + 0)
                """;
            var changed = await sql.QueryAsync(
                $"{database.ReplaceOutputSql(which)} RETURNING due",
                r => r.GetInt64(0),
                cancel,
                ("job", job),
                ("from", from),
                ("through", through),
                ("most", most),
                ("output", limit.OutputRemovedNote)
            );
            if (changed.Count > 0)
                from = changed.Max();
            return changed.Count;
        };
}
