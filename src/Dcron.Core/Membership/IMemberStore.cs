namespace Dcron.Core.Membership;

/// <summary>Stores a cluster's <see cref="MemberList"/> next to its shared journal. Every method throws if the store
/// does not respond, in which case the operation may still have been applied.</summary>
public interface IMemberStore : IAsyncDisposable
{
    /// <summary>A description of the store, for messages.</summary>
    string Description { get; }

    /// <summary>Writes this node's heartbeat, and reads the membership table and all heartbeats. These steps are atomic
    /// or take effect in that order, which <see cref="LeaseTracker"/> relies on.</summary>
    /// <param name="own">This node's heartbeat, or null to only read.</param>
    Task<StoredMembers> HeartbeatAndReadAsync(StoreHeartbeat? own, CancellationToken cancel);

    /// <summary>Replaces the membership table, provided that the stored one is its direct predecessor.</summary>
    /// <param name="forgotten">The names of nodes whose heartbeats are no longer needed.</param>
    /// <returns>False if the store has another version, in which case nothing was changed.</returns>
    Task<bool> TryReplaceAsync(MemberList next, ImmutableArray<string> forgotten, CancellationToken cancel);
}

/// <param name="IsNewStore">Whether nothing has ever been scheduled from this store. Set only if there is no membership
/// table.</param>
public sealed record StoredMembers(MemberList? Table, ImmutableArray<StoreHeartbeat> Heartbeats, bool IsNewStore);
