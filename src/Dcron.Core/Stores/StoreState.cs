namespace Dcron.Core.Stores;

/// <summary>What a store records about itself in each term.</summary>
/// <param name="Cluster">The cluster ID in the scheduler's certificate, or empty without one.</param>
/// <param name="Epoch">0 at first, and then the time of the latest recovery in Unix milliseconds. Sequence numbers are
/// comparable only within one epoch.</param>
public sealed record StoreState(string Id, string Cluster, long Epoch)
{
    public const string ForeignStoreRemedy =
        "Correct the store's address, or add this machine to that cluster with 'dcrond join' and an empty data directory. "
        + "If the store is a copy that no other cluster uses, run 'dcrond store adopt'.";

    /// <summary>Null once an operator has accepted it.</summary>
    public StoreIncident? Incident { get; init; }

    /// <summary>Whether the store belongs to another cluster than a node with this certificate and witness.</summary>
    public bool IsForeignTo(string ownCluster, StoreWitness? witness) =>
        witness?.Store != Id && (Cluster.Length > 0 ? Cluster != ownCluster : witness is not null);
}

/// <summary>An operator's statement that the store was restored, which no scheduler has applied yet.</summary>
/// <param name="CatchUp">The operator wants the missing window to run by each job's misfire policy.</param>
/// <param name="Paused">The operator wants all jobs paused before anything runs.</param>
/// <param name="Adopt">The store is a copy of another cluster's.</param>
public sealed record RollbackNotice(DateTimeOffset At, bool CatchUp, bool Paused, bool Adopt = false);
