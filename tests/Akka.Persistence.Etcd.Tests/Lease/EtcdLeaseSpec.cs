using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Tests.Lease;

public sealed class EtcdLeaseSpec(SharedEtcd etcd) : LeaseContract
{
    // The heartbeat timeout is long enough for an owner to renew the lease on a busy machine. A lost lease is detected
    // after a third of this timeout.
    protected override Task<Config> ConfigureAsync() =>
        Task.FromResult(
            etcd.CreateIsolatedConfig(
                "akka.coordination.lease.etcd { heartbeat-timeout = 6s, lease-operation-timeout = 30s }"
            )
        );

    protected override async Task RevokeAsync(string leaseName)
    {
        using var probe = new Probe(etcd.Endpoint);
        await probe.Kv.DeleteRangeAsync(
            new DeleteRangeRequest { Key = EtcdPersistence.Get(System).Keys.LeaseKey(leaseName) }
        );
    }
}
