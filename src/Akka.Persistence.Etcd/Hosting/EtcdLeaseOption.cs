using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Akka.Persistence.Etcd.Lease;

namespace Akka.Persistence.Etcd.Hosting;

/// <summary>
/// The lease in etcd, for the options of Akka.Cluster.Hosting that take one: the split-brain resolver's
/// <c>LeaseMajorityOption.LeaseImplementation</c>, <c>ClusterSingletonOptions.LeaseImplementation</c> and
/// <c>ShardOptions.LeaseImplementation</c>. Set it up by <see cref="EtcdReadHosting.WithEtcdLease"/>.
/// </summary>
public sealed class EtcdLeaseOption : LeaseOptionBase
{
    private EtcdLeaseOption() { }

    /// <summary>The singleton instance.</summary>
    public static EtcdLeaseOption Instance { get; } = new();

    /// <inheritdoc/>
    public override string ConfigPath => EtcdLease.Path;

    /// <inheritdoc/>
    public override Type Class => typeof(EtcdLease);

    /// <inheritdoc/>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null) => builder.WithEtcdLease();
}
