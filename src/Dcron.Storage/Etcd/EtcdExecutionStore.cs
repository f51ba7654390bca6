using System.Globalization;
using Akka.Persistence.Etcd.Client;
using Dcron.Actors.History;
using Dcron.Actors.History.Packs;
using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Storage.Sql;

namespace Dcron.Storage.Etcd;

/// <summary>
/// The history in etcd, under <c>h/</c> of the key prefix, ordered by job and due time. Several nodes can use it
/// concurrently. A batch spans several transactions, but each attempt is atomic with its output. The sender repeats a
/// partly failed batch.
/// </summary>
public sealed partial class EtcdExecutionStore : IRowStore
{
    private const int MaxParallelRequests = 4;

    private readonly EtcdSettings settings;
    private readonly EtcdConnection connection;
    private readonly EtcdHistoryKeys keys;
    private readonly EtcdSchema schema;
    private readonly EtcdHistoryWriter writer;
    private readonly EtcdHistoryReader reader;
    private readonly EtcdHistorySearch search;
    private readonly EtcdHistoryScan scan;
    private readonly EtcdHistoryTrimming trimming;
    private readonly EtcdHistoryEviction eviction;
    private readonly EtcdPackStore packs;
    private readonly TimeProvider clock;
    private readonly HistoryLimit sizeLimit;
    private long bytesSinceMeasurement;
    private long packedWhenMeasured;

    /// <param name="settings">The section <c>akka.persistence.etcd</c>.</param>
    /// <param name="maxBytes">The size limit, above which the largest job histories are trimmed. Packs may use half of
    /// it.</param>
    public EtcdExecutionStore(EtcdSettings settings, long maxBytes, TimeProvider clock)
    {
        this.settings = settings;
        sizeLimit = HistoryLimit.ForEtcd(maxBytes);
        this.clock = clock;
        connection = new EtcdConnection(settings, clock);
        keys = new EtcdHistoryKeys(settings.KeyPrefix + "h/");
        schema = new EtcdSchema(connection, keys);
        writer = new EtcdHistoryWriter(connection, keys);
        reader = new EtcdHistoryReader(connection, keys);
        scan = new EtcdHistoryScan(connection, keys, reader);
        search = new EtcdHistorySearch(connection, keys, reader, scan);
        trimming = new EtcdHistoryTrimming(connection, keys, reader);
        eviction = new EtcdHistoryEviction(connection, keys, scan, trimming, sizeLimit);
        packs = new EtcdPackStore(connection, keys, reader, schema, sizeLimit);
        bytesSinceMeasurement = maxBytes;
    }

    public HistoryEviction? LastEviction { get; private set; }

    /// <exception cref="StoreUnavailableException">etcd is unavailable, or a newer release wrote the history. The
    /// message gives the remedy.</exception>
    public Task InitializeAsync(CancellationToken cancel) =>
        WrapErrorsAsync(async () =>
        {
            var found = await schema.OpenAsync(cancel);
            return EtcdSchema.FormatOf(found)
                ?? throw new StoreUnavailableException(
                    $"The history in {settings} has schema version {found}, written by a newer dcrond. "
                        + $"This release supports version {EtcdSchema.VersionOf(StoreFormat.V3)}. "
                        + "Run the newer release, or use a different akka.persistence.etcd.key-prefix."
                );
        });

    public Task<StoreFormat> ReadFormatAsync(CancellationToken cancel) =>
        WrapErrorsAsync(() => schema.ReadFormatAsync(cancel));

    public Task RaiseFormatAsync(StoreFormat format, CancellationToken cancel) =>
        WrapErrorsAsync(() => schema.RaiseAsync(format, cancel));

    public async Task WriteAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    )
    {
        try
        {
            await WriteRowsAsync(attempts, skips, cancel);
        }
        catch (StoreUnavailableException e) when (e.InnerException is EtcdException { Fault: EtcdFault.TooLarge } fault)
        {
            throw new RecordRefusedException(e.Message, fault);
        }
    }

    private Task<bool> WriteRowsAsync(
        IReadOnlyCollection<AttemptRecord> attempts,
        IReadOnlyCollection<SkipRecord> skips,
        CancellationToken cancel
    ) =>
        WrapErrorsAsync(async () =>
        {
            var attemptRows = attempts
                .GroupBy(a => a.Id)
                .Select(g => AttemptRow.From(g.Aggregate(Evidence.ChooseBetter)));
            var skipRows = skips
                .GroupBy(s => (s.Job, s.After, s.Through, s.Suffix))
                .Select(g => SkipRow.From(g.Last()))
                .ToList();
            bytesSinceMeasurement += await writer.WriteAsync(attemptRows, skipRows, cancel);
            if (bytesSinceMeasurement + packs.Bytes - packedWhenMeasured > sizeLimit.Slack)
                await EnforceSizeLimitAsync(cancel);
            return true;
        });

    /// <exception cref="FormatException">The cursor is invalid.</exception>
    public Task<Page<RecordedExecution>> ListAsync(JobId job, string? cursor, int limit, CancellationToken cancel)
    {
        try
        {
            var behind = cursor is null ? (ExecutionCursor?)null : ExecutionCursor.Parse(cursor);
            return WrapErrorsAsync(() => reader.ListAsync(job, behind, limit, cancel));
        }
        catch (FormatException e)
        {
            return Task.FromException<Page<RecordedExecution>>(e);
        }
    }

    /// <exception cref="FormatException">The cursor is invalid.</exception>
    public Task<Page<RecordedExecution>> SearchAsync(
        ExecutionQuery query,
        string? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var behind = cursor is null ? (ExecutionId?)null : ExecutionId.Parse(cursor);
        return WrapErrorsAsync(() => search.FindAsync(query, query.Matches, behind, limit, cancel));
    }

    public async Task<HistoryChart> ChartAsync(ReadChart asked, CancellationToken cancel) =>
        (
            await WrapErrorsAsync(() =>
                search.CountAsync(new ChartBuilder(asked.From, asked.To, asked.Step), asked, cancel)
            )
        ).Build();

    public Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel) =>
        WrapErrorsAsync(() => reader.FindAsync(id, cancel));

    public Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => reader.ReadRangeAsync(job, after, through, cancel));

    public Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int most,
        CancellationToken cancel
    ) => WrapErrorsAsync(() => trimming.TrimAsync(jobs, now, most, cancel));

    public Task<int> TrimOlderAsync(DateTimeOffset before, int most, CancellationToken cancel) =>
        WrapErrorsAsync(() => trimming.TrimOlderAsync(before, most, cancel));

    public ValueTask DisposeAsync()
    {
        connection.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Imports another store's trim points. They must fit into one transaction.</summary>
    internal Task MarkTrimmedAsync(TrimmedRow[] rows, CancellationToken cancel) =>
        trimming.AdvanceTrimPointsAsync([.. rows.Select(r => (r.Job, r.Through))], cancel);

    private async Task EnforceSizeLimitAsync(CancellationToken cancel)
    {
        var room = sizeLimit.Bytes - packs.Bytes;
        if (await eviction.EvictAsync(room, room - sizeLimit.Slack, cancel) is [_, ..] jobs)
            LastEviction = HistoryEviction.ForJobs(clock.GetUtcNow(), sizeLimit, jobs);
        bytesSinceMeasurement = 0;
        packedWhenMeasured = sizeLimit.Bytes - room;
    }

    internal static async Task<T> WrapErrorsAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (EtcdException e)
        {
            throw new StoreUnavailableException(
                string.Create(CultureInfo.InvariantCulture, $"Cannot access the history in etcd: {e.Message}"),
                e
            );
        }
    }
}
