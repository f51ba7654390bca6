using Dcron.Actors.Wire;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>An Akka remoting frame, parsed only as far as needed to check its sender.</summary>
internal abstract record Frame
{
    /// <summary>The first frame of a connection, which identifies the peer.</summary>
    public sealed record Handshake(NodeProcessId From) : Frame;

    /// <summary>The peer considers this process dead.</summary>
    public sealed record Quarantine : Frame;

    /// <summary>A heartbeat, acknowledgement or disassociation, which affects only the connection.</summary>
    public sealed record ConnectionControl : Frame;

    /// <param name="SenderPath">The reply path, or null if there is none.</param>
    public sealed record Delivery(string? SenderPath, Content Content) : Frame;
}

/// <summary>Identifies one incarnation of a node's process.</summary>
internal sealed record NodeProcessId(Address Address, Incarnation Incarnation);

/// <summary>The payload of a frame. An actor selection is unwrapped to its inner message.</summary>
/// <param name="Name">The name to log.</param>
internal abstract record Content(string Name)
{
    /// <summary>A Dcron message that is not yet deserialized.</summary>
    public sealed record Message(WireType MessageType, ReadOnlyMemory<byte> Body) : Content(MessageType.Type.Name);

    public sealed record Join(NodeProcessId Process, IReadOnlyCollection<string> Roles) : Content("Join");

    /// <summary>An Akka message sent on behalf of a member.</summary>
    public sealed record MemberMessage(string Name, NodeProcessId Process) : Content(Name);

    /// <summary>An Akka watch or termination message, sent on behalf of an actor.</summary>
    public sealed record DeathWatchMessage(string Name, string Path) : Content(Name);

    /// <summary>An Akka message that every node sends, with no command or payload.</summary>
    public sealed record Routine(string Name) : Content(Name);

    /// <summary>Any other message: one that stops or creates actors, hands over a singleton, wraps another message, or
    /// is unknown.</summary>
    public sealed record Other(string Name) : Content(Name);
}
