using System.Security.Cryptography;
using Dcron.Storage.Etcd;
using Dcron.Storage.Factories;
using Dcron.Storage.Formats;
using Dcron.Storage.Options;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Copy;

/// <summary>Copies attempts with their output, skips, and each job's trim point (the due time up to which its history
/// was deleted). Without the trim point, old due times would appear to have no result.</summary>
internal sealed class HistoryCopy(StorageOptions targetOptions) : ICopyPart
{
    private const int PageSize = 100;

    private readonly SqliteHistory source = new(targetOptions.DataDir);
    private readonly IRowStore target = HistoryStore.Create(targetOptions).RowStore;
    private int shortenedRequestCount;

    public string Name => "history";

    /// <summary>Whether there is a SQLite history to copy. False if the target also keeps its history in SQLite, or the
    /// file does not exist.</summary>
    public static bool IsNeeded(StorageOptions to) =>
        to.SqlHistory is not { IsSqlite: true } && File.Exists(Path.Combine(to.DataDir, SqliteHistory.FileName));

    /// <summary>Upgrades the source to the current schema, as a node start would.</summary>
    /// <exception cref="StartException">The history exceeds the etcd size limit, so its oldest entries would be
    /// lost.</exception>
    public static async Task PrepareAsync(StorageOptions to, CancellationToken cancel)
    {
        // The constants are upper bounds for each row's names, numbers and JSON. Packs (compressed batches) count
        // double, because they may use only half of the size limit.
        const string size = """
            SELECT (SELECT total(500 + length(CAST(output || reason || coalesce(request, '') AS BLOB))) FROM dcron_attempts)
                 + (SELECT total(500 + length(reason)) FROM dcron_skips)
                 + (SELECT 2 * total(200 + length(data)) FROM dcron_packs)
            """;
        await using var source = new SqliteHistory(to.DataDir);
        var bytes = await source.WriteAsync(
            async transaction =>
            {
                await HistorySchema.UpgradeAsync(transaction, source, cancel);
                return to.SqlHistory is null ? Convert.ToInt64(await transaction.ScalarAsync(size, cancel)) : 0;
            },
            cancel
        );
        if (to.SqlHistory is not null || bytes <= to.Etcd!.HistoryMaxBytes)
            return;
        throw new StartException(
            NodeExitCode.ConfigurationError,
            $"The history is about {(bytes >> 20) + 1} MiB, but the limit in etcd is {to.Etcd.HistoryMaxBytes >> 20} MiB, so the oldest entries would be lost. "
                + "Raise dcron.history.etcd.max-size (to at most a quarter of etcd's quota), or keep the history in PostgreSQL (dcron.history.store = sql)."
        );
    }

