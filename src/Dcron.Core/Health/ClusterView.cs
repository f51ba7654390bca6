using System.Collections.Immutable;
using System.Globalization;
using Dcron.Core.Jobs;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Core.Health;

/// <summary>The cluster as it is shown.</summary>
/// <param name="Since">When the term began.</param>
public sealed record ClusterView(string SchedulerNode, string SchedulerAddress, long Term, DateTimeOffset Since, int Partitions, ImmutableArray<NodeView> Members)
{
    /// <summary>Partitions that wait for the journal.</summary>
    public int PartitionsDown { get; init; }

    /// <summary>Pauses of a label's jobs or of all.</summary>
    public ImmutableArray<PauseRule> Pauses { get; init; } = [];

    /// <summary>Null: the active scheduler runs a release that does not detect stalls.</summary>
    public ImmutableArray<Stall>? Stalls { get; init; }

    /// <summary>The last terms, the present one included, oldest first.</summary>
    public ImmutableArray<TermView> Terms { get; init; } = [];

    /// <summary>What the scheduler and its partitions have in the journal.</summary>
    public ImmutableArray<JournalView> Journals { get; init; } = [];

    /// <summary>The list of scheduler nodes in the store; null: the cluster keeps none.</summary>
    public MemberList? List { get; init; }
}

/// <param name="Node">Where its scheduler was.</param>
public sealed record TermView(long Term, string Node, DateTimeOffset Since);

/// <summary>One writer of the journal.</summary>
/// <param name="Id">Its persistence id.</param>
/// <param name="SequenceNr">Of its last entry.</param>
/// <param name="Snapshot">The entry up to which its last snapshot goes; 0: it has none.</param>
/// <param name="LastWrite">How long the last write took; null: there was none in this term.</param>
public sealed record JournalView(string Id, long SequenceNr, long Snapshot, TimeSpan? LastWrite);

/// <summary>How one node with role scheduler sees the members.</summary>
/// <param name="By">Its name.</param>
/// <param name="Members">The status of each, by name; null: the node does not answer.</param>
public sealed record MembersSeen(string By, ImmutableSortedDictionary<string, string>? Members);
