using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Lists all journal events in commit order. Keys are sorted by persistence id, so each pass scans them all
/// and selects the next transactions: as many events as fit in the buffer, and at least one transaction.</summary>
internal sealed class JournalIndex(EtcdConnection connection, EtcdKeys keys, int maxBufferedEntries)
{
    // etcd scans the whole range for each page, so pages are large.
    private const int PageSize = 10_000;

    /// <summary>Selects the next entries after an offset, up to a revision.</summary>
    /// <param name="through">The last revision to include, or 0 for the latest.</param>
    /// <returns>The entries, the last revision included, and whether no entries remain.</returns>
    public async Task<(List<JournalEntry> Entries, long Through, bool IsAll)> ReadNextAsync(
        long after,
        long through,
        CancellationToken stop
    )
    {
        var picked = new SortedDictionary<long, List<ByteString>>();
        var count = 0;
        var bound = long.MaxValue;
        await foreach (var page in ReadPagesAsync(stop))
        {
            if (through == 0)
                through = page.Header.Revision;
            foreach (var kv in page.Kvs)
            {
                var revision = kv.CreateRevision;
                if (revision > through || revision >= bound || TagEntry.GetLastOffsetInRevision(revision) <= after)
                    continue;
                count += AddKeyToTransaction(picked, kv);
                while (count > maxBufferedEntries && picked.Count > 1)
                {
                    // The buffer is over its limit, so defer the whole of the newest selected transaction to the next
                    // pass.
                    bound = picked.Keys.Last();
                    count -= picked[bound].Count;
                    picked.Remove(bound);
                }
            }
        }

        return ([.. ToEntries(picked).Where(e => e.Offset > after)], through, bound == long.MaxValue);
    }

    /// <summary>Finds the offset before the last <paramref name="count"/> events (a large write is one).</summary>
    public async Task<long> FindOffsetFromEndAsync(int count, CancellationToken stop)
    {
        var last = new SortedDictionary<long, List<ByteString>>();
        var kept = 0;
        await foreach (var page in ReadPagesAsync(stop))
        foreach (var kv in page.Kvs)
        {
            kept += AddKeyToTransaction(last, kv);
            while (kept - last.First().Value.Count is var rest && rest >= count)
            {
                kept = rest;
                last.Remove(last.First().Key);
                if (last.Count == 0)
                    break;
            }
        }

        var entries = ToEntries(last).ToList();
        return entries.Count == 0 ? 0 : entries[Math.Max(0, entries.Count - count)].Offset - 1;
    }

    private static int AddKeyToTransaction(SortedDictionary<long, List<ByteString>> transactions, Mvccpb.KeyValue kv)
    {
        if (!transactions.TryGetValue(kv.CreateRevision, out var of))
            transactions.Add(kv.CreateRevision, of = []);
        of.Add(kv.Key);
        return 1;
    }

    private static IEnumerable<JournalEntry> ToEntries(SortedDictionary<long, List<ByteString>> transactions) =>
        transactions.SelectMany(t => JournalEntry.FromTransaction(t.Key, t.Value));

    private IAsyncEnumerable<RangeResponse> ReadPagesAsync(CancellationToken stop) =>
        connection.ReadPagesAsync("Reading all events", keys.EventsPrefix, PageSize, keysOnly: true, stop);
}
