using Dcron.Storage.Sql;
using Etcdserverpb;
using Mvccpb;
using static Etcdserverpb.RangeRequest.Types;

namespace Dcron.Storage.Etcd;

/// <summary>Reads the history of one job from etcd, page by page.</summary>
internal sealed class EtcdHistoryReader(EtcdConnection connection, EtcdHistoryKeys keys)
{
    private const string OperationName = "Reading the history";
    public const int PageSize = 500;

    /// <summary>Page size for small or omitted values. It is large because etcd scans the whole range for each
    /// page.</summary>
    public const int LargePageSize = 10_000;

    public EtcdSummaries Summaries => field ??= new(connection, keys, this);

    public async Task<Page<RecordedExecution>> ListAsync(
        JobId job,
        ExecutionCursor? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var start = keys.GetJobAttemptsPrefix(job.Value);
        var end = cursor is { } behind
            ? keys.GetAttemptKey(
                EtcdHistoryKeys.GetExecutionPathPrefix(job.Value, behind.Due.ToUnixTimeSeconds(), behind.Suffix)
            )
            : EtcdHistoryKeys.GetPrefixRangeEnd(start);
        var executions = await Summaries.ReadAsync(start, end, limit + 1, descending: true, summarized: false, cancel);
        var shown = executions.Take(limit).ToImmutableArray();
        var next = executions.Count > limit ? ExecutionCursor.AfterExecution(shown[^1].Id).ToString() : null;
        return new Page<RecordedExecution>(shown, next);
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel, string? node = null)
    {
        var execution = EtcdHistoryKeys.GetExecutionPathPrefix(id) + (node is null ? "" : node + "/");
        var attempts = BuildPrefixRange(keys.GetAttemptKey(execution));
        var ranges = await ReadRangesAsync([attempts, BuildPrefixRange(keys.GetOutputPrefix(execution))], cancel);
        var outputs = ranges[1].ToLookup(kv => keys.GetPathFromOutputKey(kv.Key), kv => kv.Value);
        string JoinOutput(AttemptRow row) => EtcdHistoryValues.JoinOutput(outputs[EtcdHistoryKeys.GetRecordPath(row)]);
        var rows = ranges[0]
            .Select(kv => EtcdHistoryValues.ParseAttempt(kv.Value))
            .Select(row => row.Output.Length > 0 ? row : row with { Output = JoinOutput(row) });
        return GroupIntoExecutions(rows).SingleOrDefault();
    }

