using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;

namespace Akka.Persistence.Etcd.Query;

/// <summary>Reads the index of persistence ids. Ids are never removed from it.</summary>
internal sealed class PersistenceIds(EtcdConnection connection, EtcdKeys keys, ILoggingAdapter log, TimeProvider clock)
{
    // etcd scans the whole range for each page, so pages are large.
    private const int PageSize = 10_000;

    /// <summary>Reads the ids that exist when the query starts.</summary>
    public async IAsyncEnumerable<string> ReadCurrentAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        await foreach (var (ids, _) in ReadPagesAsync(0, stop))
        foreach (var id in ids)
            yield return id;
    }

    /// <summary>Reads the existing ids, then each new one.</summary>
    public async IAsyncEnumerable<string> ReadLiveAsync([EnumeratorCancellation] CancellationToken stop = default)
    {
        for (var seen = 0L; ; )
        {
            var through = seen;
            await foreach (var (ids, revision) in ReadPagesAsync(seen, stop))
            {
                foreach (var id in ids)
                    yield return id;
                through = revision;
            }

            seen = through;
            var start = keys.PersistenceIdsPrefix;
            var end = EtcdKeys.GetPrefixRangeEnd(start);
            using var watch = new KeyWatch(connection, "Watching persistence ids", start, end, seen + 1, log, clock);
            while (await watch.ReadNextNotificationAsync(stop) is { Type: not WatchNotification.Kind.Compacted } news)
            {
                foreach (var kv in news.WrittenKeys.Where(kv => kv.Version == 1))
                    yield return keys.ParsePersistenceId(kv.Key);
                if (news.WrittenKeys.Count > 0)
                    seen = news.WrittenKeys[^1].ModRevision;
            }
        }
    }

    /// <summary>Reads the ids created after a revision and up to the first page's revision, which is returned with each
    /// page.</summary>
    private async IAsyncEnumerable<(List<string> Ids, long Through)> ReadPagesAsync(
        long after,
        [EnumeratorCancellation] CancellationToken stop
    )
    {
        var through = 0L;
        var prefix = keys.PersistenceIdsPrefix;
        var pages = connection.ReadPagesAsync("Reading persistence ids", prefix, PageSize, keysOnly: true, stop);
        await foreach (var page in pages)
        {
            if (through == 0)
                through = page.Header.Revision;
            var created = page.Kvs.Where(kv => kv.CreateRevision > after && kv.CreateRevision <= through);
            yield return ([.. created.Select(kv => keys.ParsePersistenceId(kv.Key))], through);
        }
    }
}
