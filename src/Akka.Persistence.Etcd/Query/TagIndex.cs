using System.Runtime.CompilerServices;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Query;

/// <summary>
/// Reads the entries of one tag in offset order. The index is sorted by persistence id, so each pass scans it all and
/// selects the next entries that fit in the buffer.
/// </summary>
internal sealed class TagIndex(EtcdConnection connection, EtcdKeys keys, string tag, int buffer)
{
    // etcd scans the whole range for each page, and entries are small, so pages are large.
    private const int PageSize = 10_000;

    private readonly string what = $"Reading events with tag '{tag}'";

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
        await foreach (var (entries, revision) in ReadPagesAsync(stop))
        {
            if (through == 0)
                through = revision;
            foreach (var entry in entries)
            {
                if (entry.LastOffset <= after || entry.Revision > through)
                    continue;
                if (first.Count < buffer)
                    first.Enqueue(entry, entry.Offset);
                else
                    first.EnqueueDequeue(entry, entry.Offset);
            }
        }

        var sorted = first.UnorderedItems.Select(i => i.Element).ToList();
        sorted.Sort((a, b) => a.Offset.CompareTo(b.Offset));
        return (sorted, through);
    }

    /// <summary>Finds the offset just before the last <paramref name="count"/> entries.</summary>
    /// <param name="count">A large write counts as one.</param>
    public async Task<long> FindOffsetFromEndAsync(int count, CancellationToken stop)
    {
        var last = new PriorityQueue<long, long>();
        await foreach (var (entries, _) in ReadPagesAsync(stop))
        foreach (var offset in entries.Select(e => e.Offset))
            if (last.Count < count)
                last.Enqueue(offset, offset);
            else
                last.EnqueueDequeue(offset, offset);
        return last.TryPeek(out var least, out _) ? least - 1 : TagEntry.LastOffsetOf(0);
    }

    private async IAsyncEnumerable<(IEnumerable<TagEntry> Entries, long Revision)> ReadPagesAsync(
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var request = new RangeRequest
        {
            Key = keys.Tag(tag),
            RangeEnd = EtcdKeys.EndOf(keys.Tag(tag)),
            Limit = PageSize,
        };
        while (true)
        {
            var page = await connection.RangeAsync(what, request, stop);
            yield return (page.Kvs.Select(TagEntry.Parse), page.Header.Revision);
            if (!page.More)
                yield break;
            request.Key = EtcdKeys.After(page.Kvs[^1].Key);
        }
    }
}
