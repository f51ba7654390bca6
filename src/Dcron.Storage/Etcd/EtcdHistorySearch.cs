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

    private static readonly int[] SeekRangeSeconds = [6, 61, 601, 3_601, 86_401];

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
        if (query.Job is not null)
            return page;
        var isCondensed = page.Items.ToLookup(execution => execution.Summary is not null);
        var loaded = isCondensed[true]
            .Concat(await LoadAttemptsAsync(isCondensed[false], cancel))
            .ToDictionary(e => e.Id);
        return page with
        {
            Items = [.. page.Items.Select(e => loaded.GetValueOrDefault(e.Id)).OfType<RecordedExecution>()],
        };

        // Applies the other filters first, so that only an execution that passes them costs a request for its output.
        async IAsyncEnumerable<Page<RecordedExecution>> ScanMatchesAsync()
        {
            var scannedEntries = 0;
            var executions = query.Job is { } job
                ? ScanJobAsync(job.Value, startAfter, query.From, query.To, query.Summarized, cancel)
                : ScanAllJobsAsync(query, startAfter, cancel);
            await foreach (var execution in executions)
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
        if (request.Job is not { } job)
        {
            await scanner.CountExecutionsAsync(chart, request, cancel);
            return chart;
        }

        var except = request.Except.ToHashSet();
        await foreach (
            var execution in ScanJobAsync(job.Value, null, request.From, chart.End, summarized: true, cancel)
        )
            if (!except.Contains(execution.Id))
                chart.Add(execution);
        return chart;
    }

    // An execution's attempts are adjacent in key order.
    private async IAsyncEnumerable<RecordedExecution> ScanAllJobsAsync(
        ExecutionQuery query,
        ExecutionId? startAfter,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var attempts = new List<AttemptRow>();
        for (var (hasMore, isSeek) = (true, false); hasMore; isSeek = true)
        {
            hasMore = false;
            await foreach (var row in ScanIndexAsync(startAfter, isSeek, query.From, query.To, cancel))
            {
                if (attempts is [var first, ..] && !first.IsSameExecution(row) && await TakeAsync() is { } execution)
                    yield return execution;
                attempts.Add(row);

                // Seek past the rest of a very large execution, instead of reading its index entries.
                if (query.Summarized && attempts.Count == EtcdHistoryReader.PageSize)
                {
                    (startAfter, hasMore) = (row.ToExecutionId(), true);
                    break;
                }
            }
            if (attempts.Count > 0 && await TakeAsync() is { } last)
                yield return last;
        }

        async ValueTask<RecordedExecution?> TakeAsync()
        {
            var taken =
                query.Summarized && attempts.Count > ExecutionSummaries.MaxListedAttempts
                    ? await reader.Summaries.FindAsync(attempts[0].ToExecutionId(), cancel)
                    : EtcdHistoryReader.GroupIntoExecutions(attempts)[0];
            attempts.Clear();
            return taken;
        }
    }

    private async IAsyncEnumerable<AttemptRow> ScanIndexAsync(
        ExecutionId? startAfter,
        bool isSeek,
        DateTimeOffset? from,
        DateTimeOffset? to,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var start =
            startAfter is { } execution
                ? EtcdHistoryKeys.GetPrefixRangeEnd(
                    keys.GetIndexKey(isSkip: false, EtcdHistoryKeys.GetExecutionPathPrefix(execution))
                )
            : to is { } latest ? keys.GetIndexRangeStart(latest.ToUnixTimeSeconds())
            : keys.IndexPrefix;
        var end = from is { } earliest
            ? keys.GetIndexRangeStart(earliest.ToUnixTimeSeconds() - 1)
            : EtcdHistoryKeys.GetPrefixRangeEnd(keys.IndexPrefix);

        // etcd walks its index to the end of each request's range. Another seek is likely, so begin with short ranges.
        var stops = (isSeek ? SeekRangeSeconds : []).Select(seconds =>
            keys.GetIndexRangeStart(startAfter!.Value.Due.ToUnixTimeSeconds() - seconds)
        );
        foreach (var stop in stops.Where(stop => stop.Span.SequenceCompareTo(end.Span) < 0).Append(end))
        {
            await foreach (var kv in reader.ScanAsync(start, stop, descending: false, cancel))
            {
                var (isSkip, path) = keys.ParseIndexKey(kv.Key);
                if (!isSkip)
                    yield return EtcdHistoryValues.ParseIndexEntry(path, kv.Value);
            }
            start = stop;
        }
    }

    private IAsyncEnumerable<RecordedExecution> ScanJobAsync(
        string job,
        ExecutionId? startAfter,
        DateTimeOffset? from,
        DateTimeOffset? to,
        bool summarized,
        CancellationToken cancel
    )
    {
        var start = from is { } earliest
            ? keys.GetAttemptRangeStart(job, earliest.ToUnixTimeSeconds())
            : keys.GetJobAttemptsPrefix(job);
        var end =
            startAfter is { } execution ? keys.GetAttemptKey(EtcdHistoryKeys.GetExecutionPathPrefix(execution))
            : to is { } latest ? keys.GetAttemptRangeStart(job, latest.ToUnixTimeSeconds() + 1)
            : EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetJobAttemptsPrefix(job));
        return reader.Summaries.ScanAsync(start, end, descending: true, summarized, cancel);
    }

    private async Task<List<RecordedExecution>> LoadAttemptsAsync(
        IEnumerable<RecordedExecution> executions,
        CancellationToken cancel
    )
    {
        var loaded = new List<RecordedExecution>();
        foreach (var chunk in executions.Chunk(ExecutionsPerTransaction))
        {
            var ranges = chunk.Select(e =>
                EtcdHistoryReader.BuildPrefixRange(keys.GetAttemptKey(EtcdHistoryKeys.GetExecutionPathPrefix(e.Id)))
            );

            // A range is empty if its execution was trimmed concurrently.
            foreach (var kvs in await reader.ReadRangesAsync(ranges, cancel))
                loaded.AddRange(
                    EtcdHistoryReader.GroupIntoExecutions(kvs.Select(EtcdHistoryReader.ParseWithoutOutput))
                );
        }

        return loaded;
    }
}
