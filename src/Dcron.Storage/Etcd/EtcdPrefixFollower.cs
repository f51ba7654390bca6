using Etcdserverpb;
using Grpc.Core;
using Mvccpb;

namespace Dcron.Storage.Etcd;

/// <summary>Delivers all keys with a prefix, and then every change to them. It never resumes after a failure, because
/// etcd may have been restored meanwhile.</summary>
/// <param name="apply">Gets one key at a time, and whether it was deleted.</param>
internal sealed class EtcdPrefixFollower(EtcdConnection connection, ByteString prefix, Action<KeyValue, bool> apply)
{
    private const string OperationName = "Following the history";

    // etcd 3.4 can report a watch's progress ahead of its events, so only a watched write proves that all have arrived.
    // This key is the first after the prefix, where no other reader looks.
    private readonly ByteString barrierKey = EtcdHistoryKeys.GetPrefixRangeEnd(prefix);
    private volatile TaskCompletionSource nextBarrier = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long barrierRevision;

    public bool IsLoaded => Volatile.Read(ref barrierRevision) > 0;

    /// <param name="readPages">Reads the keys as they were at a revision.</param>
    public async Task RunAsync(Func<long, IAsyncEnumerable<IReadOnlyList<KeyValue>>> readPages, CancellationToken stop)
    {
        var revision = await WriteBarrierAsync(stop);
        var endpoint = connection.Current;
        using var watch = endpoint.Watch.Watch(await connection.StreamOptionsAsync(endpoint, stop));
        var range = new WatchCreateRequest
        {
            Key = prefix,
            RangeEnd = EtcdHistoryKeys.GetNextKey(barrierKey),
            StartRevision = revision + 1,
        };
        await watch.RequestStream.WriteAsync(new() { CreateRequest = range }, stop);
        await foreach (var page in readPages(revision))
        foreach (var kv in page)
            apply(kv, false);
        PassBarrier(revision);

        await foreach (var response in watch.ResponseStream.ReadAllAsync(stop))
        {
            if (response.Canceled || response.CompactRevision > 0)
                return;
            foreach (var change in response.Events)
                if (change.Kv.Key.Equals(barrierKey))
                    PassBarrier(change.Kv.ModRevision);
                else
                    apply(change.Kv, change.Type == Event.Types.EventType.Delete);
        }
    }

    /// <summary>Waits until every change before this call has been delivered.</summary>
    /// <returns>False if etcd has gone back to an earlier revision.</returns>
    public async Task<bool> CatchUpAsync(CancellationToken cancel)
    {
        var before = Volatile.Read(ref barrierRevision);
        var wanted = await WriteBarrierAsync(cancel);
        for (var next = nextBarrier; Volatile.Read(ref barrierRevision) < wanted; next = nextBarrier)
            await next.Task.WaitAsync(cancel);
        return wanted > before;
    }

    private async Task<long> WriteBarrierAsync(CancellationToken cancel)
    {
        var request = new TxnRequest();
        request.AddPut(barrierKey, ByteString.Empty);
        return (await connection.TxnAsync(OperationName, request, cancel)).Header.Revision;
    }

    private void PassBarrier(long revision)
    {
        Volatile.Write(ref barrierRevision, revision);
        Interlocked.Exchange(ref nextBarrier, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }
}
