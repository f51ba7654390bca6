using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Persistence.Etcd.Client;
using Dcron.Storage.Sql;
using Etcdserverpb;
using Google.Protobuf;
using Mvccpb;
using static Etcdserverpb.RangeRequest.Types;

namespace Dcron.Storage.Etcd;

/// <summary>Reads the history of one job from etcd, page by page.</summary>
internal sealed class EtcdHistoryReader(EtcdConnection connection, EtcdHistoryKeys keys)
{
    private const string Operation = "Reading the history";
    public const int PageSize = 500;

    /// <summary>
    /// Page size for small or omitted values. It is large because etcd scans the whole range for each page.
    /// </summary>
    public const int LargePageSize = 10_000;

    public async Task<Page<RecordedExecution>> ListAsync(
        JobId job,
        ExecutionCursor? cursor,
        int limit,
        CancellationToken cancel
    )
    {
        var start = keys.Attempts(job.Value);
        var end = cursor is { } behind
            ? keys.Attempt(EtcdHistoryKeys.ExecutionPrefix(job.Value, behind.Due.ToUnixTimeSeconds(), behind.Suffix))
            : EtcdHistoryKeys.PrefixEnd(start);
        var executions = await ReadExecutionsAsync(start, end, limit + 1, newestFirst: true, cancel);
        var shown = executions.Take(limit).ToImmutableArray();
        return new Page<RecordedExecution>(
            shown,
            executions.Count > limit ? ExecutionCursor.After(shown[^1].Id).ToString() : null
        );
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel)
    {
        var execution = EtcdHistoryKeys.ExecutionPrefix(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix ?? "");
        var request = new TxnRequest();
        foreach (var start in new[] { keys.Attempt(execution), keys.Outputs(execution) })
            request.Success.Add(
                new RequestOp
                {
                    RequestRange = new RangeRequest { Key = start, RangeEnd = EtcdHistoryKeys.PrefixEnd(start) },
                }
            );
        var answer = await connection.TxnAsync(Operation, request, cancel);

        var outputs = answer
            .Responses[1]
            .ResponseRange.Kvs.ToLookup(kv => keys.PathOfOutput(kv.Key), kv => kv.Value, StringComparer.Ordinal);
        var rows = answer
            .Responses[0]
            .ResponseRange.Kvs.Select(kv => EtcdHistoryValues.ParseAttempt(kv.Value))
            .Select(r =>
                r.Output.Length > 0
                    ? r
                    : r with
                    {
                        Output = EtcdHistoryValues.JoinOutput(outputs[EtcdHistoryKeys.Path(r)]),
                    }
            );
        return Group(rows).SingleOrDefault();
    }

    public async Task<RecordedRange> ReadRangeAsync(
        JobId job,
        DateTimeOffset after,
        DateTimeOffset through,
        CancellationToken cancel
    )
    {
        const int most = Accounting.MaxEntries + 1;
        var from = keys.AttemptsFrom(job.Value, after.ToUnixTimeSeconds() + 1);
        var end = keys.AttemptsFrom(job.Value, through.ToUnixTimeSeconds() + 1);
        var executions = await ReadExecutionsAsync(from, end, most, newestFirst: false, cancel);
        var skips = await ReadSkipsAsync(
            job,
            after.ToUnixTimeMilliseconds(),
            through.ToUnixTimeMilliseconds(),
            most,
            cancel
        );
        return new RecordedRange(
            [.. executions],
            [.. skips],
            (await ReadTrimPointsAsync([job.Value], cancel))[0] is { } mark
                ? DateTimeOffset.FromUnixTimeMilliseconds(mark.Through)
                : null
        );
    }

    /// <summary>
    /// Returns each job's trim point in Unix milliseconds with its etcd revision, or null if the job was never trimmed.
    /// </summary>
    public async Task<List<(long Through, long Revision)?>> ReadTrimPointsAsync(
        IEnumerable<string> jobs,
        CancellationToken cancel
    )
    {
        var request = new TxnRequest();
        foreach (var job in jobs)
            request.Success.Add(new RequestOp { RequestRange = new RangeRequest { Key = keys.Trimmed(job) } });
        var answer = await connection.TxnAsync(Operation, request, cancel);
        return
        [
            .. answer.Responses.Select(r =>
                r.ResponseRange.Kvs is [var kv]
                    ? (long.Parse(kv.Value.ToStringUtf8(), CultureInfo.InvariantCulture), kv.ModRevision)
                    : ((long, long)?)null
            ),
        ];
    }

    private async Task<List<RecordedExecution>> ReadExecutionsAsync(
        ByteString start,
        ByteString end,
        int most,
        bool newestFirst,
        CancellationToken cancel
    )
    {
        var rows = new List<AttemptRow>();
        var executions = new HashSet<(long, string)>();
        await foreach (var kv in ScanAsync(start, end, newestFirst, cancel))
        {
            var row = EtcdHistoryValues.ParseAttempt(kv.Value);
            if (executions.Add((row.Due, row.Suffix)) && executions.Count > most)
                break;
            rows.Add(row with { Output = "" });
        }

        var grouped = Group(rows);
        return newestFirst
            ? [.. grouped.OrderByDescending(e => e.Id.Due).ThenByDescending(e => e.Id.Suffix, StringComparer.Ordinal)]
            : [.. grouped];
    }

    private async Task<List<SkipRecord>> ReadSkipsAsync(
        JobId job,
        long after,
        long through,
        int most,
        CancellationToken cancel
    )
    {
        var skips = new List<SkipRecord>();
        await foreach (
            var kv in ScanAsync(
                keys.SkipsFrom(job.Value, after + 1),
                EtcdHistoryKeys.PrefixEnd(keys.Skips(job.Value)),
                descending: false,
                cancel
            )
        )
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
        bool keysOnly = false
    )
    {
        var request = new RangeRequest
        {
            Key = start,
            RangeEnd = end,
            Limit = page,
            KeysOnly = keysOnly,
        };
        if (descending)
        {
            request.SortOrder = SortOrder.Descend;
            request.SortTarget = SortTarget.Key;
        }
        while (true)
        {
            var found = await connection.RangeAsync(Operation, request, cancel);
            foreach (var kv in found.Kvs)
                yield return kv;
            if (!found.More)
                yield break;
            if (descending)
                request.RangeEnd = found.Kvs[^1].Key;
            else
                request.Key = EtcdHistoryKeys.After(found.Kvs[^1].Key);
        }
    }

    // Key order differs from node order: "n" sorts after "n-1" because '/' follows the name.
    internal static List<RecordedExecution> Group(IEnumerable<AttemptRow> rows) => AttemptRow.GroupUnsorted([.. rows]);
}
