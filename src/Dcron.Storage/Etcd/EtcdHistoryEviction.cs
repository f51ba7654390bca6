using Etcdserverpb;

namespace Dcron.Storage.Etcd;

/// <summary>Keeps the attempts and skips in etcd within a size limit, as planned by
/// <see cref="HistoryShares"/>.</summary>
internal sealed class EtcdHistoryEviction(
    EtcdConnection connection,
    EtcdHistoryKeys keys,
    EtcdHistoryScan indexScan,
    EtcdHistoryTrimming trimming,
    HistoryLimit limit
)
{
    private const string OperationName = "Trimming the history";

    // An index entry has only the total size. Until the record is read, a large entry is assumed to be a typical record
    // plus output.
    private const int LargeEntryThresholdBytes = 1_500,
        TypicalRecordBytes = 500;

    // Each row takes three operations and may be 128 KiB, so transactions are also limited by size.
    private const int RowsPerTransaction = 40,
        BytesPerTransaction = 1_000_000;
    private const int RowsPerDeleteBatch = 2_000;

    /// <summary>
    /// Reduces the history to <paramref name="targetBytes"/> bytes if it exceeds <paramref name="maxBytes"/> bytes.
    /// </summary>
    /// <returns>The trimmed jobs, ordered by bytes removed, largest first.</returns>
    public async Task<IReadOnlyList<string>> EvictAsync(long maxBytes, long targetBytes, CancellationToken cancel)
    {
        var jobs = await MeasureJobSizesAsync(cancel);
        if (jobs.Sum(job => job.Bytes) <= maxBytes)
            return [];
        var before = jobs.ToDictionary(job => job.Name, job => job.Bytes);

        // Repeat if removing output freed less than estimated.
        while (jobs.Sum(job => job.Bytes) > targetBytes)
        {
            var toDelete = new List<ByteString>();
            var withOutput = new List<(JobHistory Job, int Index)>();
            var cuts = HistoryShares.PlanRetention([.. jobs.Select(job => job.Entries)], targetBytes);
            foreach (var (job, cut) in jobs.Zip(cuts))
            {
                toDelete.AddRange(job.Keys.Skip(cut.KeptRecordCount).Reverse());
                job.Keys.RemoveRange(cut.KeptRecordCount, job.Keys.Count - cut.KeptRecordCount);
                job.Entries.RemoveRange(cut.KeptRecordCount, job.Entries.Count - cut.KeptRecordCount);
                var indexes = Enumerable.Range(cut.KeptOutputCount, cut.KeptRecordCount - cut.KeptOutputCount);
                withOutput.AddRange(indexes.Where(i => job.Entries[i].OutputBytes > 0).Select(i => (job, i)));
            }

            foreach (var some in toDelete.Chunk(RowsPerDeleteBatch))
                await trimming.DeleteEntriesAsync(some, cancel);
            foreach (var some in withOutput.Chunk(RowsPerTransaction))
                await RemoveOutputAsync(some, cancel);
        }

        var trimmed = jobs.Where(job => job.Bytes < before[job.Name]);
        return [.. trimmed.OrderByDescending(job => before[job.Name] - job.Bytes).Select(job => job.Name)];
    }

    private async Task<List<JobHistory>> MeasureJobSizesAsync(CancellationToken cancel)
    {
        var jobs = new Dictionary<string, JobHistory>().GetAlternateLookup<ReadOnlySpan<char>>();
        var buffer = new char[JobId.MaxLength];
        await foreach (var page in indexScan.ReadAllPagesAsync(cancel))
        foreach (var kv in page)
        {
            var entry = new EtcdIndexEntry(kv, keys.IndexPrefix.Length);
            var name = buffer.AsSpan(0, Encoding.UTF8.GetChars(entry.Job, buffer));
            var size = entry.SizeBytes;
            if (!jobs.TryGetValue(name, out var job))
                jobs[name] = job = new JobHistory(name.ToString());
            var output = entry.IsAttempt && size > LargeEntryThresholdBytes ? size - TypicalRecordBytes : 0;
            job.Keys.Add(kv.Key);
            var recordBytes = size - output + EstimateKeyOverheadBytes(kv.Key);
            job.Entries.Add(new HistoryEntry(entry.DueUnixSeconds, entry.IsAttempt, recordBytes, output));
        }

        return [.. jobs.Dictionary.Values];
    }

    // If another node changes a record concurrently, the record keeps its output until the history is next measured.
    private async Task RemoveOutputAsync((JobHistory Job, int Index)[] entries, CancellationToken cancel)
    {
        var read = new TxnRequest();
        var write = new TxnRequest();
        foreach (var (job, index) in entries)
            read.AddRead(new RangeRequest { Key = keys.GetAttemptKey(keys.ParseIndexKey(job.Keys[index]).Path) });
        var found = await connection.TxnAsync(OperationName, read, cancel);
        foreach (var ((job, index), response) in entries.Zip(found.Responses))
        {
            var key = job.Keys[index];
            var entry = job.Entries[index];
            job.Entries[index] = entry with { OutputBytes = 0 };
            if (response.ResponseRange.Kvs is not [var kv])
                continue;

            var size = entry.RecordBytes + entry.OutputBytes - EstimateKeyOverheadBytes(key);
            if (size > kv.Value.Length)
                size = AddOutputRemoval(write, key, kv, size - kv.Value.Length);
            job.Entries[index] = entry with { RecordBytes = size + EstimateKeyOverheadBytes(key), OutputBytes = 0 };
            if (write.CalculateSize() <= BytesPerTransaction)
                continue;
            await connection.TxnAsync(OperationName, write, cancel);
            write = new TxnRequest();
        }

        if (write.Success.Count > 0)
            await connection.TxnAsync(OperationName, write, cancel);
    }

    /// <returns>The size of the remaining record.</returns>
    private int AddOutputRemoval(TxnRequest request, ByteString entry, Mvccpb.KeyValue record, long outputBytes)
    {
        var row = EtcdHistoryValues.ParseAttempt(record.Value);
        row = row with { Output = limit.OutputRemovedNote, OutputCut = row.OutputCut + outputBytes };
        var value = EtcdHistoryValues.Serialize(row).Value;
        var outputs = keys.GetOutputPrefix(EtcdHistoryKeys.GetRecordPath(row) + "/");
        request.RequireRevision(record.Key, record.ModRevision);
        request.AddPut(record.Key, value);
        request.AddPut(entry, EtcdHistoryValues.FormatIndexEntry(row, value.Length));
        request.AddDelete(outputs, EtcdHistoryKeys.GetPrefixRangeEnd(outputs));
        return value.Length;
    }

    private static int EstimateKeyOverheadBytes(ByteString key) => 3 * key.Length;

    /// <summary>The index entries of one job and their keys, newest first.</summary>
    private sealed class JobHistory(string name)
    {
        public string Name => name;

        public List<ByteString> Keys { get; } = [];

        public List<HistoryEntry> Entries { get; } = [];

        public long Bytes => Entries.Sum(entry => entry.RecordBytes + entry.OutputBytes);
    }
}
