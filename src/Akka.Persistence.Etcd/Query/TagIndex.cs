using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the entries of one tag in offset order. The index is sorted by persistence id, so each pass scans it
/// all and selects the next entries that fit in the buffer.</summary>
internal sealed class TagIndex(EtcdConnection connection, EtcdKeys keys, string tag, int maxBufferedEntries)
{
    // etcd scans the whole range for each page, and entries are small, so pages are large.
    private const int PageSize = 10_000;

    private readonly string operationName = $"Reading events with tag '{tag}'";

    /// <summary>
    /// Selects the next entries after an offset, up to a revision. A full buffer means that more may remain.
    /// </summary>
    /// <param name="through">The last revision to include, or 0 for the latest.</param>
    public async Task<(List<TagEntry> Entries, long Through)> ReadNextAsync(
        long after,
        long through,
        CancellationToken stop
    )
    {
        // A max-heap, so that a smaller offset evicts the largest.
        var first = new PriorityQueue<TagEntry, long>(Comparer<long>.Create((a, b) => b.CompareTo(a)));
        await foreach (var page in ReadPagesAsync(stop))
        {
            if (through == 0)
                through = page.Header.Revision;
            foreach (var entry in page.Kvs.Select(TagEntry.Parse))
            {
                if (entry.LastOffset <= after || entry.Revision > through)
                    continue;
                if (first.Count < maxBufferedEntries)
                    first.Enqueue(entry, entry.Offset);
                else
                    first.EnqueueDequeue(entry, entry.Offset);
            }
        }

        var sorted = first.UnorderedItems.Select(i => i.Element).ToList();
        sorted.Sort((a, b) => a.Offset.CompareTo(b.Offset));
        return (sorted, through);
    }

    /// <summary>Finds the offset just before the last <paramref name="count"/> entries. A large write counts as
    /// one.</summary>
    public async Task<long> FindOffsetFromEndAsync(int count, CancellationToken stop)
    {
        var last = new PriorityQueue<long, long>();
        await foreach (var page in ReadPagesAsync(stop))
        foreach (var offset in page.Kvs.Select(kv => TagEntry.Parse(kv).Offset))
            if (last.Count < count)
                last.Enqueue(offset, offset);
            else
                last.EnqueueDequeue(offset, offset);
        return last.TryPeek(out var least, out _) ? least - 1 : TagEntry.GetLastOffsetInRevision(0);
    }

    private IAsyncEnumerable<RangeResponse> ReadPagesAsync(CancellationToken stop) =>
        connection.ReadPagesAsync(operationName, keys.TagIndexPrefix(tag), PageSize, keysOnly: false, stop);
}
