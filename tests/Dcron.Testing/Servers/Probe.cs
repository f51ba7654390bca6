using System.Security.Cryptography.X509Certificates;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Dcron.Testing.Servers;

/// <summary>A raw gRPC client for one etcd server, independent of the plugin under test.</summary>
public sealed class Probe : IDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);
    private readonly GrpcChannel channel;

    public Probe(string endpoint, Certificates? tls = null)
    {
        var handler = new SocketsHttpHandler();
        if (tls is not null)
        {
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
            };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(tls.Ca);
        }
        channel = GrpcChannel.ForAddress(
            endpoint,
            new GrpcChannelOptions { HttpHandler = handler, MaxReceiveMessageSize = null }
        );
    }

    public KV.KVClient Kv => new(channel);
    public Auth.AuthClient Auth => new(channel);
    public Maintenance.MaintenanceClient Maintenance => new(channel);

    /// <summary>Returns all keys with this prefix, and their values.</summary>
    public async Task<IReadOnlyList<Mvccpb.KeyValue>> KeysAsync(string prefix)
    {
        var start = ByteString.CopyFromUtf8(prefix);
        var end = start.ToByteArray();
        end[^1]++;
        return (await Kv.RangeAsync(new RangeRequest { Key = start, RangeEnd = ByteString.CopyFrom(end) })).Kvs;
    }

    /// <summary>Returns whether a read succeeds, after a short delay if it fails.</summary>
    public async Task<bool> IsServingAsync(CancellationToken stop)
    {
        try
        {
            var until = TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(2);
            await Kv.RangeAsync(
                new RangeRequest { Key = ByteString.CopyFromUtf8("ready") },
                deadline: until,
                cancellationToken: stop
            );
            return true;
        }
        // An authentication error also proves that the server is up.
        catch (RpcException e) when (e.Status.Detail.Contains("user name is empty", StringComparison.Ordinal))
        {
            return true;
        }
        catch (RpcException)
        {
            await Task.Delay(RetryDelay, TimeProvider.System, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return false;
        }
    }

    public void Dispose() => channel.Dispose();
}
