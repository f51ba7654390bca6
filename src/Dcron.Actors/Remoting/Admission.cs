using System.Collections.Immutable;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Actors.AkkaInternals.Frames;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Remoting;

/// <summary>
/// Follows the frames of one connection: learns from the first who the peer says it is, and puts the others before its <see cref="PeerAuthorization"/>.
/// </summary>
/// <param name="dialled">Null: the peer has called.</param>
internal sealed class Admission(ActorSystem system, TlsSession session, Address self, Address? dialled, RefusalLog refusals)
{
    private volatile PeerAuthorization? gate;
    private volatile ImmutableSortedSet<Member>? fitted;

    /// <summary>This node has called, and has heard nothing yet.</summary>
    public bool IsUnanswered => dialled is not null && gate is null;

    // Remoting starts before the cluster, and must not be the one to start that.
    private ImmutableSortedSet<Member> Members => system.TryGetExtension<Cluster>(out var cluster) ? cluster.State.Members : [];

    /// <summary>Whether Akka may have the frame.</summary>
    /// <exception cref="AuthenticationException">The peer is not who it says.</exception>
    /// <exception cref="InvalidDataException">It does not keep to the protocol.</exception>
    public bool Admits(byte[] bytes)
    {
        var frame = FrameReader.Read(bytes);
        if (frame is Frame.Handshake said) Meet(said.From);
        if (RefuseAsMember() is { } lie) throw new AuthenticationException(lie);

        // A node that is joining ends when it hears that.
        if (frame is Frame.Quarantine) return session.Peer.Has(NodeRoles.Scheduler);
        if (frame is not Frame.Delivery delivery) return true;
        if (gate is null) throw new InvalidDataException("it sent a message before identifying itself");
        if (gate.Refuse(delivery, Members.Select(Known)) is not { } why) return true;
        refusals.Warn($"Rejected a message from node {session.Peer.Name} ({delivery.Content.Name}): {why}");
        return false;
    }

    /// <summary>Why the peer is not what gossip makes of it; null: it is. Costs nothing while the members stay the same.</summary>
    public string? RefuseAsMember()
    {
        var members = Members;
        if (gate is null || members == fitted) return null;
        var why = gate.RefuseAmong(members.Select(Known));
        if (why is null) fitted = members;
        return why;
    }

    private static KnownMember Known(Member member) => new(new NodeProcessId(member.Address, new Incarnation(member.UniqueAddress.Uid)), member.Roles);

    private void Meet(NodeProcessId process)
    {
        if (Refuse(process) is { } why) throw new AuthenticationException(why);
        gate ??= new PeerAuthorization(session.Peer, process);
    }

    private string? Refuse(NodeProcessId process)
    {
        var (address, place) = (process.Address, ClusterMembers.AddressOf(process.Address));
        if (gate is not null) return process == gate.Process ? null : "its identity changed during the connection";
        if (address.Protocol != $"akka.{self.Protocol}" || address.System != self.System) return $"{address} is not a valid node address";
        if (place == ClusterMembers.AddressOf(self)) return "it has the same address as this node";
        if (dialled is not null && place != ClusterMembers.AddressOf(dialled)) return $"its address is {place}; use that address in akka.cluster.seed-nodes";
        return session.Names(address.Host ?? "") ? null : $"its certificate does not include its host name {address.Host}";
    }
}
