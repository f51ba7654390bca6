using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Protocol;

/// <summary>Client to a node directory; answered by <see cref="NodesShown"/>.</summary>
public sealed record AskNodes;

public sealed record NodesShown(ImmutableArray<NodeView> Nodes);

/// <summary>A member to the directories of other members, each second after a reload has changed its tags or agreed settings.</summary>
public sealed record MemberReloaded(Incarnation From, NodeProfile Profile);

/// <summary>Scheduler to the directory of its own node: a term has begun.</summary>
public sealed record TermKnown(long Term);

/// <summary>Scheduler to the directory of its own node: has this process heard of a term? Answered by <see cref="TermKnown"/>; 0: it has not.</summary>
public sealed record AskTerm;

/// <summary>Client to the directory of a node: leave the cluster in order, as if told to stop. Answered by <see cref="Departing"/> before it does.</summary>
/// <param name="Rejoin">Start again at once, as the youngest member.</param>
/// <param name="Why">For its log.</param>
public sealed record LeaveCluster(bool Rejoin, string Why);

/// <summary>The node leaves.</summary>
public sealed record Departing;

/// <summary>
/// Client to the directory of its own node, which passes it on to one that can write the list of scheduler nodes, where there is one: these
/// members count as dead. Answered by <see cref="Departing"/>. Also client to scheduler, unanswered: stop awaiting their attempts.
/// </summary>
internal sealed record DownNodes(IReadOnlyCollection<string> Nodes, string Why);
