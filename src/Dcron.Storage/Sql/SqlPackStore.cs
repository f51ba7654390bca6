using System.Data.Common;
using System.Runtime.CompilerServices;
using Dcron.Actors.History.Packs;

namespace Dcron.Storage.Sql;

/// <summary>
/// Stores packs as rows of <c>dcron_packs</c>, and the horizon (the latest packed due time) in <c>dcron_horizon</c>.
/// </summary>
internal sealed class SqlPackStore(HistoryDatabase database, HistoryLimit? limit = null) : IPackStore
{
    private const int InitialPageSize = 4;
    private const int MaxPageSize = 128;
    private const int PacksPerStatement = 64;
    private const int RowOverhead = 100;

    // Packs are measured again when they may have grown by a hundredth of the limit.
    private const int MeasurementsPerLimit = 100;

    private const string PageSql = """
        SELECT first_due, last_due, id, version, data FROM dcron_packs
        WHERE shelf = @shelf AND last_due >= @from AND last_due <= @last AND (last_due < @last OR id < @id) AND first_due <= @through
        ORDER BY last_due DESC, id DESC LIMIT @most
        """;

    // Starts at the limit to force a measurement after startup.
    private long unmeasured = limit?.Bytes ?? 0;
    private long? excess;

    public HistoryLimit? Limit => limit;

    /// <summary>The last measured size of the packs, capped at their share of the limit.</summary>
    public long Bytes { get; private set; }

    public async Task<long?> HorizonAsync(CancellationToken cancel) =>
        await database.QueryAsync("SELECT due FROM dcron_horizon", r => r.GetInt64(0), cancel) is [var due]
            ? due
            : null;

    public Task ExtendHorizonAsync(long horizon, CancellationToken cancel) =>
        database.WriteAsync(
            async transaction =>
            {
                await HistorySchema.MarkPackedAsync(transaction, cancel);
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
        int shelf,
        long from,
        long through,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var last = Pack.SliceEnd(through);
        var id = long.MaxValue;
        for (var most = shelf == Shelves.Log ? MaxPageSize : InitialPageSize; ; most = Math.Min(4 * most, MaxPageSize))
        {
            var page = await database.QueryAsync(
                PageSql,
                r => new Pack(shelf, r.GetInt64(0), r.GetInt64(1), r.GetInt64(2), r.GetFieldValue<byte[]>(4))
                {
                    Version = r.GetInt64(3),
                },
                cancel,
                ("shelf", shelf),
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
            last = page[^1].Last;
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
                    var values = string.Join(
                        ", ",
                        some.Select((p, i) => $"({p.Shelf}, {p.Last}, {p.Id}, {p.First}, {p.Version + 1}, @d{i})")
                    );
                    await transaction.ExecuteAsync(
                        $"INSERT INTO dcron_packs (shelf, last_due, id, first_due, version, data) VALUES {values}",
                        cancel,
                        [.. some.Select((p, i) => ($"d{i}", (object)p.Data.ToArray()))]
                    );
                }

                if (limit is not null)
                    Interlocked.Add(ref unmeasured, Math.Max(0, SizeOf(fresh) - SizeOf(old)));
                return true;
            },
            cancel
        );

    public async Task<long?> FindEvictionCutoffAsync(CancellationToken cancel)
    {
        var written = Interlocked.Read(ref unmeasured);
        if (limit is null || (excess is null && written <= limit.Bytes / MeasurementsPerLimit))
            return null;
        var sizes = await database.QueryAsync(
            $"SELECT last_due, sum({RowOverhead} + octet_length(data)) FROM dcron_packs WHERE shelf <= {Shelves.Log} GROUP BY last_due",
            r => (Due: r.GetInt64(0), Bytes: r.GetInt64(1)),
            cancel
        );
        Interlocked.Add(ref unmeasured, -written);
        Bytes = Math.Min(limit.MaxPackBytes, sizes.Sum(size => size.Bytes));
        return excess = limit.FindPackEvictionCutoff(sizes.ToDictionary());
    }

    private static long SizeOf(IReadOnlyList<Pack> packs) => packs.Sum(pack => (long)RowOverhead + pack.Data.Length);

    private static async Task<bool> TryDeleteAsync(
        DbTransaction transaction,
        IReadOnlyList<Pack> old,
        CancellationToken cancel
    )
    {
        await transaction.SaveAsync("untouched", cancel);
        var deleted = await transaction.QueryAsync(
            $"""
            DELETE FROM dcron_packs WHERE shelf = @shelf AND last_due BETWEEN @from AND @through AND id IN ({string.Join(
                ", ",
                old.Select(p => p.Id)
            )})
            RETURNING id, version
            """,
            r => (r.GetInt64(0), r.GetInt64(1)),
            cancel,
            ("shelf", old[0].Shelf),
            ("from", old.Min(p => p.Last)),
            ("through", old.Max(p => p.Last))
        );
        if (deleted.ToHashSet().SetEquals(old.Select(p => (p.Id, p.Version))))
            return true;
        await transaction.RollbackAsync("untouched", cancel);
        return false;
    }
}
