using Akka.Persistence.Etcd.Client;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Chunks;

/// <summary>Stores and reads values that exceed the request limit, as chunks under separate keys.</summary>
internal sealed class ChunkStore(EtcdConnection connection, int maxInFlight)
{
    /// <summary>Stores the first chunk on its own, then the other chunks concurrently. A concurrent range deletion that
    /// removes any chunk therefore also removes the first, so callers need to check only the first.</summary>
    /// <returns>The number of chunks.</returns>
    public async Task<int> PutAsync(
        string what,
        Func<int, ByteString> key,
        IEnumerable<ByteString> chunks,
        CancellationToken stop
    )
    {
        var count = 0;
        var puts = new List<Task>(maxInFlight);
        foreach (var chunk in chunks)
        {
            var request = new PutRequest { Key = key(count++), Value = chunk };
            puts.Add(connection.CallAsync(what, (e, o) => e.Kv.PutAsync(request, o), stop));
            if (count > 1 && puts.Count < maxInFlight)
                continue;

            var put = await Task.WhenAny(puts);
            puts.Remove(put);
            await put;
        }
        await Task.WhenAll(puts);
        return count;
    }

    /// <summary>Reads the chunks in order, with read-ahead.</summary>
    /// <param name="revision">The etcd revision to read at, or 0 for the latest.</param>
    /// <returns>The chunks, with null for each missing one.</returns>
    public async IAsyncEnumerable<ByteString?> ReadAsync(
        string what,
        Func<int, ByteString> key,
        int count,
        long revision,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken stop = default
    )
    {
        var reads = new Queue<Task<RangeResponse>>();
        for (var next = 0; next < count || reads.Count > 0; )
        {
            while (next < count && reads.Count < maxInFlight)
                reads.Enqueue(
                    connection.RangeAsync(what, new RangeRequest { Key = key(next++), Revision = revision }, stop)
                );
            var answer = await reads.Dequeue();
            yield return answer.Kvs.Count == 0 ? null : answer.Kvs[0].Value;
        }
    }
}
