using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>The members of the cluster as gossip tells this node.</summary>
/// <param name="Nodes">Those of all roles, this one included; none where it is in no cluster.</param>
/// <param name="Silent">
/// Who has not been heard for a while by the part of the cluster that this node belongs to; null: it belongs to none, since others do not hear it.
/// </param>
public sealed record GossipView(ImmutableArray<SeenNode> Nodes, ImmutableHashSet<Incarnation>? Silent)
{
    public static readonly GossipView None = new([], []);

    /// <summary>Whom this node itself does not hear now, for however short a time.</summary>
    public ImmutableHashSet<Incarnation> Unheard { get; init; } = [];

    /// <summary>No scheduler node is a member that does not know the list.</summary>
    public bool AllKeepList
    {
        get
        {
            foreach (var node in Nodes)
                if (node is { Schedules: true, KeepsList: false, Status: not SeenStatus.Down }) return false;
            return true;
        }
    }

    public SeenNode? Find(Incarnation process)
    {
        foreach (var node in Nodes)
            if (node.Node.Process == process) return node;
        return null;
    }
}

/// <param name="KeepsList">Its version knows the list, and it reaches the store.</param>
public sealed record SeenNode(ListedNode Node, bool Schedules, bool KeepsList, SeenStatus Status);

public enum SeenStatus
{
    Joining = 1,
    Up = 2,

    /// <summary>It goes in order.</summary>
    Leaving = 3,

    Down = 4,
}
