using Dcron.Storage.Sql;
using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>Deletes old history from etcd in small batches, oldest first. It first records each job's trim point, the
/// due time up to which its history is deleted.</summary>
internal sealed class EtcdHistoryTrimming(EtcdConnection connection, EtcdHistoryKeys keys, EtcdHistoryReader reader)
{
    private const string OperationName = "Trimming the history";
    private const int RowsPerTransaction = 40;
    private const int TrimPointsPerTransaction = 100;
    private const int JobsPerTransaction = 20;
    private const int MaxParallelRequests = 4;
    private const int MaxTries = 10;

    /// <summary>
    /// Deletes at most <paramref name="most"/> rows per job, and returns the jobs that may have more to delete.
    /// </summary>
    public async Task<IReadOnlyCollection<JobId>> TrimAsync(
        IReadOnlyDictionary<JobId, HistoryPolicy> jobs,
        DateTimeOffset now,
        int most,
        CancellationToken cancel
    )
    {
        var more = new List<JobId>();

        // Batch the jobs, because etcd copies its buffer of recent writes for each read request.
        foreach (var some in jobs.Chunk(JobsPerTransaction))
        {
            var toDelete = new List<TrimCandidate>();
            var firstKeys = await ReadFirstKeysPerJobAsync([.. some.Select(job => job.Key.Value)], cancel);
            foreach (var ((job, keep), contents) in some.Zip(firstKeys))
            {
                var ofJob = await FindTrimCandidatesAsync(contents, keep, now, most, cancel);
                if (ofJob.Count >= most)
                    more.Add(job);
                toDelete.AddRange(ofJob);
            }

            await DeleteAsync(toDelete, cancel);
        }

        return more;
    }

    /// <summary>Deletes each given execution and its job's older ones.</summary>
    /// <returns>The jobs that may have more to delete.</returns>
    public async Task<IReadOnlyCollection<JobId>> TrimThroughAsync(
        IEnumerable<ExecutionId> newest,
        int most,
        CancellationToken cancel
    )
    {
        var toDelete = new List<TrimCandidate>();
        var more = new List<JobId>();
        foreach (var id in newest)
        {
            var path = EtcdHistoryKeys.GetExecutionPathPrefix(id.Job.Value, id.Due.ToUnixTimeSeconds(), id.Suffix);
            var end = EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetAttemptKey(path));
            var ofJob = await FindAttemptsAsync(keys.GetJobAttemptsPrefix(id.Job.Value), end, _ => true, most, cancel);
            if (ofJob.Count >= most)
                more.Add(id.Job);
            toDelete.AddRange(ofJob);
        }

