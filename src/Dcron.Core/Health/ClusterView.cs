using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Health;

/// <summary>The cluster's state as shown to users.</summary>
/// <param name="Since">When the term began.</param>
public sealed record ClusterView(
    string SchedulerNode,
    string SchedulerAddress,
    long Term,
    DateTimeOffset Since,
    int Partitions,
    ImmutableArray<NodeView> Members
)
{
    /// <summary>The number of partitions that are waiting for the journal.</summary>
    public int PartitionsDown { get; init; }

    /// <summary>The pauses by label, and the pause of all jobs.</summary>
    public ImmutableArray<PauseRule> Pauses { get; init; } = [];

    /// <summary>Null if the active scheduler's release does not detect stalls.</summary>
    public ImmutableArray<Stall>? Stalls { get; init; }

    public ImmutableArray<SchedulerProblem> Problems { get; init; } = [];

    /// <summary>True until alerts have been evaluated in this term.</summary>
    public bool AwaitsAlertEvaluation { get; init; }

    /// <summary>The recent terms, including the current one, oldest first.</summary>
    public ImmutableArray<TermView> Terms { get; init; } = [];

    /// <summary>The journal streams of the scheduler and its partitions.</summary>
    public ImmutableArray<JournalView> Journals { get; init; } = [];

    /// <summary>Null if the cluster has no membership table.</summary>
    public MemberList? List { get; init; }

    /// <summary>The absent and the recently retired nodes. Null if the active scheduler has not read the node records
    /// yet, or its release keeps none.</summary>
    public ImmutableArray<NodeRecord>? OfflineNodes { get; init; }

    /// <summary>The offline nodes, without those that have just returned or are still being removed.</summary>
    public IEnumerable<NodeRecord> GetOfflineNodes() =>
        OfflineNodes is { IsEmpty: false } offline
            ? offline.ExceptBy(Members.Select(node => node.Name), node => node.Name)
            : [];

    public List<NodeRecord> GetAbsentNodes() => [.. GetOfflineNodes().Where(node => node.State == NodeState.Absent)];
}

/// <summary>A problem that only the active scheduler can see.</summary>
/// <param name="Code">The name of its finding code.</param>
public sealed record SchedulerProblem(string Code, string Cause, string Remedy)
{
    /// <summary>Identifies a problem whose cause gains details. If empty, the cause does.</summary>
    public string Key { get; init; } = "";
}

/// <param name="Node">The node that was the active scheduler in this term.</param>
public sealed record TermView(long Term, string Node, DateTimeOffset StartedAt);

/// <summary>The state of one journal stream.</summary>
/// <param name="Id">Its persistence id.</param>
/// <param name="SequenceNr">The sequence number of the last entry.</param>
/// <param name="Snapshot">The sequence number of the last snapshot, or 0 if there is none.</param>
/// <param name="LastWrite">The duration of the last write, or null if there was none in this term.</param>
public sealed record JournalView(string Id, long SequenceNr, long Snapshot, TimeSpan? LastWrite);

/// <summary>One scheduler node's view of the cluster members.</summary>
/// <param name="StatusByMemberName">Null if the node did not respond.</param>
public sealed record ObservedMemberStatuses(
    string ObserverNode,
    ImmutableSortedDictionary<string, string>? StatusByMemberName
);