    public async Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel,
        bool summarized = false
    )
    {
        const int most = Accounting.MaxEntries + 1;
        var from = keys.GetAttemptRangeStart(job.Value, after.ToUnixTimeSeconds() + 1);
        var end = keys.GetAttemptRangeStart(job.Value, through.ToUnixTimeSeconds() + 1);
        var executions = await Summaries.ReadAsync(from, end, most, descending: false, summarized, cancel);
        var afterMillis = after.ToUnixTimeMilliseconds();
        var skips = await ReadSkipsAsync(job, afterMillis, through.ToUnixTimeMilliseconds(), most, cancel);
        var trimPoint = (await ReadTrimPointsAsync([job.Value], cancel))[0];
        DateTimeOffset? trimmed = trimPoint is { } mark ? DateTimeOffset.FromUnixTimeMilliseconds(mark.Through) : null;
        return new RecordedRange([.. executions], [.. skips], trimmed);
    }

    /// <summary>Returns each job's trim point (the due time up to which its history is deleted) in Unix milliseconds
    /// with its etcd revision, or null if the job was never trimmed.</summary>
    public async Task<List<(long Through, long Revision)?>> ReadTrimPointsAsync(
        IEnumerable<string> jobs,
        CancellationToken cancel
    )
    {
        var requests = jobs.Select(job => new RangeRequest { Key = keys.GetTrimPointKey(job) });
        var ranges = await ReadRangesAsync(requests, cancel);
        return ranges.ConvertAll<(long, long)?>(kvs =>
            kvs is [var kv] ? (long.Parse(kv.Value.ToStringUtf8(), CultureInfo.InvariantCulture), kv.ModRevision) : null
        );
    }

    /// <summary>Reads key ranges in one transaction, and returns the entries of each.</summary>
    public async Task<List<IReadOnlyList<KeyValue>>> ReadRangesAsync(
        IEnumerable<RangeRequest> ranges,
        CancellationToken cancel
    )
    {
        var request = new TxnRequest();
        foreach (var range in ranges)
            request.AddRead(range);
        var response = await connection.TxnAsync(OperationName, request, cancel);
        return [.. response.Responses.Select(r => r.ResponseRange.Kvs)];
    }

    /// <inheritdoc cref="IRowStore.ReadExecutionsAtDueTimesAsync"/>
    public async Task<List<RecordedExecution>> ReadAtDueTimesAsync(
        IEnumerable<ExecutionId> dueTimes,
        CancellationToken cancel
    )
    {
        const int rangesPerTransaction = 100,
            maxParallelRequests = 4;
        var ranges = dueTimes.Select(id =>
            BuildAttemptRange(id.Job, id.Due.ToUnixTimeSeconds(), id.Due.ToUnixTimeSeconds())
        );
        var rows = new List<AttemptRow>();
        foreach (var transactions in ranges.Chunk(rangesPerTransaction).Chunk(maxParallelRequests))
        foreach (var response in await Task.WhenAll(transactions.Select(t => ReadRangesAsync(t, cancel))))
            rows.AddRange(response.SelectMany(kvs => kvs).Select(ParseWithoutOutput));
        return AttemptRow.SortAndGroupByExecution(rows);
    }

    public RangeRequest BuildAttemptRange(JobId job, long from, long through, bool keysOnly = false) =>
        new()
        {
            Key = keys.GetAttemptRangeStart(job.Value, from),
            RangeEnd = keys.GetAttemptRangeStart(job.Value, through + 1),
            KeysOnly = keysOnly,
        };

    public static RangeRequest BuildPrefixRange(ByteString prefix) =>
        new() { Key = prefix, RangeEnd = EtcdHistoryKeys.GetPrefixRangeEnd(prefix) };

    public static AttemptRow ParseWithoutOutput(KeyValue kv) =>
        EtcdHistoryValues.ParseAttempt(kv.Value) with
        {
            Output = "",
        };

    private async Task<List<SkipRecord>> ReadSkipsAsync(
        JobId job,
        long after,
        long through,
        int most,
        CancellationToken cancel
    )
    {
        var skips = new List<SkipRecord>();
        var start = keys.GetSkipRangeStart(job.Value, after + 1);
        var end = EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetJobSkipsPrefix(job.Value));
        await foreach (var kv in ScanAsync(start, end, descending: false, cancel))
        {
            var skip = EtcdHistoryValues.ParseSkip(kv.Value);
            if (skip.After < through)
                skips.Add(skip.ToRecord(job));
            if (skips.Count == most)
                break;
        }

        return skips;
    }

    /// <summary>Enumerates a key range, fetching pages lazily.</summary>
    public async IAsyncEnumerable<KeyValue> ScanAsync(
        ByteString start,
        ByteString end,
        bool descending,
        [EnumeratorCancellation] CancellationToken cancel,
        int page = PageSize,
        bool keysOnly = false,
        long revision = 0
    )
    {
        var request = new RangeRequest
        {
            Key = start,
            RangeEnd = end,
            Limit = page,
            KeysOnly = keysOnly,
            Revision = revision,
        };
        if (descending)
        {
            request.SortOrder = SortOrder.Descend;
            request.SortTarget = SortTarget.Key;
        }
        while (true)
        {
            var found = await connection.RangeAsync(OperationName, request, cancel);
            foreach (var kv in found.Kvs)
                yield return kv;
            if (!found.More)
                yield break;

            // etcd walks the whole remaining range for each page, so a long scan needs larger ones.
            request.Limit = Math.Min(Math.Min(2 * request.Limit, 16L * page), LargePageSize);
            if (descending)
                request.RangeEnd = found.Kvs[^1].Key;
            else
                request.Key = EtcdHistoryKeys.GetNextKey(found.Kvs[^1].Key);
        }
    }

    // Sorts first, because key order differs from node name order: "n/" sorts after "n-1/".
    internal static List<RecordedExecution> GroupIntoExecutions(IEnumerable<AttemptRow> rows) =>
        AttemptRow.SortAndGroupByExecution([.. rows]);
}
