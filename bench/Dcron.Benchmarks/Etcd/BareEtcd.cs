using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;

namespace Dcron.Benchmarks;

/// <summary>Writes directly through dotnet-etcd, as the baseline for the plugin.</summary>
internal sealed class BareEtcd(string endpoint) : IDisposable
{
    private const int PutsPerTransaction = 100;
    private const int MaxConcurrentTransactions = 4;
    private readonly EtcdClient client = new(endpoint, configureChannelOptions: o =>
        o.Credentials = Grpc.Core.ChannelCredentials.Insecure
    );
    private readonly ByteString payload = ByteString.CopyFrom(new byte[100]);

    /// <summary>Writes the keys in transactions of 100 puts, four transactions at a time.</summary>
    public Task PutManyAsync(int count, string prefix)
    {
        var transactions = Enumerable.Range(0, count / PutsPerTransaction);
        return Parallel.ForEachAsync(
            transactions,
            new ParallelOptions { MaxDegreeOfParallelism = MaxConcurrentTransactions },
            async (t, stop) =>
            {
                var request = new TxnRequest();
                for (var i = 0; i < PutsPerTransaction; i++)
                    request.Success.Add(
                        new RequestOp
                        {
                            RequestPut = new PutRequest
                            {
                                Key = ByteString.CopyFromUtf8($"{prefix}{i:D3}/{t:D19}"),
                                Value = payload,
                            },
                        }
                    );
                await client.TransactionAsync(request, cancellationToken: stop);
            }
        );
    }

    /// <summary>Runs the puts sequentially, and returns their latencies in milliseconds, ascending.</summary>
    public async Task<double[]> MeasurePutLatenciesAsync(int count)
    {
        var millis = new double[count];
        for (var i = 0; i < count; i++)
        {
            var since = TimeProvider.System.GetTimestamp();
            await client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"single/{i:D19}"), Value = payload });
            millis[i] = TimeProvider.System.GetElapsedTime(since).TotalMilliseconds;
        }
        Array.Sort(millis);
        return millis;
    }

    public void Dispose() => client.Dispose();
}
