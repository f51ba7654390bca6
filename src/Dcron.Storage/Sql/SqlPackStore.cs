namespace Dcron.Storage.Sql;

/// <summary>Stores packs as rows of <c>dcron_packs</c>, and the horizon (the latest packed due time) in
/// <c>dcron_horizon</c>.</summary>
internal sealed class SqlPackStore(HistoryDatabase database, HistoryLimit? limit = null) : IPackStore
{
    private const int InitialPageSize = 4;
    private const int MaxPageSize = 128;
    private const int PacksPerStatement = 64;
    private const int RowOverheadBytes = 100;

    // Packs are measured again when they may have grown by a hundredth of the limit.
    private const int RemeasureThresholdDivisor = 100;

    private const string PageSql = """
        SELECT first_due, last_due, id, version, data FROM dcron_packs
        WHERE shelf = @shelf AND last_due >= @from AND last_due <= @last AND (last_due < @last OR id < @id) AND first_due <= @through
        ORDER BY last_due DESC, id DESC LIMIT @most
        """;

    // Starts at the limit to force a measurement after startup.
    private long bytesWrittenSinceMeasurement = limit?.MaxBytes ?? 0;
    private long? lastEvictionCutoff;

    public HistoryLimit? SizeLimit => limit;

    /// <summary>The last measured size of the packs, capped at their share of the limit.</summary>
    public long LastMeasuredBytes { get; private set; }

    public async Task<long?> ReadDueTimeUpperBoundAsync(CancellationToken cancel) =>
        await database.QueryAsync("SELECT due FROM dcron_horizon", r => r.GetInt64(0), cancel) is [var due]
            ? due
            : null;

    public Task RaiseDueTimeUpperBoundAsync(long horizon, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                await HistorySchema.RaiseToPackedVersionAsync(transaction, cancel);
                await transaction.ExecuteAsync(
                    "INSERT INTO dcron_horizon (id, due) VALUES (1, @due) ON CONFLICT (id) DO UPDATE SET due = excluded.due WHERE excluded.due > dcron_horizon.due",
                    cancel,
                    ("due", horizon)
                );
                return true;
            },
            cancel
        );

    public async IAsyncEnumerable<Pack> ReadAsync(
        int bucketNumber,
        long from,
        long through,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var last = Pack.SliceEnd(through);
        var id = long.MaxValue;
        var firstPageSize = bucketNumber == PackBuckets.LogBucket ? MaxPageSize : InitialPageSize;
        for (var most = firstPageSize; ; most = Math.Min(4 * most, MaxPageSize))
        {
            var page = await database.QueryAsync(
                PageSql,
                r => new Pack(bucketNumber, r.GetInt64(0), r.GetInt64(1), r.GetInt64(2), r.GetFieldValue<byte[]>(4))
                {
                    Version = r.GetInt64(3),
                },
                cancel,
                ("shelf", bucketNumber),
                ("from", from),
                ("through", through),
                ("last", last),
                ("id", id),
                ("most", most)
            );
            foreach (var pack in page)
                yield return pack;
            if (page.Count < most)
                yield break;
            last = page[^1].LastDueTime;
            id = page[^1].Id;
        }
    }

    public Task<bool> ReplaceAsync(IReadOnlyList<Pack> old, IReadOnlyList<Pack> fresh, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                if (old.Count > 0 && !await TryDeleteAsync(transaction, old, cancel))
                    return false;
                foreach (var some in fresh.Chunk(PacksPerStatement))
                {
                    var values = string.Join(", ", some.Select(FormatRow));
                    await transaction.ExecuteAsync(
                        $"INSERT INTO dcron_packs (shelf, last_due, id, first_due, version, data) VALUES {values}",
                        cancel,
                        [.. some.Select((p, i) => ($"d{i}", (object)p.Data.ToArray()))]
                    );
                }

                if (limit is null)
                    return true;
                var addedBytes = Math.Max(0, EstimateBytes(fresh) - EstimateBytes(old));
                Interlocked.Add(ref bytesWrittenSinceMeasurement, addedBytes);
                return true;
            },
            cancel
        );

    public async Task<long?> FindEvictionCutoffAsync(CancellationToken cancel)
    {
        var written = Interlocked.Read(ref bytesWrittenSinceMeasurement);
        if (limit is null || (lastEvictionCutoff is null && written <= limit.MaxBytes / RemeasureThresholdDivisor))
            return null;
        var sizes = await database.QueryAsync(
            $"SELECT last_due, sum({RowOverheadBytes} + octet_length(data)) FROM dcron_packs WHERE shelf <= {PackBuckets.LogBucket} GROUP BY last_due",
            r => (Due: r.GetInt64(0), Bytes: r.GetInt64(1)),
            cancel
        );
        Interlocked.Add(ref bytesWrittenSinceMeasurement, -written);
        LastMeasuredBytes = Math.Min(limit.MaxPackBytes, sizes.Sum(size => size.Bytes));
        return lastEvictionCutoff = limit.FindPackEvictionCutoff(sizes.ToDictionary());
    }

    private static string FormatRow(Pack pack, int index) =>
        $"({pack.Bucket}, {pack.LastDueTime}, {pack.Id}, {pack.FirstDueTime}, {pack.Version + 1}, @d{index})";

    private static long EstimateBytes(IReadOnlyList<Pack> packs) =>
        packs.Sum(pack => (long)RowOverheadBytes + pack.Data.Length);

    private static async Task<bool> TryDeleteAsync(
        DbTransaction transaction,
        IReadOnlyList<Pack> old,
        CancellationToken cancel
    )
    {
        await transaction.SaveAsync("untouched", cancel);
        var ids = string.Join(", ", old.Select(p => p.Id));
        var deleted = await transaction.QueryAsync(
            $"""
            DELETE FROM dcron_packs WHERE shelf = @shelf AND last_due BETWEEN @from AND @through AND id IN ({ids})
            RETURNING id, version
            """,
            r => (r.GetInt64(0), r.GetInt64(1)),
            cancel,
            ("shelf", old[0].Bucket),
            ("from", old.Min(p => p.LastDueTime)),
            ("through", old.Max(p => p.LastDueTime))
        );
        if (deleted.ToHashSet().SetEquals(old.Select(p => (p.Id, p.Version))))
            return true;
        await transaction.RollbackAsync("untouched", cancel);
        return false;
    }
}
