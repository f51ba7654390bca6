using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>The cluster members as this node sees them through gossip.</summary>
/// <param name="Nodes">The nodes of all roles, including this one. Empty if this node is not in a cluster.</param>
/// <param name="PersistentlyUnreachable">The nodes that this node's part of the cluster has been unable to reach for a while. Null if
/// this node is itself unreachable and belongs to no part.</param>
public sealed record GossipView(
    ImmutableArray<GossipMember> Nodes,
    ImmutableHashSet<Incarnation>? PersistentlyUnreachable
)
{
    public static readonly GossipView None = new([], []);

    /// <summary>Members that this node cannot reach, however briefly.</summary>
    public ImmutableHashSet<Incarnation> Unreachable { get; init; } = [];

    /// <summary>The nodes that this node's part of the cluster cannot reach, however briefly.</summary>
    public ImmutableHashSet<Incarnation> CurrentlyUnreachable { get; init; } = [];

    /// <summary>Whether all scheduler members use the membership table.</summary>
    public bool AllUseMembershipTable
    {
        get
        {
            foreach (var node in Nodes)
                if (node is { IsScheduler: true, UsesMembershipTable: false, Status: not GossipMemberStatus.Down })
                    return false;
            return true;
        }
    }

    public GossipMember? Find(Incarnation process)
    {
        foreach (var node in Nodes)
            if (node.Node.Process == process)
                return node;
        return null;
    }
}

/// <param name="UsesMembershipTable">Whether its release supports the membership table and it can reach the
/// store.</param>
public sealed record GossipMember(
    ListedNode Node,
    bool IsScheduler,
    bool UsesMembershipTable,
    GossipMemberStatus Status
)
{
    public bool IsExecutor { get; init; }

    /// <summary>The duration of its execution lease, or null if it advertises none.</summary>
    public TimeSpan? LeaseDuration { get; init; }
}

public enum GossipMemberStatus
{
    Joining = 1,
    Up = 2,

    /// <summary>The node is shutting down gracefully.</summary>
    Leaving = 3,

    Down = 4,
}
