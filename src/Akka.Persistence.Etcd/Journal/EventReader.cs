using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;
using Mvccpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Reads the events of a persistence id in order, in pages, prefetching the next page.</summary>
internal sealed class EventReader(
    EtcdConnection connection,
    EtcdKeys keys,
    ChunkStore chunks,
    int maxPageEvents,
    int targetPageBytes
)
{
    // The first page is small, because a single event can be a megabyte.
    private const int InitialPageEvents = 32;
    private const int PageGrowthFactor = 4;

    /// <param name="from">The first sequence number; may be below the first that exists.</param>
    /// <param name="to">The last sequence number. If concurrent writes are possible, it must not exceed the highest
    /// stored one, or prefetched pages would miss events.</param>
    public async IAsyncEnumerable<IReadOnlyList<StoredEvent>> ReadPagesAsync(
        string persistenceId,
        long from,
        long to,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        using var stopAhead = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var size = Math.Min(InitialPageEvents, maxPageEvents);
        var start = Math.Max(0, from);
        Task<RangeResponse>? ahead = null;
        try
        {
            while (start <= to)
            {
                // Bound the range by sequence number: with a limit, etcd would scan to the stream's end.
                var end = GetPageEnd(start, size, to);
                var reading = ahead ?? ReadRangeAsync(persistenceId, start, end, stopAhead.Token);
                var page = await TryAwaitPageAsync(reading, size);
                ahead = null;
                if (page is null)
                {
                    size = 1;
                    continue;
                }

                if (page.Kvs.Count == 0)
                {
                    var next = await FindFirstEntryAsync(persistenceId, end, stop);
                    if (next is null || EtcdKeys.ParseSequenceNr(next.Key) is var found && found > to)
                    {
                        await foreach (var rest in DecodeEntriesAsync(persistenceId, from, to, WrapInArray(next), stop))
                            yield return rest;
                        yield break;
                    }
                    start = found;
                    continue;
                }

                size = GetNextPageSize(size, page);
                if (end <= to)
                    ahead = ReadRangeAsync(persistenceId, end, GetPageEnd(end, size, to), stopAhead.Token);
                await foreach (var events in DecodeEntriesAsync(persistenceId, from, to, page.Kvs, stop))
                    yield return events;

                // A large write is stored under its last sequence number, so one that spans the upper bound is in the
                // first entry beyond the bound.
                if (end > to && to < long.MaxValue && EtcdKeys.ParseSequenceNr(page.Kvs[^1].Key) < to)
                {
                    var next = await FindFirstEntryAsync(persistenceId, end, stop);
                    await foreach (var rest in DecodeEntriesAsync(persistenceId, from, to, WrapInArray(next), stop))
                        yield return rest;
                }
                start = end;
            }
        }
        finally
        {
            await stopAhead.CancelAsync();
        }
    }

    /// <summary>Decodes journal entries into events, reading large writes from their chunks.</summary>
    /// <param name="entries">Keys j/{persistence id}/... with their values, in order.</param>
    public async IAsyncEnumerable<IReadOnlyList<StoredEvent>> DecodeEntriesAsync(
        string persistenceId,
        long from,
        long to,
        IReadOnlyList<KeyValue> entries,
        [EnumeratorCancellation] CancellationToken stop = default
    )
    {
        var events = new List<StoredEvent>(entries.Count);
        foreach (var kv in entries)
        {
            var entry = ParseEntry(kv);
            if (entry.KindCase == Proto.Entry.KindOneofCase.Event)
            {
                var sequenceNr = EtcdKeys.ParseSequenceNr(kv.Key);
                if (sequenceNr >= from && sequenceNr <= to)
                    events.Add(new StoredEvent(persistenceId, sequenceNr, entry.Event, kv.ModRevision));
            }
            else if (entry.Large is { } large && large.First <= to && large.Last >= from)
            {
                if (events.Count > 0)
                    yield return events;
                events = [];
                await foreach (var some in ReadLargeWriteAsync(persistenceId, from, to, kv, large, stop))
                    yield return some;
            }
        }
        if (events.Count > 0)
            yield return events;
    }

    private async IAsyncEnumerable<IReadOnlyList<StoredEvent>> ReadLargeWriteAsync(
        string persistenceId,
        long from,
        long to,
        KeyValue kv,
        Proto.Large large,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var parser = new LargeWriteParser();
        var least = Math.Max(from, large.DeletedTo + 1);
        var what = $"Reading the atomic write of '{persistenceId}' (sequence numbers {large.First} to {large.Last})";
        ByteString ChunkKey(int number) => keys.EventChunkKey(persistenceId, large.First, large.Write, number);
        await foreach (var chunk in chunks.ReadAsync(what, ChunkKey, large.Chunks, revision: 0, stop))
        {
            if (chunk is null)
            {
                // Either the write was deleted after its key was read, or a chunk is lost.
                if (!await KeyStillExistsAsync(what, kv, stop))
                    yield break;
                var prefix = keys.EventChunksPrefixForWrite(persistenceId, large.First, large.Write).ToStringUtf8();
                var problem = $"one of its {large.Chunks} chunks is missing under {prefix}";
                throw new EtcdException(EtcdFault.Damaged, $"{what} failed: {problem}. Restore etcd from a backup.");
            }

            var events = new List<StoredEvent>();
            foreach (var (sequenceNr, entry) in parser.ParseChunk(chunk))
                if (sequenceNr >= least && sequenceNr <= to)
                    events.Add(new StoredEvent(persistenceId, sequenceNr, entry.Event, kv.ModRevision));
            if (events.Count > 0)
                yield return events;
        }
    }

    private async Task<bool> KeyStillExistsAsync(string what, KeyValue kv, CancellationToken stop)
    {
        var now = await connection.RangeAsync(what, new RangeRequest { Key = kv.Key, KeysOnly = true }, stop);
        return now.Kvs.Count == 1 && now.Kvs[0].CreateRevision == kv.CreateRevision;
    }

    private async Task<KeyValue?> FindFirstEntryAsync(string persistenceId, long sequenceNr, CancellationToken stop)
    {
        var request = new RangeRequest
        {
            Key = keys.EventKey(persistenceId, sequenceNr),
            RangeEnd = keys.EventsRangeEnd(persistenceId),
            Limit = 1,
        };
        var answer = await connection.RangeAsync($"Replaying '{persistenceId}'", request, stop);
        return answer.Kvs.Count == 0 ? null : answer.Kvs[0];
    }

    private Task<RangeResponse> ReadRangeAsync(string persistenceId, long from, long end, CancellationToken stop)
    {
        var first = keys.EventKey(persistenceId, from);
        var request = new RangeRequest { Key = first, RangeEnd = keys.EventKey(persistenceId, end) };
        return connection.RangeAsync($"Replaying '{persistenceId}'", request, stop);
    }

    /// <returns>Null if the page may be too large to read in one request.</returns>
    private static async Task<RangeResponse?> TryAwaitPageAsync(Task<RangeResponse> page, int size)
    {
        try
        {
            return await page;
        }
        catch (EtcdException e) when (size > 1 && e.Fault is EtcdFault.TimedOut or EtcdFault.TooLarge)
        {
            return null;
        }
    }

    private int GetNextPageSize(int size, RangeResponse page)
    {
        var each = Math.Max(1, page.CalculateSize() / page.Kvs.Count);
        return Math.Clamp(Math.Min(targetPageBytes / each, size * PageGrowthFactor), 1, maxPageEvents);
    }

    private Proto.Entry ParseEntry(KeyValue kv)
    {
        try
        {
            return Proto.Entry.Parser.ParseFrom(kv.Value);
        }
        catch (InvalidProtocolBufferException e)
        {
            var problem = $"The value of {kv.Key.ToStringUtf8()} is not a valid journal entry: {e.Message}";
            var message = $"{problem} Check whether another application writes under this key-prefix.";
            throw new EtcdException(EtcdFault.Damaged, message, e);
        }
    }

    // The exclusive end of a page, at most one past the upper bound.
    private static long GetPageEnd(long start, int size, long to)
    {
        if (to - start >= size)
            return start + size;
        return to == long.MaxValue ? to : to + 1;
    }

    private static KeyValue[] WrapInArray(KeyValue? kv) => kv is null ? [] : [kv];
}
