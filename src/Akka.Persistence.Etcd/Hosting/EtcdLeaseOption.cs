using Akka.Actor.Setup;
using Akka.Hosting.Coordination;
using Akka.Persistence.Etcd.Lease;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>Selects the etcd lease in Akka.Cluster.Hosting options: the split-brain resolver's
/// <c>LeaseMajorityOption.LeaseImplementation</c>, <c>ClusterSingletonOptions.LeaseImplementation</c> and
/// <c>ShardOptions.LeaseImplementation</c>. Configure it with <see cref="EtcdReadHosting.WithEtcdLease"/>.</summary>
public sealed class EtcdLeaseOption : LeaseOptionBase
{
    private EtcdLeaseOption() { }

    /// <summary>The singleton instance.</summary>
    public static EtcdLeaseOption Instance { get; } = new();

    /// <inheritdoc/>
    public override string ConfigPath => EtcdLease.ConfigPath;

    /// <inheritdoc/>
    public override Type Class => typeof(EtcdLease);

    /// <inheritdoc/>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null) => builder.WithEtcdLease();
}
