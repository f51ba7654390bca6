using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;
using Etcdserverpb;

namespace Akka.Persistence.Etcd.Tests.Lease;

public sealed class EtcdLeaseSpec(SharedEtcd etcd) : LeaseContract
{
    // An owner that a busy machine keeps from prolonging its lease loses it; a loss is noticed after a third of that time.
    protected override Task<Config> ConfigureAsync() => Task.FromResult(etcd.Fresh("akka.coordination.lease.etcd { heartbeat-timeout = 6s, lease-operation-timeout = 30s }"));

    protected override async Task TakeAwayAsync(string leaseName)
    {
        using var probe = new Probe(etcd.Endpoint);
        await probe.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = EtcdPersistence.Get(System).Keys.Lease(leaseName) });
    }
}
