namespace Dcron.Core.Membership;

/// <summary>One read of the membership data in the store. Times are from the node's own clock, which also advances
/// while the machine is suspended.</summary>
/// <param name="Table">Null if there is no membership table yet.</param>
/// <param name="Heartbeats">One for each node that has polled the store.</param>
/// <param name="StartedAt">When the read began. The data is at least this recent.</param>
/// <param name="StoreIsNew">Nothing has ever been scheduled from this store.</param>
public sealed record MembershipObservation(
    MemberList? Table,
    ImmutableArray<StoreHeartbeat> Heartbeats,
    TimeSpan StartedAt,
    TimeSpan Duration,
    bool StoreIsNew
);

/// <summary>The heartbeat that a scheduler node writes to the store with each poll.</summary>
/// <param name="Count">Incremented by each heartbeat. Other nodes watch it change, so they need not compare
/// clocks.</param>
/// <param name="IsInCluster">Whether the node is in a cluster, rather than searching for one.</param>
/// <param name="Interval">The longest time until the node's next heartbeat, which lets other nodes down it early if
/// none follows. Null if the node must not be downed early, as with releases before 0.4.0.</param>
public sealed record StoreHeartbeat(ListedNode Node, long Count, bool IsInCluster, TimeSpan? Interval = null)
{
    /// <summary>Null if no table decides membership, and with releases before 0.4.0.</summary>
    public LeaseTrace? LeaseTrace { get; init; }
}

/// <summary>A scheduler node's statement that it has stopped confirming the leases of downed nodes.</summary>
/// <param name="TableNumber">The version of the table that it has read.</param>
/// <param name="ConfirmationAge">For at least this long, it has confirmed no node that this table lists as
/// downed.</param>
public sealed record LeaseTrace(long TableNumber, TimeSpan ConfirmationAge);
