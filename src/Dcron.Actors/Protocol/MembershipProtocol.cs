namespace Dcron.Actors.Protocol;

/// <summary>Node to the membership actors of scheduler nodes: asks whether the sender is a member. Only an actor that
/// belongs to a cluster answers, with <see cref="MembershipSaid"/>.</summary>
public sealed record AskMembership(Incarnation From);

/// <param name="IsMember">Whether the sender is a member, as far as the answering node knows.</param>
public sealed record MembershipSaid(bool IsMember);

/// <summary>Recovered scheduler to its node's membership actor: check with a fresh read that this node is in the
/// membership table. Answered by <see cref="MembershipVerified"/> only if it is.</summary>
internal sealed record VerifyMembership;

/// <param name="MembershipTable">Null if the cluster has no membership table.</param>
internal sealed record MembershipVerified(MemberList? MembershipTable);

/// <summary>Node directory to membership actor: a lease confirmation for a member executor, to be completed from the
/// membership table.</summary>
/// <param name="ClockOffset">How far the executor's clock is ahead of this node's.</param>
internal sealed record CompleteLeaseConfirmation(Pulse Confirmation, TimeSpan ClockOffset = default);

/// <summary>Node directory to membership actor: an operator asked to down these nodes.</summary>
internal sealed record RemovalRequested(IReadOnlyCollection<Incarnation> Nodes, string Reason);

/// <summary>Published on a scheduler node's event stream at each change: whether the membership table decides
/// membership.</summary>
internal sealed record MembershipMode(bool IsTableAuthoritative);

/// <summary>Published on a scheduler node's event stream: another scheduler node's port refuses connections.</summary>
/// <param name="StoppedNoLaterThan">If the node is dead, it did nothing after this time, by its own clock.</param>
internal sealed record SchedulerPortClosed(
    Incarnation Node,
    bool IsConfirmedByMajority,
    DateTimeOffset? StoppedNoLaterThan
);

/// <summary>Sent at shutdown, after the node has left the cluster gracefully. Answered by <see cref="Deregistered"/>
/// once it is out of the membership table.</summary>
internal sealed record Deregister;

internal sealed record Deregistered;
