using Dcron.Storage.Sql;

namespace Dcron.Storage.Etcd;

/// <summary>Searches and counts executions in etcd. A search across jobs uses the index and reads full attempts only
/// for matches. A search within one job has no index and reads the attempts directly.</summary>
internal sealed class EtcdHistorySearch(EtcdHistoryKeys keys, EtcdHistoryReader reader, EtcdHistoryScan scanner)
{
    private const int MaxScannedEntries = 100_000;
    private const int ExecutionsPerTransaction = 100;

    /// <summary>Searching an output costs a request, and counts as this many scanned entries.</summary>
    private const int OutputSearchCost = 500;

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
        ExecutionId? startAfter,
        int limit,
        CancellationToken cancel
    )
    {
        var page = await ScanMatchesAsync().FillPageAsync(limit, execution => execution.Id.ToString());
        return page with { Items = [.. await LoadAttemptsAsync(page.Items, cancel)] };

        // Applies the other filters first, so that only an execution that passes them costs a request for its output.
        async IAsyncEnumerable<Page<RecordedExecution>> ScanMatchesAsync()
        {
            var scannedEntries = 0;
            await foreach (var execution in ScanNewestFirstAsync(query.Job, startAfter, query.From, query.To, cancel))
            {
                var isMatch = matches(execution);
                if (isMatch && query.Output is not null)
                {
                    scannedEntries += OutputSearchCost;
                    isMatch = await reader.FindAsync(execution.Id, cancel) is { } full && query.MatchesOutput(full);
                }

                var isAtScanLimit = ++scannedEntries >= MaxScannedEntries;
                if (isMatch || isAtScanLimit)
                    yield return new(isMatch ? [execution] : [], execution.Id.ToString());
                if (isAtScanLimit)
                    yield break;
            }

            yield return new([], Next: null);
        }
    }

    public async Task<ChartBuilder> AddToChartAsync(ChartBuilder chart, ReadChart request, CancellationToken cancel)
    {
        if (request.Job is null)
        {
            await scanner.CountExecutionsAsync(chart, request, cancel);
            return chart;
        }

        var except = request.Except.ToHashSet();
        await foreach (var execution in ScanNewestFirstAsync(request.Job, null, request.From, chart.End, cancel))
            if (!except.Contains(execution.Id))
                chart.Add(execution);
        return chart;
    }

    // An execution's attempts are adjacent in key order.
    private async IAsyncEnumerable<RecordedExecution> ScanNewestFirstAsync(
        JobId? job,
        ExecutionId? startAfter,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var attempts = new List<AttemptRow>();
        var rows = job is { } one
            ? ScanJobAsync(one.Value, startAfter, from, to, cancel)
            : ScanIndexAsync(startAfter, from, to, cancel);
        await foreach (var row in rows)
        {
            if (attempts is [var first, ..] && (first.Job, first.Due, first.Suffix) != (row.Job, row.Due, row.Suffix))
            {
                yield return EtcdHistoryReader.GroupIntoExecutions(attempts)[0];
                attempts.Clear();
            }

            attempts.Add(row);
        }

        if (attempts.Count > 0)
            yield return EtcdHistoryReader.GroupIntoExecutions(attempts)[0];
    }

    private async IAsyncEnumerable<AttemptRow> ScanIndexAsync(
        ExecutionId? startAfter,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start =
            startAfter is { } execution
                ? EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetIndexKey(isSkip: false, GetKeyPath(execution)))
            : to is { } latest ? keys.GetIndexRangeStart(latest.ToUnixTimeSeconds())
            : keys.IndexPrefix;
        var end = from is { } earliest
            ? keys.GetIndexRangeStart(earliest.ToUnixTimeSeconds() - 1)
            : EtcdHistoryKeys.GetPrefixRangeEnd(keys.IndexPrefix);
        await foreach (var kv in reader.ScanAsync(start, end, descending: false, cancel))
        {
            var (isSkip, path) = keys.ParseIndexKey(kv.Key);
            if (!isSkip)
                yield return EtcdHistoryValues.ParseIndexEntry(path, kv.Value);
        }
    }

    private async IAsyncEnumerable<AttemptRow> ScanJobAsync(
        string job,
        ExecutionId? startAfter,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start = from is { } earliest
            ? keys.GetAttemptRangeStart(job, earliest.ToUnixTimeSeconds())
            : keys.GetJobAttemptsPrefix(job);
        var end =
            startAfter is { } execution ? keys.GetAttemptKey(GetKeyPath(execution))
            : to is { } latest ? keys.GetAttemptRangeStart(job, latest.ToUnixTimeSeconds() + 1)
            : EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetJobAttemptsPrefix(job));
        await foreach (var kv in reader.ScanAsync(start, end, descending: true, cancel))
            yield return EtcdHistoryValues.ParseAttempt(kv.Value);
    }

    private async Task<List<RecordedExecution>> LoadAttemptsAsync(
        IEnumerable<RecordedExecution> executions,
        CancellationToken cancel
    )
    {
        var loaded = new List<RecordedExecution>();
        foreach (var chunk in executions.Chunk(ExecutionsPerTransaction))
        {
            var ranges = chunk.Select(e => EtcdHistoryReader.BuildPrefixRange(keys.GetAttemptKey(GetKeyPath(e.Id))));

            // A range is empty if its execution was trimmed concurrently.
            foreach (var kvs in await reader.ReadRangesAsync(ranges, cancel))
                loaded.AddRange(
                    EtcdHistoryReader.GroupIntoExecutions(kvs.Select(EtcdHistoryReader.ParseWithoutOutput))
                );
        }

        return loaded;
    }

    private static string GetKeyPath(ExecutionId id) =>
        EtcdHistoryKeys.GetExecutionPathPrefix(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix);
}
