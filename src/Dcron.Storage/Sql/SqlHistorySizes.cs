namespace Dcron.Storage.Sql;

/// <summary>The measured size of one job's rows. Due times are in Unix milliseconds.</summary>
internal sealed class JobSize(string name)
{
    public string JobName => name;

    public HistoryEntryGroups AttemptSizes { get; } = new();

    public HistoryEntryGroups SkipSizes { get; } = new();

    /// <summary>The size of the job's largest entry, which is an upper bound on the cost of changing one row.</summary>
    public long MaxBytesPerDueTime { get; private set; }

    /// <summary>The oldest due time with output that can be removed.</summary>
    public long OldestDueTimeWithOutput { get; private set; }

    public long TotalBytes { get; private set; }

    /// <param name="entry">Must be older than all previously added entries of its kind.</param>
    public void Add(HistoryEntry entry)
    {
        (entry.IsAttempt ? AttemptSizes : SkipSizes).Add(entry);
        TotalBytes += entry.RecordBytes + entry.OutputBytes;
        MaxBytesPerDueTime = Math.Max(MaxBytesPerDueTime, entry.RecordBytes + entry.OutputBytes);
        if (entry.OutputBytes > 0)
            OldestDueTimeWithOutput = entry.Due;
    }

    public HistoryEntry[] GetEntriesNewestFirst() =>
        [.. AttemptSizes.Groups.Concat(SkipSizes.Groups).OrderByDescending(entry => entry.Due)];
}

/// <summary>Estimates row sizes for the size limit. File sizes are unsuitable, because PostgreSQL does not shrink files
/// and they cannot be attributed to jobs. Both databases can return an output's length without reading it.</summary>
internal static class SqlHistorySizes
{
    // The overhead covers numbers, row headers and index entries. Key strings are also stored in two indexes.
    private const int RowOverheadBytes = 200,
        KeyCopiesPerRow = 3;

    // Keeps queries short, because a long one delays SQLite's checkpoints and PostgreSQL's vacuum.
    private const int RowsPerQuery = 10_000;

    // Sorts after every job name.
    private const string MaxJobNameSentinel = "\uffff";

    public static long EstimateBytes(AttemptRow row) =>
        RowOverheadBytes
        + (KeyCopiesPerRow * (GetUtf8ByteCount(row.Job) + GetUtf8ByteCount(row.Suffix) + GetUtf8ByteCount(row.Node)))
        + GetUtf8ByteCount(row.Reason)
        + GetUtf8ByteCount(row.Request)
        + GetUtf8ByteCount(row.Output);

    public static long EstimateBytes(SkipRow row) =>
        RowOverheadBytes
        + (KeyCopiesPerRow * (GetUtf8ByteCount(row.Job) + GetUtf8ByteCount(row.Suffix)))
        + GetUtf8ByteCount(row.Reason)
        + GetUtf8ByteCount(row.Schedule);

    /// <summary>Reads the sizes of all rows, without locking any.</summary>
    /// <returns>The jobs in key order.</returns>
    public static async Task<List<JobSize>> MeasureAsync(
        HistoryDatabase database,
        HistoryLimit limit,
        CancellationToken cancel
    )
    {
        // Removing an output saves only its length beyond the placeholder's.
        var removable =
            $"CASE WHEN octet_length(output) > {limit.OutputRemovedNote.Length} THEN octet_length(output) - {limit.OutputRemovedNote.Length} ELSE 0 END";
        var key = $"{RowOverheadBytes} + {KeyCopiesPerRow} * (octet_length(job) + octet_length(suffix))";
        var attempt =
            $"{key} + {KeyCopiesPerRow} * octet_length(node) + octet_length(reason) + coalesce(octet_length(request), 0) + octet_length(output)";
        var skip = $"{key} + octet_length(reason) + octet_length(schedule)";

        var jobs = new Dictionary<string, JobSize>();
        var attempts = ScanAsync(database, "dcron_attempts", "due", isByJob: false, attempt, removable, cancel);
        await foreach (var (job, due, bytes, output) in attempts)
            SizeOf(job).Add(new HistoryEntry(due * 1000, IsAttempt: true, bytes - output, output));
        var skips = ScanAsync(database, "dcron_skips", "through", isByJob: true, skip, "0", cancel);
        await foreach (var (job, through, bytes, _) in skips)
            SizeOf(job).Add(new HistoryEntry(through, IsAttempt: false, bytes, 0));
        return [.. jobs.Values.OrderBy(job => job.JobName, StringComparer.Ordinal)];

        JobSize SizeOf(string job) => jobs.TryGetValue(job, out var size) ? size : jobs[job] = new JobSize(job);
    }

    /// <param name="isByJob">Whether the table's index begins with the job, rather than with the due time.</param>
    private static async IAsyncEnumerable<(string Job, long Due, long Bytes, long Output)> ScanAsync(
        HistoryDatabase database,
        string table,
        string due,
        bool isByJob,
        string bytes,
        string output,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var (after, order) = isByJob
            ? ($"(job, {due}) < (@job, @due)", $"job DESC, {due} DESC")
            : ($"({due}, job) < (@due, @job)", $"{due} DESC, job DESC");

        // LIMIT applies to the rows before they are grouped. If it applied to the groups, PostgreSQL might sort the
        // whole table for each page.
        var sql = $"""
            SELECT job, {due}, sum(bytes), sum(removable), count(*) FROM (
              SELECT job, {due}, {bytes} AS bytes, {output} AS removable FROM {table} WHERE {after}
              ORDER BY {order} LIMIT @most) AS page
            GROUP BY job, {due} ORDER BY {order}
            """;
        for (var (before, most) = ((Job: MaxJobNameSentinel, Due: long.MaxValue), RowsPerQuery); ; )
        {
            var page = await database.QueryAsync(
                sql,
                ReadRow,
                cancel,
                ("job", before.Job),
                ("due", before.Due),
                ("most", most)
            );

            // The last due time of a full page may have more rows, so the next page begins with it.
            var isFull = page.Sum(row => row.Rows) == most;
            foreach (var row in page.SkipLast(isFull ? 1 : 0))
                yield return (row.Job, row.Due, row.Bytes, row.Output);
            if (!isFull)
                yield break;
            if (page is [.., var complete, _])
                before = (complete.Job, complete.Due);
            else
                most *= 2;
        }

        static (string Job, long Due, long Bytes, long Output, long Rows) ReadRow(DbDataReader row) =>
            (row.GetString(0), row.GetInt64(1), row.GetInt64(2), row.GetInt64(3), row.GetInt64(4));
    }

    private static int GetUtf8ByteCount(string? text) => Encoding.UTF8.GetByteCount(text ?? "");
}
