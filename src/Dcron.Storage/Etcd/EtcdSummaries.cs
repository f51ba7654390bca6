using Dcron.Storage.Sql;
using Etcdserverpb;
using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>Reads a job's executions, and each large one from a single summary key, which its first reader writes.
/// Adding or trimming an attempt outdates the summary's count, and replacing one deletes the summary.</summary>
internal sealed class EtcdSummaries(EtcdConnection connection, EtcdHistoryKeys keys, EtcdHistoryReader reader)
{
    private const string OperationName = "Summarizing the history";

    // Each summary takes three of a transaction's 128 operations.
    private const int SummariesPerTransaction = 25,
        OutputsPerTransaction = 100;

    /// <summary>Enumerates the executions in a range of attempt keys, without output.</summary>
    /// <param name="summarized">If false, summaries only divide the range, which makes it cheap to read
    /// backwards.</param>
    public async IAsyncEnumerable<RecordedExecution> ScanAsync(
        ByteString start,
        ByteString end,
        bool descending,
        bool summarized,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        await foreach (var (from, to, condensed) in SplitAsync(start, end, descending, cancel))
        {
            if (summarized && condensed is not null)
            {
                yield return condensed;
                continue;
            }

            var attempts = new List<AttemptRow>();
            var pageSize = condensed is null ? EtcdHistoryReader.PageSize : EtcdHistoryReader.LargePageSize;
            await foreach (var kv in reader.ScanAsync(from, to, descending && condensed is null, cancel, pageSize))
            {
                var row = EtcdHistoryReader.ParseWithoutOutput(kv);
                if (attempts.Count > 0 && !row.IsSameExecution(attempts[0]))
                {
                    yield return await ToExecutionAsync(attempts, summarized, cancel);
                    attempts.Clear();
                }
                attempts.Add(row);
            }
            if (attempts.Count > 0)
                yield return await ToExecutionAsync(attempts, summarized, cancel);
        }
    }

    public async Task<List<RecordedExecution>> ReadAsync(
        ByteString start,
        ByteString end,
        int most,
        bool descending,
        bool summarized,
        CancellationToken cancel
    )
    {
        var executions = new List<RecordedExecution>();
        await foreach (var execution in ScanAsync(start, end, descending, summarized, cancel))
        {
            executions.Add(execution);
            if (executions.Count == most)
                break;
        }
        return executions;
    }

    public async Task<RecordedExecution?> FindAsync(ExecutionId id, CancellationToken cancel)
    {
        var range = GetAttemptRange(id);
        return (
            await ReadAsync(range.Key, range.RangeEnd, 1, descending: false, summarized: true, cancel)
        ).FirstOrDefault();
    }

    /// <summary>Deletes the summaries that precede their job's oldest attempt.</summary>
    public async Task<bool> DeleteOrphansAsync(CancellationToken cancel)
    {
        var rest = EtcdHistoryReader.BuildPrefixRange(keys.GetSummaryKey(""));
        while (await FindFirstPathAsync(rest, cancel) is { } oldestSummary)
        {
            var job = EtcdHistoryKeys.ParseExecutionId(oldestSummary).Job.Value;
            rest.Key = EtcdHistoryKeys.GetPrefixRangeEnd(keys.GetSummaryKey(job + "/"));
            var oldest = await FindFirstPathAsync(
                EtcdHistoryReader.BuildPrefixRange(keys.GetJobAttemptsPrefix(job)),
                cancel
            );
            if (oldest is not null && string.CompareOrdinal(oldest, oldestSummary) <= 0)
                continue;
            var request = new TxnRequest();
            request.AddDelete(
                keys.GetSummaryKey(oldestSummary),
                oldest is null ? rest.Key : keys.GetSummaryKey(oldest)
            );
            await connection.TxnAsync(OperationName, request, cancel);
        }
        return true;
    }

    private async Task<string?> FindFirstPathAsync(RangeRequest range, CancellationToken cancel)
    {
        (range.Limit, range.KeysOnly) = (1, true);
        return (await connection.RangeAsync(OperationName, range, cancel)).Kvs is [var first]
            ? EtcdHistoryKeys.GetExecutionPathPrefix(
                EtcdHistoryKeys.ParseExecutionId(keys.GetPathFromAttemptKey(first.Key))
            )
            : null;
    }

