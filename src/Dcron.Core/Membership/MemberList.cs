using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// The membership table: the scheduler nodes that belong to a cluster. Any member of version n may write version n+1,
/// and the store accepts only one such write. A node that finds itself removed shuts down.
/// </summary>
/// <param name="Cluster">The cluster's unique ID, which reveals if the store was replaced by another cluster's.</param>
/// <param name="Name">The cluster's display name.</param>
/// <param name="Members">The members, oldest first.</param>
/// <param name="Changes">The latest changes, oldest first.</param>
public sealed record MemberList(
    string Cluster,
    string Name,
    long Number,
    ImmutableArray<ListedNode> Members,
    ImmutableArray<ListChange> Changes
)
{
    public const int MaxRetainedChanges = 20;

    // These reasons are stored and compared later, so their text must not change.
    internal const string CreatedAfterUpgradeReason = "all scheduler nodes know the list now";
    internal const string MixedReleasesReason = "beside nodes of a release that keeps no list";

    /// <summary>Creates a cluster's first membership table.</summary>
    public static MemberList CreateInitial(string cluster, string name, ListChange founded) =>
        new MemberList(cluster, name, 0, [], []).WithChange(founded);

    /// <summary>The error for a node whose store belongs to another cluster.</summary>
    public static string DescribeClusterMismatch(string name, string own) =>
        $"the store belongs to cluster '{name}', but this node belongs to '{own}' (dcron.cluster.name). "
        + "Two clusters must not share a store: use a different "
        + "akka.persistence.etcd.key-prefix or PostgreSQL database, or use the same name if this is the same cluster";

    /// <summary>The change that last formed the cluster, or null if it is no longer retained.</summary>
    public ListChange? LastFoundingChange => Changes.LastOrDefault(c => c.Kind == ListChangeKind.Founded);

    /// <summary>Whether the cluster may still be running a release without a membership table, which writes no
    /// heartbeats. That is possible if such nodes were members at the last write, or if all nodes have stopped for the
    /// first time since the upgrade.</summary>
    public bool MayBeRunningLegacyRelease =>
        Changes.LastOrDefault(c => c.Kind != ListChangeKind.TakenOut)?.Why == MixedReleasesReason
        || (Members.IsEmpty && LastFoundingChange?.Why is CreatedAfterUpgradeReason or MixedReleasesReason);

    public bool Contains(Incarnation process)
    {
        foreach (var member in Members)
            if (member.Process == process)
                return true;
        return false;
    }

    /// <summary>The change that downed a node of any role, or null if no retained change did.</summary>
    public ListChange? FindDowningChange(Incarnation process)
    {
        foreach (var change in Changes)
            if (change.Kind == ListChangeKind.TakenOut && change.IncludesProcess(process))
                return change;
        return null;
    }

    /// <summary>Whether a former member's armed attempts can move to another node after the
    /// <see cref="OldLeaseWait"/>. They can move only if no remaining node could have renewed the member's lease.
    /// Otherwise only that process or its successor knows which attempts it started.</summary>
    public bool CanReassignWork(Incarnation process)
    {
        if (FindDowningChange(process) is { } change)
            return change.Free;
        foreach (var earlier in Changes)
            if (earlier.MayLeaveLeaseConfirmer())
                return false;
        return true;
    }

    /// <summary>The next version of the table, with the change applied.</summary>
    public MemberList WithChange(ListChange change)
    {
        ImmutableArray<ListedNode> members = change.Kind switch
        {
            ListChangeKind.Founded => change.Nodes,
            ListChangeKind.Joined => [.. Members, .. change.Nodes.Where(n => !Contains(n.Process))],
            _ => Members.RemoveAll(m => change.IncludesProcess(m.Process)),
        };
        return this with
        {
            Number = Number + 1,
            Members = members,
            Changes = [.. Changes.TakeLast(MaxRetainedChanges - 1), change with { Number = Number + 1 }],
        };
    }
}

/// <summary>One process of a node.</summary>
/// <param name="Address">Host and port of remoting, as <c>10.0.0.1:4053</c>.</param>
public sealed record ListedNode(Incarnation Process, string Name, string Address);

/// <summary>A change to the membership table. It also lists downed nodes without the scheduler role.</summary>
/// <param name="Id">A unique ID, which shows whether a write succeeded after its response was lost.</param>
/// <param name="By">The name of the node that wrote it.</param>
/// <param name="At">The time by that node's clock, for display only.</param>
public sealed record ListChange(
    string Id,
    ListChangeKind Kind,
    string By,
    string Why,
    DateTimeOffset At,
    ImmutableArray<ListedNode> Nodes
)
{
    // These reasons are stored, and are the only way to distinguish a failure from a manual down, so their text must
    // not change.
    public const string CrashedReason = "it has crashed";
    public const string LostContactReason = "it lost contact with other nodes";
    public const string SplitReason = "it joined through nodes that did not introduce it to the others";

    /// <summary>The table version that this change produced.</summary>
    public long Number { get; init; }

    /// <summary>Whether the armed attempts of the downed nodes can be reassigned. True if those nodes knew the writer
    /// as a member, and so needed its lease renewal to start anything. Otherwise only they know what they started. When
    /// a cluster is founded, true if no earlier scheduler node remains that could renew a lease.</summary>
    public bool Free { get; init; }

    public static string FormatKind(ListChangeKind kind) =>
        kind switch
        {
            ListChangeKind.Founded => "founded",
            ListChangeKind.Joined => "joined",
            ListChangeKind.Left => "left",
            ListChangeKind.TakenOut => "taken-out",
            // A later release may add kinds that this release does not know.
            _ => kind.ToString(),
        };

    /// <summary>Whether a scheduler node that this change dropped may still be running without the store, and renewing
    /// the leases of executors that do not know the remaining nodes.</summary>
    public bool MayLeaveLeaseConfirmer() =>
        !Free && (Kind == ListChangeKind.Founded || (Kind == ListChangeKind.TakenOut && Why == SplitReason));

    public bool IncludesProcess(Incarnation process)
    {
        foreach (var node in Nodes)
            if (node.Process == process)
                return true;
        return false;
    }
}

/// <summary>The values are persisted, so only append new ones.</summary>
public enum ListChangeKind
{
    /// <summary>The cluster was formed, or re-formed after all of its scheduler nodes were gone.</summary>
    Founded = 1,

    Joined = 2,

    /// <summary>The node shut down gracefully, or a new process replaced it.</summary>
    Left = 3,

    /// <summary>The node was downed because it crashed, was unreachable, or an operator requested it.</summary>
    TakenOut = 4,
}
