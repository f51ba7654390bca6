using Akka.Actor;
using Dcron.Actors.Wire;
using Dcron.Core.Nodes;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>One frame of Akka's remoting, as far as it matters who sends it.</summary>
internal abstract record Frame
{
    /// <summary>The first of a connection: the peer says who it is.</summary>
    public sealed record Handshake(NodeProcessId From) : Frame;

    /// <summary>The peer counts this process as dead.</summary>
    public sealed record Quarantine : Frame;

    /// <summary>A heartbeat, an acknowledgement or a farewell: it concerns the connection alone.</summary>
    public sealed record Upkeep : Frame;

    /// <param name="Sender">The path that answers go to; null: there is none.</param>
    public sealed record Delivery(string? Sender, Content Content) : Frame;
}

/// <summary>One process at an address.</summary>
internal sealed record NodeProcessId(Address Address, Incarnation Incarnation);

/// <summary>What a frame brings to an actor; of an actor selection, what is in it.</summary>
/// <param name="Name">For the log.</param>
internal abstract record Content(string Name)
{
    /// <summary>One of Dcron's messages, not read yet.</summary>
    public sealed record Message(WireType Row, ReadOnlyMemory<byte> Body) : Content(Row.Type.Name);

    public sealed record Join(NodeProcessId Process, IReadOnlyCollection<string> Roles) : Content("Join");

    /// <summary>What Akka says in the name of a member.</summary>
    public sealed record OfProcess(string Name, NodeProcessId Process) : Content(Name);

    /// <summary>What Akka says in the name of an actor: that it watches, or has ended.</summary>
    public sealed record OfActor(string Name, string Path) : Content(Name);

    /// <summary>What Akka says on every node, and that neither orders nor carries anything.</summary>
    public sealed record Routine(string Name) : Content(Name);

    /// <summary>All else: what ends or creates actors, hands over a singleton, carries another message, or is not known.</summary>
    public sealed record Other(string Name) : Content(Name);
}
