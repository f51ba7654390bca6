using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// The scheduler nodes that belong to a cluster, as its store has them. Whoever is on list n may replace it by list n+1, and the store takes
/// one such list. Who reads that it is off the list ends.
/// </summary>
/// <param name="Cluster">Tells this cluster from one whose store was put in the place of this one's.</param>
/// <param name="Name">What people call the cluster.</param>
/// <param name="Members">Oldest on the list first.</param>
/// <param name="Changes">The latest ones, oldest first.</param>
public sealed record MemberList(string Cluster, string Name, long Number, ImmutableArray<ListedNode> Members, ImmutableArray<ListChange> Changes)
{
    public const int MaxChanges = 20;

    // Reasons of changes that are read again: they stay as they are.
    internal const string Adopted = "all scheduler nodes know the list now";
    internal const string Mixed = "beside nodes of a release that keeps no list";

    /// <summary>The list of a cluster that had none.</summary>
    public static MemberList First(string cluster, string name, ListChange founded) => new MemberList(cluster, name, 0, [], []).With(founded);

    /// <summary>Why a node must not go on with this store.</summary>
    public static string OfAnother(string name, string own) =>
        $"the store belongs to cluster '{name}', but this node belongs to '{own}' (dcron.cluster.name). "
        + "Two clusters must not share a store: use a different "
        + "akka.persistence.etcd.key-prefix or PostgreSQL database, or use the same name if this is the same cluster";

    /// <summary>The last time that the cluster began; null: that is long ago.</summary>
    public ListChange? Founding => Changes.LastOrDefault(c => c.Kind == ListChangeKind.Founded);

    /// <summary>
    /// The cluster may live on in a release that keeps no list, and shows no sign of life in the store: such nodes were members when the list was
    /// last written, or all nodes have stopped for the first time since the upgrade.
    /// </summary>
    internal bool MayHaveGoneBack =>
        Changes.LastOrDefault(c => c.Kind != ListChangeKind.TakenOut)?.Why == Mixed || (Members.IsEmpty && Founding?.Why is Adopted or Mixed);

    public bool Has(Incarnation process)
    {
        foreach (var member in Members)
            if (member.Process == process) return true;
        return false;
    }

    /// <summary>The change that took a node of any role out of the cluster; null: none of the latest did.</summary>
    public ListChange? TakingOut(Incarnation process)
    {
        foreach (var change in Changes)
            if (change.Kind == ListChangeKind.TakenOut && change.Names(process)) return change;
        return null;
    }

    /// <summary>
    /// Whether what was armed on a process that is no member any more can run elsewhere, one warrant after a scheduler has read this list:
    /// nobody is left who could have given it leave since. Else only the process itself, or the next one of its node, can say what it has started.
    /// </summary>
    public bool IsFree(Incarnation process)
    {
        if (TakingOut(process) is { } change) return change.Free;
        foreach (var earlier in Changes)
            if (earlier is { Kind: ListChangeKind.Founded, Free: false }) return false;
        return true;
    }

    /// <summary>The next list.</summary>
    public MemberList With(ListChange change)
    {
        ImmutableArray<ListedNode> members = change.Kind switch
        {
            ListChangeKind.Founded => change.Nodes,
            ListChangeKind.Joined => [.. Members, .. change.Nodes.Where(n => !Has(n.Process))],
            _ => Members.RemoveAll(m => change.Names(m.Process)),
        };
        return this with { Number = Number + 1, Members = members, Changes = [.. Changes.TakeLast(MaxChanges - 1), change with { Number = Number + 1 }] };
    }
}

/// <summary>One process of a node.</summary>
/// <param name="Address">Host and port of remoting, as <c>10.0.0.1:4053</c>.</param>
public sealed record ListedNode(Incarnation Process, string Name, string Address);

/// <summary>What became of the list, and of nodes without role scheduler that were taken out with it.</summary>
/// <param name="Id">Unique: tells whether a change whose answer was lost has happened.</param>
/// <param name="By">The name of the node that wrote it.</param>
/// <param name="At">By the clock of that node; for people only.</param>
public sealed record ListChange(string Id, ListChangeKind Kind, string By, string Why, DateTimeOffset At, ImmutableArray<ListedNode> Nodes)
{
    // Stored, and all that tells a failure from an operator's down: they stay as they are.
    public const string Crashed = "it has crashed";
    public const string LostContact = "it lost contact with other nodes";

    /// <summary>Of the list that it made.</summary>
    public long Number { get; init; }

    /// <summary>
    /// Who was taken out knew the writer as a member, and so had no leave to start anything without its word: what was armed there can run
    /// elsewhere. Else only the node itself can say what it has started. Of a founding: no earlier scheduler node is left that could give leave.
    /// </summary>
    public bool Free { get; init; }

    public static string TextOf(ListChangeKind kind) => kind switch
    {
        ListChangeKind.Founded => "founded",
        ListChangeKind.Joined => "joined",
        ListChangeKind.Left => "left",
        ListChangeKind.TakenOut => "taken-out",
        // Of a later release.
        _ => kind.ToString(),
    };

    public bool Names(Incarnation process)
    {
        foreach (var node in Nodes)
            if (node.Process == process) return true;
        return false;
    }
}

/// <summary>The numbers are stored: append only.</summary>
public enum ListChangeKind
{
    /// <summary>The cluster began, or began anew when none of its scheduler nodes was left.</summary>
    Founded = 1,

    Joined = 2,

    /// <summary>In order, or its place was taken by a new process.</summary>
    Left = 3,

    /// <summary>It crashed, or others did not hear it, or a person said so.</summary>
    TakenOut = 4,
}