    // Divides the range into executions that have a valid summary, and the parts between them that have attempts.
    private async IAsyncEnumerable<(ByteString From, ByteString To, RecordedExecution? Condensed)> SplitAsync(
        ByteString start,
        ByteString end,
        bool descending,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        var stored = reader.ScanAsync(
            keys.GetSummaryKey(keys.GetPathFromAttemptKey(start)),
            keys.GetSummaryKey(keys.GetPathFromAttemptKey(end)),
            descending,
            cancel,
            SummariesPerTransaction
        );
        await foreach (var some in stored.Chunk(SummariesPerTransaction).WithCancellation(cancel))
        {
            var request = new TxnRequest();
            var parts = new List<(RangeRequest Gap, RangeRequest Own, RecordedExecution Condensed)>();
            foreach (var kv in some)
            {
                var condensed = SummaryRow.Deserialize(kv.Value.ToStringUtf8());
                var own = GetAttemptRange(condensed.Id);
                var gap = descending
                    ? new RangeRequest { Key = own.RangeEnd, RangeEnd = end }
                    : new RangeRequest { Key = start, RangeEnd = own.Key };
                (start, end) = descending ? (start, own.Key) : (own.RangeEnd, end);
                own.CountOnly = gap.CountOnly = true;
                request.AddRead(gap);
                request.AddRead(own);
                request.AddRead(BuildReplacementCheck(condensed, kv));
                parts.Add((gap, own, condensed));
            }

            var found = (await connection.TxnAsync(OperationName, request, cancel)).Responses;
            foreach (var ((gap, own, condensed), answers) in parts.Zip(found.Select(r => r.ResponseRange).Chunk(3)))
            {
                if (answers[0].Count > 0)
                    yield return (gap.Key, gap.RangeEnd, null);
                var isValid = answers[1].Count == condensed.Summary!.AttemptCount && answers[2].Kvs.Count == 0;
                yield return (own.Key, own.RangeEnd, isValid ? condensed : null);
            }
        }
        if (!start.Equals(end))
            yield return (start, end, null);
    }

    // Releases up to 0.4.0 replace attempts without deleting the summary: a lost one by its late result, and all with
    // output when that is deleted. Checking every key costs etcd as much as reading it, so only a loss justifies that.
    private RangeRequest BuildReplacementCheck(RecordedExecution condensed, KeyValue stored)
    {
        var groups = condensed.Summary!.Groups;
        var quoted = groups.FirstOrDefault(group => group.Error.Length > 0) ?? groups[0];
        var lost = groups.Where(group => group.Outcome == Outcome.Lost).SelectMany(group => group.Nodes).ToHashSet();
        var prefixes = lost.Append(quoted.Nodes[0]).Select(node => node + "/").Order(StringComparer.Ordinal).ToList();
        var range = GetAttemptRange(condensed.Id);

        // The summary does not name the nodes whose lost attempt was retried.
        if (
            !condensed.Attempts.Any(a => a.Result.Outcome == Outcome.Lost)
            || condensed.Attempts.All(a => a.Id.Number == 1)
        )
            (range.Key, range.RangeEnd) = (
                GetAttemptRange(condensed.Id, prefixes[0]).Key,
                GetAttemptRange(condensed.Id, prefixes[^1]).RangeEnd
            );
        (range.KeysOnly, range.MinModRevision) = (true, stored.ModRevision);
        return range;
    }

    private async ValueTask<RecordedExecution> ToExecutionAsync(
        List<AttemptRow> attempts,
        bool summarized,
        CancellationToken cancel
    )
    {
        var execution = EtcdHistoryReader.GroupIntoExecutions(attempts)[0];
        if (
            !summarized
            || attempts.Count <= ExecutionSummaries.MaxListedAttempts
            || ExecutionSummaries.Summarize(execution) is null
        )
            return execution;

        // The scan's pages have different revisions, so the attempts are read again at a single one.
        var current = await connection.RangeAsync(OperationName, GetAttemptRange(execution.Id), cancel);
        var needsOutput = current
            .Kvs.Select(kv => EtcdHistoryValues.ParseAttempt(kv.Value))
            .ToLookup(row => row is { Outcome: (int)Outcome.Failed, Output: "" });
        var rows = needsOutput[false].ToList();
        foreach (var some in needsOutput[true].Chunk(OutputsPerTransaction))
        {
            var prefixes = some.Select(row => keys.GetOutputPrefix(EtcdHistoryKeys.GetRecordPath(row) + "/"));
            var outputs = await reader.ReadRangesAsync(prefixes.Select(EtcdHistoryReader.BuildPrefixRange), cancel);
            rows.AddRange(
                some.Zip(outputs, (row, chunks) =>
                    row with
                    {
                        Output = EtcdHistoryValues.JoinOutput(chunks.Select(kv => kv.Value)),
                    }
                )
            );
        }

        if (
            AttemptRow.SortAndGroupByExecution(rows).ConvertAll(ExecutionSummaries.Condense)
            is not [{ Summary: not null } condensed]
        )
            return execution;
        await TryStoreAsync(condensed, current.Header.Revision, cancel);
        return condensed;
    }

    private async Task TryStoreAsync(RecordedExecution condensed, long readRevision, CancellationToken cancel)
    {
        var range = GetAttemptRange(condensed.Id);
        var request = new TxnRequest();
        request.Compare.Add(
            new Compare
            {
                Key = range.Key,
                RangeEnd = range.RangeEnd,
                Target = Compare.Types.CompareTarget.Mod,
                Result = Compare.Types.CompareResult.Less,
                ModRevision = readRevision + 1,
            }
        );
        request.AddPut(
            keys.GetSummaryKey(EtcdHistoryKeys.GetExecutionPathPrefix(condensed.Id)),
            ByteString.CopyFromUtf8(SummaryRow.Serialize(condensed))
        );
        try
        {
            await connection.TxnAsync(OperationName, request, cancel);
        }
        catch (EtcdException)
        {
            // An etcd that is out of space must stay readable. The writes of results report the failure.
        }
    }

    private RangeRequest GetAttemptRange(ExecutionId id, string nodePrefix = "") =>
        EtcdHistoryReader.BuildPrefixRange(keys.GetAttemptKey(EtcdHistoryKeys.GetExecutionPathPrefix(id) + nodePrefix));
}
