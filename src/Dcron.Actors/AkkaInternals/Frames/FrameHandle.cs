using Akka.Remote.Transport;
using Google.Protobuf;

namespace Dcron.Actors.AkkaInternals.Frames;

/// <summary>An Akka association handle that exposes frames as plain bytes instead of Protobuf byte strings.</summary>
internal abstract class FrameHandle(Address localAddress, Address remoteAddress)
    : AssociationHandle(localAddress, remoteAddress)
{
    public sealed override bool Write(ByteString payload) => TrySend(payload.Memory);

    /// <summary>Returns false if the frame was not accepted, in which case Akka retries it.</summary>
    protected abstract bool TrySend(ReadOnlyMemory<byte> frame);

    /// <param name="frame">Not copied. Akka takes ownership of the array.</param>
    protected static InboundPayload CreateInboundPayload(byte[] frame) => new(UnsafeByteOperations.UnsafeWrap(frame));
}
