namespace Dcron.Storage.Sql;

/// <summary>Reads the due times of all jobs for a <see cref="SummaryBuilder"/>.</summary>
internal static class HistorySummary
{
    private static readonly int Parallelism = Math.Min(Environment.ProcessorCount, 4);

    private const string DueRangeSql =
        "SELECT (SELECT min(due) FROM dcron_attempts WHERE due >= @from), (SELECT max(due) FROM dcron_attempts WHERE due < @end)";

    // An index-only scan that returns one row per second, because fetching a row costs several times more than
    // appending a name.
    private const string AttemptsSql = """
        SELECT due, string_agg(CASE WHEN outcome = 1 AND suffix = '' THEN job ELSE '!' || job END, ',')
        FROM dcron_attempts WHERE due >= @from AND due < @end GROUP BY due
        """;

    // Each key is a 13-character due time followed by a job name. CROSS JOIN keeps SQLite from scanning the table for
    // each key.
    private const string AttemptsByDueTimeSql = $"""
        SELECT {AttemptRow.ColumnsBeforeOutput}, '' FROM (SELECT value AS wanted FROM (texts)) AS keys CROSS JOIN dcron_attempts
        WHERE due = CAST(substr(wanted, 1, 13) AS bigint) AND job = substr(wanted, 14)
        """;

    public static async Task ScanAsync(HistoryDatabase database, SummaryBuilder summary, CancellationToken cancel)
    {
        var from = summary.StartExclusive.ToUnixTimeSeconds() + 1;
        var parts = await SplitDueRangeAsync(database, from, summary.EndInclusive.ToUnixTimeSeconds() + 1, cancel);

        // The summary builder is fastest with due times in order. The first subrange is therefore added directly, and
        // the others are buffered in memory.
        var later = await Task.WhenAll(parts.Select(ScanPartAsync));
        foreach (var (due, jobs) in later.SelectMany(seconds => seconds))
            AddToSummary(summary, due, jobs);

        var after = ("after", (object)summary.StartExclusive.ToUnixTimeMilliseconds());
        var through = ("through", (object)summary.EndInclusive.ToUnixTimeMilliseconds());
        var skipsSql = $"{SkipRow.SelectSql} WHERE through > @after AND after < @through";
        await database.ScanAsync(skipsSql, AddSkip, cancel, after, through);
        await database.ScanAsync($"{TrimPointRow.SelectSql} WHERE through > @after", RecordTrimPoint, cancel, after);

        async Task<List<(long Due, string Jobs)>> ScanPartAsync((long From, long End) part, int number)
        {
            var buffered = new List<(long Due, string Jobs)>();
            Action<DbDataReader> read =
                number == 0
                    ? row => AddToSummary(summary, row.GetInt64(0), row.GetString(1))
                    : row => buffered.Add((row.GetInt64(0), row.GetString(1)));
            await database.ScanAsync(AttemptsSql, read, cancel, ("from", part.From), ("end", part.End));
            return buffered;
        }

        void AddSkip(DbDataReader row) => summary.Add(SkipRow.Read(row).ToRecord(JobId.Parse(row.GetString(0))));

        void RecordTrimPoint(DbDataReader row) =>
            summary.RecordTrimmedThrough(row.GetString(0), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1)));
    }

    /// <inheritdoc cref="Dcron.Actors.History.Packs.IRowStore.ReadExecutionsAtDueTimesAsync"/>
    public static async Task<List<RecordedExecution>> ReadExecutionsAtDueTimesAsync(
        HistoryDatabase database,
        IReadOnlyCollection<ExecutionId> dueTimes,
        CancellationToken cancel
    )
    {
        if (dueTimes.Count == 0)
            return [];
        var keys = dueTimes.Select(id =>
            id.Due.ToUnixTimeSeconds().ToString("0000000000000;-000000000000", CultureInfo.InvariantCulture)
            + id.Job.Value
        );
        var query = AttemptsByDueTimeSql.Replace("(texts)", database.JsonArrayTableSql("@keys"));
        var chunks = keys.Chunk(Math.Max(1_000, (dueTimes.Count / Parallelism) + 1));
        var parts = await Task.WhenAll(chunks.Select(ReadChunkAsync));
        return [.. parts.SelectMany(executions => executions)];

        async Task<List<RecordedExecution>> ReadChunkAsync(string[] chunk)
        {
            var rows = new List<AttemptRow>(chunk.Length);
            var json = JsonSerializer.Serialize(chunk);
            await database.ScanAsync(query, row => rows.Add(AttemptRow.Read(row)), cancel, ("keys", json));
            return AttemptRow.SortAndGroupByExecution(rows);
        }
    }

    /// <summary>Splits the part of the range that has attempts into subranges for parallel scans.</summary>
    public static async Task<IEnumerable<(long From, long End)>> SplitDueRangeAsync(
        HistoryDatabase database,
        long from,
        long end,
        CancellationToken cancel
    )
    {
        static (long, long) ReadRange(DbDataReader row) =>
            row.IsDBNull(0) || row.IsDBNull(1) ? (0, -1) : (row.GetInt64(0), row.GetInt64(1));
        var ranges = await database.QueryAsync(DueRangeSql, ReadRange, cancel, ("from", from), ("end", end));
        var (first, last) = ranges[0];
        var length = last - first + 1;
        return Enumerable
            .Range(0, Parallelism)
            .Select(i => (From: first + (length * i / Parallelism), End: first + (length * (i + 1) / Parallelism)))
            .Where(part => part.From < part.End);
    }

    private static void AddToSummary(SummaryBuilder summary, long due, ReadOnlySpan<char> jobs)
    {
        foreach (var range in jobs.Split(','))
        {
            var job = jobs[range];
            if (job[0] == '!')
                summary.RecordOtherAttempt(job[1..], due);
            else
                summary.RecordSuccess(job, due);
        }
    }
}
