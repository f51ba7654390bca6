using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Tests.Lease;

public sealed class EtcdLeaseSpec(SharedEtcd etcd) : LeaseContract
{
    // Long enough for an owner to renew on a busy machine. A loss is detected after a third of this timeout.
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
