using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Keys;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Journal;

/// <summary>Finds the last key of a stream without reading the stream. Asking etcd for the last key would sort the
/// whole range, but counting keys is cheap. The search jumps to (first sequence number + count - 1), which never
/// exceeds the highest.</summary>
internal sealed class HighestSequenceNrReader(EtcdConnection connection, EtcdKeys keys)
{
    private const int PageSize = 1000;
    private const int MaxJumpsBeforeSorting = 4;

    /// <param name="hint">A likely lower bound for the highest sequence number.</param>
    /// <returns>The highest sequence number, or 0 if nothing was ever written.</returns>
    public async Task<long> ReadAsync(string persistenceId, long hint, CancellationToken stop)
    {
        var what = $"Reading the highest sequence number of '{persistenceId}'";
        var from = Math.Max(0, hint);
        for (var jumps = 0; ; jumps++)
        {
            var request = new RangeRequest
            {
                Key = keys.EventKey(persistenceId, from),
                RangeEnd = keys.EventsRangeEnd(persistenceId),
                KeysOnly = true,
                Limit = PageSize,
            };
            // Wide gaps in the sequence numbers make jumping slow, so fall back to sorting in etcd.
            var sorted = jumps == MaxJumpsBeforeSorting;
            if (sorted)
            {
                request.Limit = 1;
                request.SortOrder = RangeRequest.Types.SortOrder.Descend;
                request.SortTarget = RangeRequest.Types.SortTarget.Key;
            }

            var page = await connection.RangeAsync(what, request, stop);
            if (page.Kvs.Count == 0)
            {
                if (from == 0)
                    return 0;
                from = 0;
                continue;
            }
            if (sorted || !page.More)
                return EtcdKeys.ParseSequenceNr(page.Kvs[^1].Key);

            from = EtcdKeys.ParseSequenceNr(page.Kvs[0].Key) + page.Count - 1;
        }
    }
}
