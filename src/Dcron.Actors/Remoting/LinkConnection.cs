using System.Threading.Channels;
using Dcron.Actors.Primitives;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Remoting;

/// <summary>The connection between a linked executor and one gateway. A frame has a header with the body length, the
/// <see cref="LinkStreamId"/> and the manifest, four bytes each, followed by the body. A frame without a manifest is a
/// heartbeat. Any thread may send.</summary>
internal sealed class LinkConnection : IDisposable
{
    private const int HeaderBytes = 12;
    private const int MaxHeartbeatJitterSeconds = 2;
    private const int MaxBodyBytes = 4 << 20;
    private const int MaxQueuedBytes = 32 << 20;

    /// <summary>Large enough to read most frames in one call, and small enough for thousands of connections.</summary>
    private const int ReadBufferBytes = 512;

    /// <summary>Small frames that are waiting share a write, which costs far more than copying them.</summary>
    private const int MaxCombinedFrameBytes = 4096;

    /// <summary>Lease requests and single results are smaller, and do not wait for other executors' crontabs.</summary>
    private const int MaxRoutineBodyBytes = 1024;

    private static readonly byte[] HeartbeatFrame = new byte[HeaderBytes];
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    private readonly Channel<byte[]> sendQueue = Channel.CreateUnbounded<byte[]>(new() { SingleReader = true });
    private readonly TaskCompletionSource closedSignal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] headerBuffer = new byte[HeaderBytes];
    private readonly BufferedStream inputStream;
    private int queuedBytes;
    private int lastUnreadBytes;
    private int secondsSinceReceive;
    private int secondsSinceSend;

    public LinkConnection(PeerSocket peer)
    {
        Peer = peer;
        inputStream = new BufferedStream(peer.Stream, ReadBufferBytes);
        _ = Task.Run(RunSendLoopAsync);
    }

    /// <summary>The first bytes that an executor sends. They are an invalid frame length for remoting, which
    /// distinguishes the two protocols.</summary>
    public static ReadOnlySpan<byte> Preamble => "link"u8;

    public PeerSocket Peer { get; }

    /// <summary>Seconds between the executor's lease renewal requests.</summary>
    public int LeaseRenewalSeconds { get; set; } = 1;

    /// <summary>Seconds since data last arrived, minus the expected gap between the executor's lease
    /// requests.</summary>
    public int HeartbeatOverdueSeconds => secondsSinceReceive - (LeaseRenewalSeconds - 1);

    public void Send(object message, LinkStreamId streamId = LinkStreamId.Gateway)
    {
        var row = WireTable.ByType[message.GetType()];
        var body = row.Serialize(message);
        var frame = new byte[HeaderBytes + body.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, body.Length);
        BinaryPrimitives.WriteInt32LittleEndian(frame.AsSpan(4), (int)streamId);
        Encoding.ASCII.GetBytes(row.Manifest, frame.AsSpan(8, 4));
        body.CopyTo(frame, HeaderBytes);
        Enqueue(frame);
    }

    /// <summary>Reads the next message, skipping unknown types from newer releases.</summary>
    /// <param name="role">The peer's role. Messages that it may not send are rejected before deserialization.</param>
    /// <exception cref="InvalidDataException">The peer violates the protocol.</exception>
    public async ValueTask<(object Message, LinkStreamId Lane)> ReadAsync(
        string? role = null,
        CancellationToken cancel = default
    )
    {
        while (true)
        {
            await ReadExactlyAsync(headerBuffer, cancel);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(headerBuffer);
            if (length > MaxBodyBytes)
                throw new InvalidDataException($"it sent a frame of {length} bytes");
            var body = new byte[length];
            await ReadExactlyAsync(body, cancel);
            var manifest = Encoding.ASCII.GetString(headerBuffer.AsSpan(8).TrimEnd((byte)0));
            if (!WireTable.ByManifest.TryGetValue(manifest, out var row))
                continue;
            if (role is not null && !WireSenders.AllowedRolesByType[row.Type].Contains(role))
                throw new InvalidDataException($"the {role} role is not allowed to send {row.Type.Name}");
            try
            {
                return (
                    role is null || length <= MaxRoutineBodyBytes
                        ? row.Deserialize(body)
                        : await DeserializeInTurnAsync(row, body),
                    (LinkStreamId)BinaryPrimitives.ReadInt32LittleEndian(headerBuffer.AsSpan(4))
                );
            }
            catch (Exception e)
            {
                throw new InvalidDataException($"its {row.Type.Name} cannot be read: {e.Message}", e);
            }
        }
    }

    /// <summary>Call once per second.</summary>
    /// <param name="brokenAfter">Seconds of silence after which the connection is closed.</param>
    public void CheckLivenessAndSendHeartbeat(int brokenAfter)
    {
        Interlocked.Increment(ref secondsSinceReceive);
        // An overloaded process reads late. Blaming the peers would add all of their handshakes to its load.
        if (
            HeartbeatOverdueSeconds > MaxHeartbeatJitterSeconds
            && Peer.CountUnreadBytes() is var unread
            && unread > lastUnreadBytes
        )
        {
            lastUnreadBytes = unread;
            secondsSinceReceive = 0;
        }

        if (HeartbeatOverdueSeconds > brokenAfter)
            Dispose();
        else if (Interlocked.Increment(ref secondsSinceSend) > LeaseRenewalSeconds)
            Enqueue(HeartbeatFrame);
    }

    /// <summary>Flushes queued frames, with a short timeout, and closes the connection.</summary>
    public async Task CloseAsync(TimeProvider clock)
    {
        sendQueue.Writer.TryComplete();
        await closedSignal.Task.WaitAsync(FlushTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    public void Dispose()
    {
        sendQueue.Writer.TryComplete();
        if (closedSignal.TrySetResult())
            Peer.Dispose();
    }

    private static Task<object> DeserializeInTurnAsync(WireType row, byte[] body) =>
        LinkDispatcher.RunAsync(() => row.Deserialize(body));

    // On overflow, close the connection rather than drop a frame. Both sides resend their state after reconnecting.
    private void Enqueue(byte[] frame)
    {
        secondsSinceSend = 0;
        if (Interlocked.Add(ref queuedBytes, frame.Length) > MaxQueuedBytes)
            Dispose();
        else
            sendQueue.Writer.TryWrite(frame);
    }

    private async ValueTask ReadExactlyAsync(Memory<byte> rest, CancellationToken cancel)
    {
        while (!rest.IsEmpty)
        {
            var read = await inputStream.ReadAsync(rest, cancel);
            if (read == 0)
                throw new EndOfStreamException("The peer closed the connection.");
            rest = rest[read..];
            lastUnreadBytes = 0;
            secondsSinceReceive = 0;
        }
    }

    private async Task RunSendLoopAsync()
    {
        try
        {
            await foreach (var first in sendQueue.Reader.ReadAllAsync())
            {
                var frames = first;
                while (
                    sendQueue.Reader.TryPeek(out var next)
                    && frames.Length + next.Length <= MaxCombinedFrameBytes
                    && sendQueue.Reader.TryRead(out _)
                )
                    frames = [.. frames, .. next];
                await Peer.Stream.WriteAsync(frames);
                Interlocked.Add(ref queuedBytes, -frames.Length);
            }

            Peer.ShutdownSend();
        }
        catch (Exception)
        {
            // The reader detects the closed connection too, after the peer's remaining frames.
            sendQueue.Writer.TryComplete();
        }
    }
}

/// <summary>The scheduler-side actor that a frame is exchanged with. A positive value identifies a client request. The
/// values are part of the wire protocol.</summary>
internal enum LinkStreamId
{
    History = -2,
    Scheduler = -1,
    Gateway = 0,
}
