using Dcron.Actors.Wire;
using Google.Protobuf;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>Parses Akka's frames without its serializers, so that no object is created or looked up before the sender
/// is checked.</summary>
internal static class FrameReader
{
    private const int AssociateCommand = 1;
    private const int QuarantinedCommand = 5;

    private const int ClusterSerializerId = 5;
    private const int SelectionSerializerId = 6;
    private const int PubSubSerializerId = 9;
    private const int MiscSerializerId = 16;
    private const int PrimitiveSerializerId = 17;
    private const int SystemMessageSerializerId = 22;

    /// <exception cref="InvalidDataException">The bytes are not a valid frame.</exception>
    public static Frame Read(byte[] bytes)
    {
        try
        {
            var frame = Proto.Frame.Parser.ParseFrom(bytes);
            if (frame.Control is { } control)
                return frame.Delivery.IsEmpty ? ReadControlFrame(control) : throw CreateInvalidFrameException();
            if (Proto.Delivery.Parser.ParseFrom(frame.Delivery).Envelope is not { } envelope)
                return new Frame.ConnectionControl();
            var content = envelope.Content is { Serializer: SelectionSerializerId } selection
                ? UnwrapInnerContent(selection)
                : envelope.Content;
            return new Frame.Delivery(envelope.Sender?.Path, Read(content ?? throw CreateInvalidFrameException()));
        }
        catch (InvalidProtocolBufferException e)
        {
            throw CreateInvalidFrameException(e);
        }
    }

    private static Frame ReadControlFrame(Proto.Control control) =>
        control switch
        {
            // A handshake has only the transport's scheme, which Akka prefixes with its own.
            { Command: AssociateCommand, Handshake: { Origin: { } origin } said } => new Frame.Handshake(
                new NodeProcessId(
                    ReadAddress(origin).WithProtocol($"akka.{origin.Protocol}"),
                    new Incarnation((int)said.Uid)
                )
            ),
            { Command: AssociateCommand } => throw CreateInvalidFrameException(),
            { Command: QuarantinedCommand } => new Frame.Quarantine(),
            _ => new Frame.ConnectionControl(),
        };

    private static Content Read(Proto.Content content) =>
        (content.Serializer, content.Manifest) switch
        {
            (DcronSerializer.SerializerId, var manifest) when WireTable.ByManifest.TryGetValue(manifest, out var row) =>
                new Content.Message(row, content.Body.Memory),

            (ClusterSerializerId, "Akka.Cluster.InternalClusterAction+Join, Akka.Cluster") => ReadJoin(
                Proto.Join.Parser.ParseFrom(content.Body)
            ),
            (ClusterSerializerId, "Akka.Cluster.InternalClusterAction+ExitingConfirmed, Akka.Cluster") =>
                new Content.MemberMessage("ExitingConfirmed", Read(Proto.Process.Parser.ParseFrom(content.Body))),
            (ClusterSerializerId, "Akka.Cluster.InternalClusterAction+Welcome, Akka.Cluster") => ReadMemberMessage(
                "Welcome",
                content
            ),
            (
                ClusterSerializerId,
                "Akka.Cluster.GossipEnvelope, Akka.Cluster"
                    or "Akka.Cluster.GossipStatus, Akka.Cluster"
            ) => ReadMemberMessage("Gossip", content),
            (ClusterSerializerId, "HBR") => ReadMemberMessage("Heartbeat", content),
            (ClusterSerializerId, "HB") or (MiscSerializerId, "RWHB" or "RWHR") => new Content.Routine("Heartbeat"),
            (
                ClusterSerializerId,
                "Akka.Cluster.InternalClusterAction+InitJoin, Akka.Cluster"
                    or "Akka.Cluster.InternalClusterAction+InitJoinAck, Akka.Cluster"
                    or "Akka.Cluster.InternalClusterAction+InitJoinNack, Akka.Cluster"
            ) => new Content.Routine("InitJoin"),
            (PubSubSerializerId, "A" or "B") => new Content.Routine("Subscriptions"),

            // A singleton proxy uses Identify and the watch messages below to find the singleton and to detect its
            // termination.
            (MiscSerializerId, "ID")
                when UnwrapInnerContent(content) is null or { Serializer: PrimitiveSerializerId } =>
                new Content.Routine("Identify"),
            (SystemMessageSerializerId, "Akka.Dispatch.SysMsg.Watch, Akka" or "Akka.Dispatch.SysMsg.Unwatch, Akka") =>
                new Content.DeathWatchMessage(
                    "Watch",
                    Proto.Watching.Parser.ParseFrom(content.Body).Watcher?.Path ?? ""
                ),
            (SystemMessageSerializerId, "Akka.Dispatch.SysMsg.DeathWatchNotification, Akka") =>
                new Content.DeathWatchMessage(
                    "Terminated",
                    Proto.Death.Parser.ParseFrom(content.Body).Actor?.Path ?? ""
                ),

            var (serializer, manifest) => new Content.Other($"'{manifest}' of serializer {serializer}"),
        };

    private static Proto.Content? UnwrapInnerContent(Proto.Content content) =>
        Proto.Wrapper.Parser.ParseFrom(content.Body).Content;

    private static Content.MemberMessage ReadMemberMessage(string name, Proto.Content content) =>
        new(name, Read(Proto.FromProcess.Parser.ParseFrom(content.Body).Process));

    private static Content.Join ReadJoin(Proto.Join join) => new(Read(join.Process), join.Roles);

    private static NodeProcessId Read(Proto.Process? process) =>
        new(ReadAddress(process?.Place ?? throw CreateInvalidFrameException()), new Incarnation((int)process.Uid));

    private static Address ReadAddress(Proto.Place place) =>
        new(place.Protocol, place.System, place.Host, (int)place.Port);

    private static InvalidDataException CreateInvalidFrameException(Exception? cause = null) =>
        new("it sent data that is not an Akka remoting frame", cause);
}