    public async Task CopyAsync(CancellationToken cancel)
    {
        await target.InitializeAsync(cancel);
        var format = await HistorySchema.ReadFormatAsync(source, cancel);
        await target.RaiseFormatAsync(
            format == StoreFormat.V4 && !target.SupportsFormat4 ? StoreFormat.V3 : format,
            cancel
        );
        await ForEachPageAsync<AttemptRow>(page => target.WriteAsync([.. page.Select(ToRecord)], [], cancel), cancel);
        await ForEachPageAsync<SkipRow>(
            page => target.WriteAsync([], [.. page.Select(s => s.ToRecord(JobId.Parse(s.Job)))], cancel),
            cancel
        );
        await ForEachPageAsync<TrimPointRow>(
            page =>
                target is EtcdExecutionStore etcd
                    ? etcd.MarkTrimmedAsync(page, cancel)
                    : ((SqlExecutionStore)target).MarkTrimmedAsync(page, cancel),
            cancel
        );
        var packs = new SqlPackStore(source);
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is { } horizon)
            await target.Packs.RaiseDueTimeUpperBoundAsync(horizon, cancel);
        await foreach (var some in ReadAllPacksAsync(packs, cancel).Chunk(PageSize).WithCancellation(cancel))
            await target.Packs.ReplaceAsync([], some, cancel);
    }

    public async Task<string> VerifyAsync(CancellationToken cancel)
    {
        var several = new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = cancel };
        Task<long> VerifyRowsAsync<T>(Func<T, CancellationToken, ValueTask> verify)
            where T : IHistoryRow<T> =>
            ForEachPageAsync<T>(page => Parallel.ForEachAsync(page, several, verify), cancel);
        var attempts = await VerifyRowsAsync<AttemptRow>(VerifyAttemptAsync);
        var skips = await VerifyRowsAsync<SkipRow>(VerifySkipAsync);
        await VerifyRowsAsync<TrimPointRow>(VerifyTrimPointAsync);
        var packs = await GetFingerprintsAsync(new SqlPackStore(source), cancel);
        if (!packs.SetEquals(await GetFingerprintsAsync(target.Packs, cancel)))
            throw ICopyPart.CreateMismatchException("an execution pack");
        var summary = $"attempts with output {attempts}, skips {skips}";
        if (packs.Count > 0)
            summary += $", execution packs {packs.Count}";
        const string shortened = "manual runs copied without their arguments and environment (too large for etcd)";
        return shortenedRequestCount > 0 ? $"{summary}; {shortened}: {shortenedRequestCount}" : summary;
    }

    public async ValueTask DisposeAsync()
    {
        await source.DisposeAsync();
        await target.DisposeAsync();
    }

    private static async IAsyncEnumerable<Pack> ReadAllPacksAsync(
        IPackStore packs,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        if (await packs.ReadDueTimeUpperBoundAsync(cancel) is not { } horizon)
            yield break;
        for (var bucketNumber = 0; bucketNumber < PackBuckets.TotalBucketCount; bucketNumber++)
            await foreach (var pack in packs.ReadAsync(bucketNumber, Pack.MinDueTime, horizon, cancel))
                yield return pack;
    }

    private static async Task<HashSet<string>> GetFingerprintsAsync(IPackStore packs, CancellationToken cancel)
    {
        var prints = new HashSet<string>();
        await foreach (var p in ReadAllPacksAsync(packs, cancel))
            prints.Add(
                $"{p.Bucket} {p.FirstDueTime} {p.LastDueTime} {Convert.ToBase64String(SHA256.HashData(p.Data.Span))}"
            );
        return prints;
    }

    private static AttemptRecord ToRecord(AttemptRow row) => AttemptRow.SortAndGroupByExecution([row])[0].Attempts[0];

    private async ValueTask VerifyAttemptAsync(AttemptRow row, CancellationToken cancel)
    {
        var record = ToRecord(row);
        var wanted = AttemptRow.From(record);
        var found = (await target.FindAsync(record.Id.Execution, cancel, record.Id.Node))
            ?.Attempts.Where(a => a.Id == record.Id)
            .Select(AttemptRow.From)
            .FirstOrDefault();
        if (found == wanted)
            return;
        if (
            wanted.Request is null
            || found != wanted with { Request = StoredRequest.ReplaceOverridesWithPlaceholder(wanted.Request) }
        )
            throw ICopyPart.CreateMismatchException($"the execution {record.Id.Execution}");
        Interlocked.Increment(ref shortenedRequestCount);
    }

    private async ValueTask VerifySkipAsync(SkipRow row, CancellationToken cancel)
    {
        if (!(await ReadTargetAtDueTimeAsync(row.Job, row.Through, cancel)).Skips.Select(SkipRow.From).Contains(row))
            throw ICopyPart.CreateMismatchException($"a skip of {row.Job}");
    }

    private async ValueTask VerifyTrimPointAsync(TrimPointRow row, CancellationToken cancel)
    {
        var range = await ReadTargetAtDueTimeAsync(row.Job, row.Through, cancel);
        if (range.TrimmedThrough?.ToUnixTimeMilliseconds() != row.Through)
            throw ICopyPart.CreateMismatchException($"the start of the history of {row.Job}");
    }

    private Task<RecordedRange> ReadTargetAtDueTimeAsync(string job, long millis, CancellationToken cancel) =>
        target.ReadRangeAsync(
            JobId.Parse(job),
            DateTimeOffset.FromUnixTimeMilliseconds(millis - 1),
            DateTimeOffset.FromUnixTimeMilliseconds(millis + 1),
            cancel
        );

    private Task<long> ForEachPageAsync<T>(Func<T[], Task> take, CancellationToken cancel)
        where T : IHistoryRow<T> =>
        source.ReadAsync(
            async connection =>
            {
                await using var command = connection.BuildCommand(T.SelectSql, []);
                await using var reader = await command.ExecuteReaderAsync(cancel);
                var count = 0L;
                foreach (var page in ReadRows<T>(reader).Chunk(PageSize))
                {
                    await take(page);
                    count += page.Length;
                }

                return count;
            },
            cancel
        );

    private static IEnumerable<T> ReadRows<T>(DbDataReader reader)
        where T : IHistoryRow<T>
    {
        while (reader.Read())
            yield return T.Read(reader);
    }
}
