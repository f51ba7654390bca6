using Etcdserverpb;
using Grpc.Net.Client;

namespace Akka.Persistence.Etcd.Client;

/// <summary>One etcd member: its address, its channel, and dotnet-etcd's generated clients on that channel.</summary>
public sealed class EtcdEndpoint : IDisposable
{
    private readonly GrpcChannel channel;

    internal EtcdEndpoint(Uri address, GrpcChannel channel)
    {
        this.channel = channel;
        Address = address;
        Kv = new KV.KVClient(channel);
        Watch = new Watch.WatchClient(channel);
        Lease = new Etcdserverpb.Lease.LeaseClient(channel);
        Auth = new Auth.AuthClient(channel);
        Maintenance = new Maintenance.MaintenanceClient(channel);
    }

    /// <summary>The member's client address.</summary>
    public Uri Address { get; }

    /// <summary>Reads, writes and transactions.</summary>
    public KV.KVClient Kv { get; }

    /// <summary>The client for etcd's Watch service.</summary>
    public Watch.WatchClient Watch { get; }

    /// <summary>The client for etcd's Lease service.</summary>
    public Etcdserverpb.Lease.LeaseClient Lease { get; }

    /// <summary>Users, roles and tokens.</summary>
    public Auth.AuthClient Auth { get; }

    /// <summary>Status, alarms and defragmentation.</summary>
    public Maintenance.MaintenanceClient Maintenance { get; }

    /// <summary>The address without a path.</summary>
    public override string ToString() => Address.GetLeftPart(UriPartial.Authority);

    /// <summary>Closes the connection.</summary>
    public void Dispose() => channel.Dispose();
}
