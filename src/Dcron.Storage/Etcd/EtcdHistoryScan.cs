using Dcron.Storage.Sql;
using Etcdserverpb;
using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>Scans the index (<see cref="EtcdHistoryKeys.IndexPrefix"/>) over a time range, for charts, summaries and
/// job sizes.</summary>
internal sealed class EtcdHistoryScan(EtcdConnection connection, EtcdHistoryKeys keys, EtcdHistoryReader reader)
{
    private const int PageSize = EtcdHistoryReader.LargePageSize;

    private readonly ByteString trimPointPrefix = keys.GetTrimPointKey("");

    public async Task SummarizeAsync(SummaryBuilder summary, CancellationToken cancel)
    {
        var name = new char[JobId.MaxLength];
        var from = summary.StartExclusive.ToUnixTimeSeconds() + 1;
        await foreach (var page in ReadPagesAsync(from, summary.EndInclusive.ToUnixTimeSeconds(), cancel))
        foreach (var kv in page)
        {
            if (new EtcdIndexEntry(kv, keys.IndexPrefix.Length) is not { IsAttempt: true } entry)
                continue;
            var job = name.AsSpan(0, Encoding.UTF8.GetChars(entry.Job, name));
            if (entry is { Outcome: Outcome.Succeeded, HasExecutionSuffix: false })
                summary.RecordSuccess(job, entry.DueUnixSeconds);
            else
                summary.RecordOtherAttempt(job, entry.DueUnixSeconds);
        }

        await foreach (var kv in ScanTrimPointsAsync(cancel))
            summary.RecordTrimmedThrough(GetTrimmedJob(kv), ParseTrimPoint(kv));
    }

    public async Task AddSkipsAsync(SummaryBuilder summary, CancellationToken cancel)
    {
        await foreach (var kv in ScanPrefixAsync(keys.AllSkipsPrefix, EtcdHistoryReader.PageSize * 4, cancel))
            if (EtcdHistoryValues.ParseSkip(kv.Value) is var skip)
                summary.Add(skip.ToRecord(JobId.Parse(skip.Job)));
    }

    public IAsyncEnumerable<KeyValue> ScanTrimPointsAsync(CancellationToken cancel, long revision = 0) =>
        ScanPrefixAsync(trimPointPrefix, PageSize, cancel, revision);

    public string GetTrimmedJob(KeyValue trimPoint) =>
        Encoding.UTF8.GetString(trimPoint.Key.Span[trimPointPrefix.Length..]);

    public static DateTimeOffset ParseTrimPoint(KeyValue trimPoint) =>
        DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(trimPoint.Value.Span, CultureInfo.InvariantCulture));

    public async Task<long> CountEntriesAsync(CancellationToken cancel)
    {
        var all = EtcdHistoryReader.BuildPrefixRange(keys.IndexPrefix);
        all.CountOnly = true;
        return (await connection.RangeAsync("Counting the history", all, cancel)).Count;
    }

    public async Task CountExecutionsAsync(ChartBuilder chart, ReadChart asked, CancellationToken cancel)
    {
        var from = asked.From.ToUnixTimeSeconds();
        var step = (long)asked.Step.TotalSeconds;
        var prefix = keys.IndexPrefix.Length;
        var except = asked.Except.ToHashSet();
        var exceptDue = asked.Except.Select(id => id.Due.ToUnixTimeSeconds()).ToHashSet();

        // An execution's attempts are adjacent in key order.
        var attempts = new List<KeyValue>();
        var length = 0;
        await foreach (var page in ReadPagesAsync(from, chart.End.ToUnixTimeSeconds() - 1, cancel))
        foreach (var kv in page)
        {
            if (attempts.Count == 0 || !kv.Key.Span.StartsWith(attempts[0].Key.Span[..length]))
            {
                if (attempts.Count > 0)
                    Count();
                attempts.Clear();
                if ((length = EtcdIndexEntry.GetExecutionPrefixLength(kv.Key.Span, prefix)) == 0)
                    continue;
            }

            attempts.Add(kv);
        }

        if (attempts.Count > 0)
            Count();

        void Count()
        {
            if (
                attempts is [var first]
                && new EtcdIndexEntry(first, prefix) is var only
                && !exceptDue.Contains(only.DueUnixSeconds)
            )
            {
                chart.Add((int)((only.DueUnixSeconds - from) / step), only.Outcome, only.StartDelayMs, 1);
                return;
            }

            var execution = AttemptRow.SortAndGroupByExecution(
                attempts.ConvertAll(kv => EtcdHistoryValues.ParseIndexEntry(keys.ParseIndexKey(kv.Key).Path, kv.Value))
            )[0];
            if (!except.Contains(execution.Id))
                chart.Add(execution);
        }
    }

    /// <summary>Enumerates all index entries, newest first.</summary>
    public IAsyncEnumerable<IReadOnlyList<KeyValue>> ReadAllPagesAsync(CancellationToken cancel, long revision = 0)
    {
        var from = DateTimeOffset.MinValue.ToUnixTimeSeconds() + 1;
        return ReadPagesAsync(from, DateTimeOffset.MaxValue.ToUnixTimeSeconds(), cancel, revision);
    }

    private IAsyncEnumerable<KeyValue> ScanPrefixAsync(
        ByteString start,
        int page,
        CancellationToken cancel,
        long revision = 0
    ) =>
        reader.ScanAsync(
            start,
            EtcdHistoryKeys.GetPrefixRangeEnd(start),
            descending: false,
            cancel,
            page,
            revision: revision
        );

    // For each page, etcd walks its index to the end of the requested range, so requesting the whole remainder would
    // take quadratic time. Each request therefore spans only as many seconds as the previous page did. The next page is
    // prefetched.
    private async IAsyncEnumerable<IReadOnlyList<KeyValue>> ReadPagesAsync(
        long from,
        long through,
        [EnumeratorCancellation] CancellationToken cancel,
        long revision = 0
    )
    {
        if (from > through)
            yield break;
        var newest = through;
        var seconds = 1L;
        for (var next = FetchAsync(keys.GetIndexRangeStart(through)); next is not null; )
        {
            var found = await next;
            var oldest = Oldest();
            if (found.More)
            {
                var reached = EtcdHistoryKeys.ParseIndexDueTime(found.Kvs[^1].Key.Span[keys.IndexPrefix.Length..]);
                seconds = newest - reached + 1;
                newest = reached;
                next = FetchAsync(EtcdHistoryKeys.GetNextKey(found.Kvs[^1].Key));
            }
            else
            {
                newest = oldest - 1;
                seconds = found.Kvs.Count < PageSize / 2 ? seconds * 2 : seconds;
                next = newest < from ? null : FetchAsync(keys.GetIndexRangeStart(newest));
            }

            yield return found.Kvs;
        }

        long Oldest() => Math.Max(from, newest - seconds + 1);

        Task<RangeResponse> FetchAsync(ByteString start) =>
            connection.RangeAsync(
                "Reading the history",
                new RangeRequest
                {
                    Key = start,
                    RangeEnd = keys.GetIndexRangeStart(Oldest() - 1),
                    Limit = PageSize,
                    Revision = revision,
                },
                cancel
            );
    }
}