        await DeleteAsync(toDelete, cancel);
        return more;
    }

    /// <summary>Deletes rows of all other jobs that were due and ended before this time.</summary>
    /// <returns>The number of deleted rows.</returns>
    public async Task<int> TrimOlderThanAsync(
        DateTimeOffset before,
        ImmutableHashSet<JobId> except,
        int most,
        CancellationToken cancel
    )
    {
        var toDelete = new List<TrimCandidate>();
        var start = keys.GetIndexRangeStart(before.ToUnixTimeSeconds());
        var end = EtcdHistoryKeys.GetPrefixRangeEnd(keys.IndexPrefix);
        await foreach (var kv in reader.ScanAsync(start, end, descending: false, cancel))
        {
            if (toDelete.Count == most)
                break;
            if (new EtcdIndexEntry(kv, keys.IndexPrefix.Length).EndUnixMs >= before.ToUnixTimeMilliseconds())
                continue;
            var row = ToCandidate(kv.Key);
            if (!except.Contains(JobId.Parse(EtcdHistoryKeys.ParseJobAndDueTime(row.IsSkip, row.KeyPath).Job)))
                toDelete.Add(row);
        }

        await DeleteAsync(toDelete, cancel);
        return toDelete.Count;
    }

    /// <summary>Deletes the attempts and skips that these index keys refer to.</summary>
    public Task DeleteEntriesAsync(IEnumerable<ByteString> entries, CancellationToken cancel) =>
        DeleteAsync([.. entries.Select(entry => ToCandidate(entry))], cancel);

    private async Task<IEnumerable<JobHistoryProbe>> ReadFirstKeysPerJobAsync(
        List<string> names,
        CancellationToken cancel
    )
    {
        var request = new TxnRequest();
        foreach (var job in names)
        {
            request.AddRead(FirstKeys(keys.GetJobAttemptsPrefix(job), EtcdHistoryReader.PageSize));
            request.AddRead(FirstKeys(keys.GetJobSkipsPrefix(job), 1));
        }

        var found = (await connection.TxnAsync(OperationName, request, cancel)).Responses;
        return names.Select(
            (job, i) =>
                new JobHistoryProbe(
                    job,
                    found[2 * i].ResponseRange,
                    HasSkips: found[(2 * i) + 1].ResponseRange.Kvs.Count > 0
                )
        );

        static RangeRequest FirstKeys(ByteString start, int limit) =>
            new()
            {
                Key = start,
                RangeEnd = EtcdHistoryKeys.GetPrefixRangeEnd(start),
                Limit = limit,
                KeysOnly = true,
            };
    }

    private async Task<List<TrimCandidate>> FindTrimCandidatesAsync(
        JobHistoryProbe contents,
        HistoryPolicy keep,
        DateTimeOffset now,
        int most,
        CancellationToken cancel
    )
    {
        var executions = await ReadAttemptKeysByExecutionAsync(contents, cancel);
        var excess = executions.SkipLast(keep.Keep).SelectMany(execution => execution);
        var toDelete = excess.Take(most).Select(keys.GetPathFromAttemptKey).Select(ToAttemptCandidate).ToList();
        if (toDelete.Count < most && contents.HasSkips)
            toDelete.AddRange(await FindExcessSkipsAsync(contents.Job, keep.Keep, most - toDelete.Count, cancel));
        if (toDelete.Count >= most || keep.MaxAge is not { } age || now - DateTimeOffset.UnixEpoch <= age)
            return toDelete;

        var before = now - age;
        if (keep.HasDefaultAge)
        {
            if (Math.Min(executions.Count, keep.Keep) < DefaultRetention.KeptRuns)
                return toDelete;
            before = Instants.Earlier(before, GetDueTime(executions[^DefaultRetention.KeptRuns]));
        }

        if (contents.HasSkips || (executions is [var oldest, ..] && GetDueTime(oldest) < before))
            toDelete.AddRange(await FindOlderThanAsync(contents.Job, before, toDelete, most - toDelete.Count, cancel));
        return toDelete;

        DateTimeOffset GetDueTime(IEnumerable<ByteString> attempts) =>
            EtcdHistoryKeys.ParseExecutionId(keys.GetPathFromAttemptKey(attempts.First())).Due;
    }

    // The oldest execution comes first.
    private async Task<List<IGrouping<string, ByteString>>> ReadAttemptKeysByExecutionAsync(
        JobHistoryProbe contents,
        CancellationToken cancel
    )
    {
        var attempts = contents.FirstAttemptKeysPage.Kvs.Select(kv => kv.Key).ToList();
        if (contents.FirstAttemptKeysPage.More)
        {
            var start = EtcdHistoryKeys.GetNextKey(attempts[^1]);
            var end = EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetJobAttemptsPrefix(contents.Job));
            const int pageSize = EtcdHistoryReader.LargePageSize;
            await foreach (var kv in reader.ScanAsync(start, end, descending: false, cancel, pageSize, keysOnly: true))
                attempts.Add(kv.Key);
        }

        return [.. attempts.GroupBy(EtcdHistoryKeys.GetExecutionKey)];
    }

    private async Task<List<TrimCandidate>> FindExcessSkipsAsync(
        string job,
        int keep,
        int most,
        CancellationToken cancel
    )
    {
        var skips = new List<TrimCandidate>();
        await foreach (var kv in ScanSkipsAsync(job, cancel))
            skips.Add(ToCandidate(EtcdHistoryValues.ParseSkip(kv.Value)));
        return [.. skips.Take(Math.Min(most, skips.Count - keep))];
    }

    private async Task<List<TrimCandidate>> FindOlderThanAsync(
        string job,
        DateTimeOffset before,
        List<TrimCandidate> already,
        int most,
        CancellationToken cancel
    )
    {
        var millis = before.ToUnixTimeMilliseconds();
        var paths = already.Select(d => d.KeyPath).ToHashSet();
        var toDelete = await FindAttemptsAsync(
            keys.GetJobAttemptsPrefix(job),
            keys.GetAttemptRangeStart(job, before.ToUnixTimeSeconds()),
            r => r.Finished < millis && !paths.Contains(EtcdHistoryKeys.GetRecordPath(r)),
            most,
            cancel
        );
        await foreach (var kv in ScanSkipsAsync(job, cancel))
        {
            if (toDelete.Count >= most)
                break;
            var skip = EtcdHistoryValues.ParseSkip(kv.Value);
            if (skip.At < millis && !paths.Contains(EtcdHistoryKeys.GetRecordPath(skip)))
                toDelete.Add(ToCandidate(skip));
        }

        return toDelete;
    }

    private async Task<List<TrimCandidate>> FindAttemptsAsync(
        ByteString start,
        ByteString end,
        Func<AttemptRow, bool> which,
        int most,
        CancellationToken cancel
    )
    {
        var toDelete = new List<TrimCandidate>();
        await foreach (var kv in reader.ScanAsync(start, end, descending: false, cancel))
        {
            if (toDelete.Count == most)
                break;
            var row = EtcdHistoryValues.ParseAttempt(kv.Value);
            if (which(row))
                toDelete.Add(ToAttemptCandidate(EtcdHistoryKeys.GetRecordPath(row)));
        }

        return toDelete;
    }

    private IAsyncEnumerable<Mvccpb.KeyValue> ScanSkipsAsync(string job, CancellationToken cancel)
    {
        var start = keys.GetJobSkipsPrefix(job);
        return reader.ScanAsync(start, EtcdHistoryKeys.GetPrefixRangeEnd(start), descending: false, cancel);
    }

    private TrimCandidate ToAttemptCandidate(string path) => new(false, path, keys.GetIndexKey(isSkip: false, path));

    private TrimCandidate ToCandidate(SkipRow skip) =>
        new(true, EtcdHistoryKeys.GetRecordPath(skip), keys.GetIndexKey(true, EtcdHistoryKeys.GetRecordPath(skip)));

    private TrimCandidate ToCandidate(ByteString entry)
    {
        var (isSkip, path) = keys.ParseIndexKey(entry);
        return new TrimCandidate(isSkip, path, entry);
    }

    private async Task DeleteAsync(IReadOnlyCollection<TrimCandidate> toDelete, CancellationToken cancel)
    {
        var marks = toDelete
            .Select(d => EtcdHistoryKeys.ParseJobAndDueTime(d.IsSkip, d.KeyPath))
            .GroupBy(d => d.Job, d => d.Due)
            .Select(g => (Job: g.Key, Through: g.Max()));
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallelRequests, CancellationToken = cancel };
        await Parallel.ForEachAsync(marks.Chunk(TrimPointsPerTransaction), options, async (some, c) =>
            await AdvanceTrimPointsAsync(some, c)
        );
        await Parallel.ForEachAsync(toDelete.Chunk(RowsPerTransaction), options, async (some, c) =>
        {
            var request = new TxnRequest();
            foreach (var row in some)
            {
                request.AddDelete(row.IndexKey);
                request.AddDelete(row.IsSkip ? keys.GetSkipKey(row.KeyPath) : keys.GetAttemptKey(row.KeyPath));
                if (row.IsSkip)
                    continue;
                var outputs = keys.GetOutputPrefix(row.KeyPath + "/");
                request.AddDelete(outputs, EtcdHistoryKeys.GetPrefixRangeEnd(outputs));
            }

            await connection.TxnAsync(OperationName, request, c);
        });
    }

    // Trim points only move forward, even if two nodes trim the same jobs.
    public async Task AdvanceTrimPointsAsync((string Job, long Through)[] marks, CancellationToken cancel)
    {
        for (var turn = 0; turn < MaxTries; turn++)
        {
            var request = new TxnRequest();
            var before = await reader.ReadTrimPointsAsync(marks.Select(m => m.Job), cancel);
            for (var i = 0; i < marks.Length; i++)
            {
                if (before[i]?.Through >= marks[i].Through)
                    continue;
                var key = keys.GetTrimPointKey(marks[i].Job);
                request.RequireRevision(key, before[i]?.Revision ?? 0);
                request.AddPut(key, ByteString.CopyFromUtf8(marks[i].Through.ToString(CultureInfo.InvariantCulture)));
            }

            if (request.Success.Count == 0 || (await connection.TxnAsync(OperationName, request, cancel)).Succeeded)
                return;
        }

        throw new StoreUnavailableException(
            $"Several nodes are trimming the etcd history of {marks[0].Job} and other jobs concurrently. Retrying in a minute."
        );
    }

    private sealed record JobHistoryProbe(string Job, RangeResponse FirstAttemptKeysPage, bool HasSkips);

    private readonly record struct TrimCandidate(bool IsSkip, string KeyPath, ByteString IndexKey);
}
