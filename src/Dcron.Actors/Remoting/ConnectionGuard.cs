using Dcron.Actors.AkkaInternals.Frames;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Remoting;

/// <summary>Inspects the frames of one connection. The handshake identifies the peer, and
/// <see cref="PeerAuthorization"/> checks the later frames.</summary>
/// <param name="outboundAddress">Null for an inbound connection.</param>
internal sealed class ConnectionGuard(
    ActorSystem system,
    TlsSession session,
    Address localAddress,
    Address? outboundAddress,
    RefusalLog refusalLog
)
{
    private volatile PeerAuthorization? authorization;
    private volatile ImmutableSortedSet<Member>? verifiedMembers;

    /// <summary>True for an outbound connection whose peer has not responded yet.</summary>
    public bool IsAwaitingPeerHandshake => outboundAddress is not null && authorization is null;

    // Remoting starts before the cluster extension and must not trigger its creation.
    private ImmutableSortedSet<Member> Members =>
        system.TryGetExtension<Cluster>(out var cluster) ? cluster.State.Members : [];

    /// <summary>Whether the frame may be passed to Akka.</summary>
    /// <exception cref="AuthenticationException">The peer's claimed identity is false.</exception>
    /// <exception cref="InvalidDataException">The peer violates the protocol.</exception>
    public bool IsFrameAllowed(byte[] bytes)
    {
        var frame = FrameReader.Read(bytes);
        if (frame is Frame.Handshake handshake)
            AcceptHandshake(handshake.From);
        if (FindMemberMismatch() is { } mismatch)
            throw new AuthenticationException(mismatch);

        // Only scheduler nodes may send a quarantine frame: it makes a joining node shut down.
        if (frame is Frame.Quarantine)
            return session.PeerIdentity.HasRole(NodeRoles.Scheduler);
        if (frame is not Frame.Delivery delivery)
            return true;
        if (authorization is null)
            throw new InvalidDataException("it sent a message before identifying itself");
        if (authorization.FindDeliveryViolation(delivery, Members.Select(ToKnownMember)) is not { } why)
            return true;
        refusalLog.Warn($"Rejected a message from node {session.PeerIdentity.Name} ({delivery.Content.Name}): {why}");
        return false;
    }

    /// <summary>Why the peer's certificate contradicts its gossip entry, or null if they match. Cached while the
    /// members are unchanged.</summary>
    public string? FindMemberMismatch()
    {
        var members = Members;
        if (authorization is null || members == verifiedMembers)
            return null;
        var why = authorization.FindMemberMismatch(members.Select(ToKnownMember));
        if (why is null)
            verifiedMembers = members;
        return why;
    }

    private static KnownMember ToKnownMember(Member member) =>
        new(new NodeProcessId(member.Address, new Incarnation(member.UniqueAddress.Uid)), member.Roles);

    private void AcceptHandshake(NodeProcessId process)
    {
        if (FindIdentityError(process) is { } why)
            throw new AuthenticationException(why);
        authorization ??= new PeerAuthorization(session.PeerIdentity, process);
    }

    private string? FindIdentityError(NodeProcessId process)
    {
        var address = process.Address;
        var place = ClusterMembers.AddressOf(process.Address);
        if (authorization is not null)
            return process == authorization.ClaimedProcess ? null : "its identity changed during the connection";
        if (address.Protocol != $"akka.{localAddress.Protocol}" || address.System != localAddress.System)
            return $"{address} is not a valid node address";
        if (place == ClusterMembers.AddressOf(localAddress))
            return "it has the same address as this node";
        if (outboundAddress is not null && place != ClusterMembers.AddressOf(outboundAddress))
            return $"its address is {place}; use that address in akka.cluster.seed-nodes";
        return session.PeerCertificateMatchesHost(address.Host ?? "")
            ? null
            : $"its certificate does not include its host name {address.Host}";
    }
}
