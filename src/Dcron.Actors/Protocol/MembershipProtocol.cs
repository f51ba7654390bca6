using Dcron.Core.Executor;
using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Protocol;

/// <summary>
/// A node to the membership actors of scheduler nodes: do you belong to a cluster, and am I a member? Answered by <see cref="MembershipSaid"/>,
/// if the first is so.
/// </summary>
public sealed record AskMembership(Incarnation From);

/// <param name="IsMember">Whoever asked is one, as far as this node knows.</param>
public sealed record MembershipSaid(bool IsMember);

/// <summary>
/// Scheduler to the membership actor of its node, once it has recovered: does this node belong, by a look that begins now? Answered by
/// <see cref="Belongs"/>, if so.
/// </summary>
internal sealed record AskBelongs;

/// <param name="List">Null: the cluster keeps none.</param>
internal sealed record Belongs(MemberList? List);

/// <summary>From the directory of the node: an executor that is a member asks for leave; this is its answer but for what the list says.</summary>
internal sealed record Confirming(Pulse Pulse);

/// <summary>From the directory of the node: a person wants these out.</summary>
internal sealed record RemovalRequested(IReadOnlyCollection<Incarnation> Nodes, string Why);

/// <summary>On the event stream of a scheduler node, whenever it changes: whether the list decides who belongs.</summary>
internal sealed record MembershipMode(bool Holds);

/// <summary>On the event stream of a scheduler node: another one's port refuses.</summary>
/// <param name="IsCertain">Most nodes have found it, and not only this one.</param>
/// <param name="StoppedBy">By its own clock it did nothing any more from then on, if it is dead.</param>
internal sealed record Refuses(Incarnation Node, bool IsCertain, DateTimeOffset? StoppedBy);

/// <summary>From the shutdown of the node: it has left the cluster in order. Answered by <see cref="Deregistered"/> when the list says so, too.</summary>
internal sealed record Deregister;

internal sealed record Deregistered;
