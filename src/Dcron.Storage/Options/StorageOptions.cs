using Akka.Configuration;
using Dcron.Actors.Trust;

namespace Dcron.Storage.Options;

/// <summary>Where a node keeps its journal, history and audit log.</summary>
/// <param name="Hocon">The configuration of the Akka.Persistence plugins.</param>
public sealed record StorageOptions(string NodeName, string DataDir, string RemotingHost, Config Hocon)
{
    /// <summary>Only scheduler nodes open a store.</summary>
    public required bool IsScheduler { get; init; }

    public required bool HasMembershipTable { get; init; }

    /// <summary>Null if the journal and snapshots are in etcd.</summary>
    public required SqlStoreOptions? SqlJournal { get; init; }

    /// <summary>Null if the history is in etcd.</summary>
    public required SqlStoreOptions? SqlHistory { get; init; }

    /// <summary>Null if etcd is not used.</summary>
    public required EtcdStoreOptions? Etcd { get; init; }

    /// <summary>Null in a cluster without certificates.</summary>
    public required NodeTrust? Trust { get; init; }
}
