using System.Runtime.CompilerServices;
using Akka.Persistence.Etcd.Client;
using Dcron.Actors.Protocol;
using Dcron.Storage.Sql;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Storage.Etcd;

/// <summary>
/// Searches and counts executions in etcd. A search across jobs uses the index and reads full attempts only for
/// matches. A search within one job has no index and reads the attempts directly.
/// </summary>
internal sealed class EtcdHistorySearch(
    EtcdConnection connection,
    EtcdHistoryKeys keys,
    EtcdHistoryReader reader,
    EtcdHistoryScan scan
)
{
    private const int MaxScannedEntries = 100_000;
    private const int PerTransaction = 100;

    /// <summary>Searching an output costs a request, and counts as this many scanned entries.</summary>
    private const int OutputCost = 500;

    /// <summary>The order of the index keys: newest first, then by job and suffix.</summary>
    public static readonly Comparer<ExecutionId> IndexOrder = Comparer<ExecutionId>.Create(
        (a, b) =>
        {
            if (a.Due != b.Due)
                return b.Due.CompareTo(a.Due);
            if (a.Job != b.Job)
                return string.CompareOrdinal(a.Job.Value + "/", b.Job.Value + "/");
            return string.CompareOrdinal(a.Suffix, b.Suffix);
        }
    );

    public async Task<Page<RecordedExecution>> FindAsync(
        ExecutionQuery query,
        Func<RecordedExecution, bool> matches,
        ExecutionId? behind,
        int limit,
        CancellationToken cancel
    )
    {
        var found = new List<RecordedExecution>();
        var looked = 0;
        var last = default(ExecutionId);
        await foreach (var execution in NewestFirstAsync(query.Job, behind, query.From, query.To, cancel))
        {
            var fits = matches(execution);
            if (fits && query.Output is not null)
            {
                looked += OutputCost;
                fits = await reader.FindAsync(execution.Id, cancel) is { } whole && query.MatchesOutput(whole);
            }

            if (fits)
                found.Add(execution);
            if (found.Count > limit)
                return new Page<RecordedExecution>(
                    [.. await LoadAttemptsAsync(found[..limit], cancel)],
                    found[limit - 1].Id.ToString()
                );
            last = execution.Id;
            if (++looked >= MaxScannedEntries)
                return new Page<RecordedExecution>([.. await LoadAttemptsAsync(found, cancel)], last.ToString());
        }

        return new Page<RecordedExecution>([.. await LoadAttemptsAsync(found, cancel)], null);
    }

    public async Task<ChartBuilder> CountAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel)
    {
        if (asked.Job is null)
        {
            await scan.CountAsync(chart, asked, cancel);
            return chart;
        }

        var except = asked.Except.ToHashSet();
        await foreach (var execution in NewestFirstAsync(asked.Job, null, asked.From, chart.End, cancel))
            if (!except.Contains(execution.Id))
                chart.Add(execution);
        return chart;
    }

    // An execution's attempts are adjacent in key order.
    private async IAsyncEnumerable<RecordedExecution> NewestFirstAsync(
        JobId? job,
        ExecutionId? behind,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var attempts = new List<AttemptRow>();
        await foreach (
            var row in job is { } one
                ? ScanJobAsync(one.Value, behind, from, to, cancel)
                : ScanIndexAsync(behind, from, to, cancel)
        )
        {
            if (attempts is [var first, ..] && (first.Job, first.Due, first.Suffix) != (row.Job, row.Due, row.Suffix))
            {
                yield return EtcdHistoryReader.Group(attempts)[0];
                attempts.Clear();
            }

            attempts.Add(row);
        }

        if (attempts.Count > 0)
            yield return EtcdHistoryReader.Group(attempts)[0];
    }

    private async IAsyncEnumerable<AttemptRow> ScanIndexAsync(
        ExecutionId? behind,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start =
            behind is { } execution ? EtcdHistoryKeys.PrefixEnd(keys.IndexKey(isSkip: false, Path(execution)))
            : to is { } latest ? keys.IndexFrom(latest.ToUnixTimeSeconds())
            : keys.IndexPrefix;
        var end = from is { } earliest
            ? keys.IndexFrom(earliest.ToUnixTimeSeconds() - 1)
            : EtcdHistoryKeys.PrefixEnd(keys.IndexPrefix);
        await foreach (var kv in reader.ScanAsync(start, end, descending: false, cancel))
        {
            var (isSkip, path) = keys.ParseIndexKey(kv.Key);
            if (!isSkip)
                yield return EtcdHistoryValues.ParseIndexEntry(path, kv.Value);
        }
    }

    private async IAsyncEnumerable<AttemptRow> ScanJobAsync(
        string job,
        ExecutionId? behind,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start = from is { } earliest ? keys.AttemptsFrom(job, earliest.ToUnixTimeSeconds()) : keys.Attempts(job);
        var end =
            behind is { } execution ? keys.Attempt(Path(execution))
            : to is { } latest ? keys.AttemptsFrom(job, latest.ToUnixTimeSeconds() + 1)
            : EtcdHistoryKeys.PrefixEnd(keys.Attempts(job));
        await foreach (var kv in reader.ScanAsync(start, end, descending: true, cancel))
            yield return EtcdHistoryValues.ParseAttempt(kv.Value);
    }

    private async Task<List<RecordedExecution>> LoadAttemptsAsync(
        List<RecordedExecution> found,
        CancellationToken cancel
    )
    {
        var whole = new List<RecordedExecution>();
        foreach (var some in found.Chunk(PerTransaction))
        {
            var request = new TxnRequest();
            foreach (var start in some.Select(e => keys.Attempt(Path(e.Id))))
                request.Success.Add(
                    new RequestOp
                    {
                        RequestRange = new RangeRequest { Key = start, RangeEnd = EtcdHistoryKeys.PrefixEnd(start) },
                    }
                );
            var answer = await connection.TxnAsync("Reading the history", request, cancel);

            // Skip executions that were trimmed concurrently.
            foreach (var kvs in answer.Responses.Select(r => r.ResponseRange.Kvs).Where(kvs => kvs.Count > 0))
                whole.Add(
                    EtcdHistoryReader.Group(
                        kvs.Select(kv => EtcdHistoryValues.ParseAttempt(kv.Value) with { Output = "" })
                    )[0]
                );
        }

        return whole;
    }

    private static string Path(ExecutionId id) =>
        EtcdHistoryKeys.ExecutionPrefix(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix);
}
