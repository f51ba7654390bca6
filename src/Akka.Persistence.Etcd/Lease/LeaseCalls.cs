using Akka.Persistence.Etcd.Client;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Mvccpb;

namespace Akka.Persistence.Etcd.Lease;

/// <summary>The etcd calls for one lease name and owner.</summary>
internal sealed class LeaseCalls(EtcdConnection connection, ByteString key, string leaseName, string owner)
{
    private readonly ByteString ownerBytes = ByteString.CopyFromUtf8(owner);

    private string DescribeCall(string verb) => $"{verb} of lease '{leaseName}' by '{owner}'";

    /// <summary>Reads the lease's key. Null if the lease has no holder.</summary>
    public async Task<KeyValue?> GetHolderAsync(CancellationToken stop) =>
        (
            await connection.RangeAsync(DescribeCall("Acquire"), new RangeRequest { Key = key }, stop)
        ).Kvs.FirstOrDefault();

    public bool IsHeldByThisOwner(KeyValue holder) => holder.Value == ownerBytes;

    public Task<LeaseGrantResponse> GrantAsync(TimeSpan timeToLive, CancellationToken stop)
    {
        var request = new LeaseGrantRequest { TTL = (long)Math.Ceiling(timeToLive.TotalSeconds) };
        return connection.CallAsync(DescribeCall("Acquire"), (e, o) => e.Lease.LeaseGrantAsync(request, o), stop);
    }

    /// <summary>Writes the owner to the key if it is unchanged since <paramref name="seen"/>.</summary>
    /// <param name="seen">The previously read entry, or null if there was none.</param>
    /// <returns>Null on success. Otherwise the current entry, which is empty if the key does not exist.</returns>
    public async Task<KeyValue?> CompareAndSwapOwnerAsync(KeyValue? seen, long leaseId, CancellationToken stop)
    {
        var unchanged = new Compare
        {
            Key = key,
            Target = Compare.Types.CompareTarget.Mod,
            Result = Compare.Types.CompareResult.Equal,
            ModRevision = seen?.ModRevision ?? 0,
        };
        var put = new PutRequest
        {
            Key = key,
            Value = ownerBytes,
            Lease = leaseId,
        };
        var request = new TxnRequest
        {
            Compare = { unchanged },
            Success = { new RequestOp { RequestPut = put } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        };
        var answer = await connection.TxnAsync(DescribeCall("Acquire"), request, stop);
        if (answer.Succeeded)
            return null;
        var now = answer.Responses[0].ResponseRange.Kvs.FirstOrDefault();

        // Our own earlier attempt wrote the key, but its response was lost.
        if (now is not null && now.Lease == leaseId)
            return null;
        return now ?? new KeyValue();
    }

    /// <summary>Revokes the etcd lease, which also deletes the key if it is attached.</summary>
    public async Task RevokeAsync(string verb, long leaseId, CancellationToken stop)
    {
        try
        {
            var request = new LeaseRevokeRequest { ID = leaseId };
            await connection.CallAsync(DescribeCall(verb), (e, o) => e.Lease.LeaseRevokeAsync(request, o), stop);
        }
        catch (EtcdException e) when (e.InnerException is RpcException { StatusCode: StatusCode.NotFound })
        {
            // The lease has already expired or been revoked.
        }
    }

    /// <summary>Makes one renewal attempt at one endpoint. After a failure, the next attempt uses another
    /// endpoint.</summary>
    /// <returns>False if the lease has expired or the key has another owner.</returns>
    /// <exception cref="EtcdException">The outcome of the renewal is unknown.</exception>
    public async Task<bool> KeepAliveAsync(long leaseId, CancellationToken stop)
    {
        var endpoint = connection.Current;
        CallOptions options = default;
        try
        {
            options = await connection.StreamOptionsAsync(endpoint, stop);
            using var call = endpoint.Lease.LeaseKeepAlive(options);
            await call.SendAsync(new LeaseKeepAliveRequest { ID = leaseId }, stop);
            await call.RequestStream.CompleteAsync();
            if (!await call.ResponseStream.MoveNext(stop))
                throw new RpcException(new Status(StatusCode.Unavailable, "the stream ended without a response"));
            if (call.ResponseStream.Current.TTL <= 0)
                return false;

            var holder = await endpoint.Kv.RangeAsync(new RangeRequest { Key = key }, options);
            return holder.Kvs.Any(k => k.Lease == leaseId);
        }
        catch (RpcException e)
        {
            connection.Suspect(endpoint);
            if (EtcdFaults.IsStaleToken(e))
                connection.ForgetToken(options.Headers);
            throw connection.Describe(DescribeCall("Keep-alive"), endpoint, e);
        }
        catch (OperationCanceledException e)
        {
            connection.Suspect(endpoint);
            var problem = $"{DescribeCall("Keep-alive")} failed: etcd at {endpoint} timed out.";
            var message = $"{problem} Check that a majority of the etcd members are running.";
            throw new EtcdException(EtcdFault.TimedOut, message, e);
        }
    }
}
