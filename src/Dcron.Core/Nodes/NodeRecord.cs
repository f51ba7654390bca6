namespace Dcron.Core.Nodes;

/// <summary>What the cluster remembers of a node, whether or not it is connected.</summary>
/// <param name="Process">The node's current or last process.</param>
public sealed record NodeRecord(
    string Name,
    Incarnation Process,
    string Address,
    ImmutableArray<string> Roles,
    ImmutableSortedDictionary<string, string> Tags
)
{
    public NodeState State { get; init; } = NodeState.Connected;

    /// <summary>When the state began.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Why the node is in this state, as a clause. Empty while it is connected.</summary>
    public string Reason { get; init; } = "";

    /// <summary>The node's <c>dcron.node.forget-after</c>, or zero if that is off.</summary>
    public TimeSpan ForgetAfter { get; init; }

    /// <summary>Whether the retired machine is known to be gone for good. One that has left, or was only absent for
    /// long, may be under maintenance, and so keeps its drain.</summary>
    public bool IsDecommissioned { get; init; }

    /// <summary>The node's own public key, or else empty. It tells a machine that never reported its certificate from a
    /// later one with the same name.</summary>
    public string Key { get; init; } = "";

    /// <summary>Set only in the scheduler's status, because drains are stored separately.</summary>
    public Drain? Drain { get; init; }

    public bool IsOffline => State is NodeState.Absent or NodeState.Retired;

    /// <summary>Whether the node's absence is a problem.</summary>
    public bool IsMissing => State == NodeState.Absent && ForgetAfter == TimeSpan.Zero && Drain is null;

    /// <summary>A node that is known by its name alone.</summary>
    public static NodeRecord CreateAbsent(string name, DateTimeOffset since, string why) =>
        new(name, default, "", [], ImmutableSortedDictionary<string, string>.Empty)
        {
            State = NodeState.Absent,
            Since = since,
            Reason = why,
        };

    /// <summary>An offline node as a row of the node list.</summary>
    public NodeView ToView() =>
        new(
            Name,
            Address,
            Roles,
            Tags,
            State == NodeState.Retired ? NodeStatus.Retired : NodeStatus.Absent,
            null,
            null,
            null,
            null
        )
        {
            Drain = Drain,
            Offline = this,
        };
}

/// <summary>The values are persisted, so only append new ones.</summary>
public enum NodeState
{
    Connected = 1,

    /// <summary>Still connected, but asked to leave. It retires when its process is gone.</summary>
    Leaving = 2,
    Absent = 3,

    /// <summary>Not expected back. It is connected again if it does return.</summary>
    Retired = 4,
}

/// <summary>A journal entry, or a snapshot. Each record replaces the one with the same name.</summary>
public sealed record NodeRecordEntry(ImmutableArray<NodeRecord> Records, ImmutableArray<string> Dropped)
{
    public int Count => Records.Length + Dropped.Length;

    public ImmutableDictionary<string, NodeRecord> ApplyTo(ImmutableDictionary<string, NodeRecord> records) =>
        records.RemoveRange(Dropped).SetItems(Records.Select(record => KeyValuePair.Create(record.Name, record)));
}
