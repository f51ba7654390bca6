namespace Dcron.Actors.Protocol;

/// <summary>Client to a node directory; answered by <see cref="NodesShown"/>.</summary>
/// <param name="OnlyExecutor">If not empty, other linked executors are omitted. Releases before 0.5.0 ignore it.</param>
public sealed record AskNodes(string OnlyExecutor = "");

public sealed record NodesShown(ImmutableArray<NodeView> Nodes);

/// <summary>Member to the other members' node directories. Sent every second once a reload has changed its tags or
/// cluster-wide settings.</summary>
public sealed record MemberReloaded(Incarnation From, NodeProfile Profile);

/// <summary>Scheduler to the directory of its own node: a term has begun.</summary>
public sealed record TermKnown(long Term);

/// <summary>Scheduler to its node directory: asks for the highest known term. Answered by <see cref="TermKnown"/>, with
/// 0 if there is none.</summary>
public sealed record AskTerm;

/// <summary>Client to a node directory: leave the cluster by a graceful shutdown. Answered by <see cref="Departing"/>
/// beforehand.</summary>
/// <param name="Rejoin">Start again at once, as the youngest member.</param>
/// <param name="Why">The reason, for the node's log.</param>
public sealed record LeaveCluster(bool Rejoin, string Why);

/// <summary>Acknowledges a request to leave or to down nodes.</summary>
public sealed record Departing;

/// <summary>Client to its node directory: down these members. If there is a membership table, the request is forwarded
/// to a node that can write it. Answered by <see cref="Departing"/>. Also sent to the scheduler, without a reply, so
/// that it stops awaiting their attempts.</summary>
internal sealed record DownNodes(IReadOnlyCollection<string> Nodes, string Why);

/// <summary>Client to scheduler; answered by <see cref="RetireAnswer"/>.</summary>
/// <param name="IsLeaving">The node is about to shut down, and retires then. Otherwise it must be absent.</param>
public sealed record RetireNode(string Node, string Why, bool IsLeaving = false);

/// <param name="Record">The node's record after the request. Null if the node is unknown.</param>
public sealed record RetireAnswer(NodeRecord? Record);

/// <summary>Node record actor to its scheduler, and on to the partitions: these records are durable.</summary>
internal sealed record NodeRecordsChanged(
    ImmutableDictionary<string, NodeRecord> All,
    ImmutableArray<NodeRecord> Changed
) : INoSerializationVerificationNeeded;

/// <summary>Alert actor or partition to the node record actor. A node that is offline during an upgrade from 0.4.0, or
/// during a restore, has left an alert state or crontab lines, and needs a record too.</summary>
internal sealed record ImportNodes(
    ImmutableArray<(string Name, DateTimeOffset Since)> Nodes,
    string Why = "it has not connected since the upgrade"
) : INoSerializationVerificationNeeded;
