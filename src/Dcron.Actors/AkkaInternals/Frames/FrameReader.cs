using Akka.Actor;
using Dcron.Actors.Wire;
using Google.Protobuf;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>Parses Akka's frames without its serializers, so that no object is created or looked up before the sender
/// is checked.</summary>
internal static class FrameReader
{
    private const int Associate = 1;
    private const int Quarantined = 5;

    private const int Cluster = 5;
    private const int Selection = 6;
    private const int PubSub = 9;
    private const int Misc = 16;
    private const int Primitive = 17;
    private const int SystemMessage = 22;

    /// <exception cref="InvalidDataException">The bytes are not a valid frame.</exception>
    public static Frame Read(byte[] bytes)
    {
        try
        {
            var frame = Proto.Frame.Parser.ParseFrom(bytes);
            if (frame.Control is { } control)
                return frame.Delivery.IsEmpty ? Read(control) : throw InvalidFrameError();
            if (Proto.Delivery.Parser.ParseFrom(frame.Delivery).Envelope is not { } envelope)
                return new Frame.ConnectionControl();
            var content = envelope.Content is { Serializer: Selection } selection
                ? Unwrap(selection)
                : envelope.Content;
            return new Frame.Delivery(envelope.Sender?.Path, Read(content ?? throw InvalidFrameError()));
        }
        catch (InvalidProtocolBufferException e)
        {
            throw InvalidFrameError(e);
        }
    }

    private static Frame Read(Proto.Control control) =>
        control switch
        {
            // A handshake has only the transport's scheme, which Akka prefixes with its own.
            { Command: Associate, Handshake: { Origin: { } origin } said } => new Frame.Handshake(
                new NodeProcessId(Read(origin).WithProtocol($"akka.{origin.Protocol}"), new Incarnation((int)said.Uid))
            ),
            { Command: Associate } => throw InvalidFrameError(),
            { Command: Quarantined } => new Frame.Quarantine(),
            _ => new Frame.ConnectionControl(),
        };

    private static Content Read(Proto.Content content) =>
        (content.Serializer, content.Manifest) switch
        {
            (DcronSerializer.Number, var manifest) when WireTable.ByManifest.TryGetValue(manifest, out var row) =>
                new Content.Message(row, content.Body.Memory),

            (Cluster, "Akka.Cluster.InternalClusterAction+Join, Akka.Cluster") => Read(
                Proto.Join.Parser.ParseFrom(content.Body)
            ),
            (Cluster, "Akka.Cluster.InternalClusterAction+ExitingConfirmed, Akka.Cluster") => new Content.MemberMessage(
                "ExitingConfirmed",
                Read(Proto.Process.Parser.ParseFrom(content.Body))
            ),
            (Cluster, "Akka.Cluster.InternalClusterAction+Welcome, Akka.Cluster") => ReadMemberMessage(
                "Welcome",
                content
            ),
            (Cluster, "Akka.Cluster.GossipEnvelope, Akka.Cluster" or "Akka.Cluster.GossipStatus, Akka.Cluster") =>
                ReadMemberMessage("Gossip", content),
            (Cluster, "HBR") => ReadMemberMessage("Heartbeat", content),
            (Cluster, "HB") or (Misc, "RWHB" or "RWHR") => new Content.Routine("Heartbeat"),
            (
                Cluster,
                "Akka.Cluster.InternalClusterAction+InitJoin, Akka.Cluster"
                    or "Akka.Cluster.InternalClusterAction+InitJoinAck, Akka.Cluster"
                    or "Akka.Cluster.InternalClusterAction+InitJoinNack, Akka.Cluster"
            ) => new Content.Routine("InitJoin"),
            (PubSub, "A" or "B") => new Content.Routine("Subscriptions"),

            // A proxy uses these messages to find the singleton and to detect its termination.
            (Misc, "ID") when Unwrap(content) is null or { Serializer: Primitive } => new Content.Routine("Identify"),
            (SystemMessage, "Akka.Dispatch.SysMsg.Watch, Akka" or "Akka.Dispatch.SysMsg.Unwatch, Akka") =>
                new Content.DeathWatchMessage(
                    "Watch",
                    Proto.Watching.Parser.ParseFrom(content.Body).Watcher?.Path ?? ""
                ),
            (SystemMessage, "Akka.Dispatch.SysMsg.DeathWatchNotification, Akka") => new Content.DeathWatchMessage(
                "Terminated",
                Proto.Death.Parser.ParseFrom(content.Body).Actor?.Path ?? ""
            ),

            var (serializer, manifest) => new Content.Other($"'{manifest}' of serializer {serializer}"),
        };

    private static Proto.Content? Unwrap(Proto.Content content) => Proto.Wrapper.Parser.ParseFrom(content.Body).Content;

    private static Content.MemberMessage ReadMemberMessage(string name, Proto.Content content) =>
        new(name, Read(Proto.FromProcess.Parser.ParseFrom(content.Body).Process));

    private static Content.Join Read(Proto.Join join) => new(Read(join.Process), join.Roles);

    private static NodeProcessId Read(Proto.Process? process) =>
        new(Read(process?.Place ?? throw InvalidFrameError()), new Incarnation((int)process.Uid));

    private static Address Read(Proto.Place place) => new(place.Protocol, place.System, place.Host, (int)place.Port);

    private static InvalidDataException InvalidFrameError(Exception? cause = null) =>
        new("it sent data that is not an Akka remoting frame", cause);
}
