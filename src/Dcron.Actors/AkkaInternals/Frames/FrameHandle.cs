using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>Akka's handle of a connection, with frames as plain bytes in place of Protobuf's.</summary>
internal abstract class FrameHandle(Address local, Address remote) : AssociationHandle(local, remote)
{
    public sealed override bool Write(ByteString payload) => TrySend(payload.Memory);

    /// <summary>False: it was not taken, and Akka offers it again.</summary>
    protected abstract bool TrySend(ReadOnlyMemory<byte> frame);

    /// <param name="frame">Is Akka's from now on: it is not copied.</param>
    protected static InboundPayload Received(byte[] frame) => new(UnsafeByteOperations.UnsafeWrap(frame));
}
