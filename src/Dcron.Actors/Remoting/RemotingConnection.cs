using System.Buffers.Binary;
using System.Security.Authentication;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using Dcron.Actors.AkkaInternals.Frames;

namespace Dcron.Actors.Remoting;

/// <summary>Carries frames to and from one peer, each behind its length. Whatever goes wrong ends this connection, and nothing else.</summary>
/// <param name="admission">Null: the cluster is open.</param>
internal sealed class RemotingConnection(SocketTransport transport, PeerSocket peer, Admission? admission, Address remote)
    : FrameHandle(transport.Address, remote)
{
    private const int MaxWaitingBytes = 16 << 20;

    /// <summary>Small frames share a TLS record of this size.</summary>
    private const int RecordBytes = 16 << 10;

    /// <summary>Akka holds a message to the frame size before it wraps it once more.</summary>
    private const int WrappingBytes = 16;

    private static readonly TimeSpan FlushWithin = TimeSpan.FromSeconds(2);

    /// <summary>Akka neither takes nor closes a connection that was made after it had given up.</summary>
    private static readonly TimeSpan TakenWithin = TimeSpan.FromMinutes(1);

    private readonly Channel<ReadOnlyMemory<byte>> waiting = Channel.CreateUnbounded<ReadOnlyMemory<byte>>(new() { SingleReader = true });
    private readonly CancellationTokenSource end = new(Timeout.InfiniteTimeSpan, transport.Clock);
    private readonly TaskCompletionSource closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long waitingBytes;
    private volatile bool isClosing;

    private string Who => peer.Tls is { } tls ? $"{tls.Peer.Name} ({RemoteAddress.Host})" : $"at {RemoteAddress.Host}";

    /// <summary>Ends with the connection, and never fails.</summary>
    /// <param name="opening">The length of the first frame, where that has been read.</param>
    public async Task RunAsync(byte[]? opening)
    {
        await Task.WhenAll(UntilEndAsync(ReceiveAsync(opening)), UntilEndAsync(SendAsync()));
        waiting.Writer.TryComplete();
        peer.Dispose();
        closed.SetResult();
        _ = TellEndAsync();
    }

    public void EndIfRevoked()
    {
        if (peer.Tls is not { IsTrusted: false }) return;
        transport.Refusals.Warn($"Closed the connection to node {Who}: its certificate is no longer trusted");
        _ = end.CancelAsync();
    }

    /// <summary>Sends what waits, if the peer takes it soon.</summary>
    public Task CloseAsync()
    {
        isClosing = true;
        if (waiting.Writer.TryComplete()) end.CancelAfter(FlushWithin);
        return closed.Task;
    }

    [Obsolete("Akka calls it, by the overload that takes a reason.")]
    public override void Disassociate() => _ = CloseAsync();

    protected override bool TrySend(ReadOnlyMemory<byte> frame)
    {
        if (Interlocked.Read(ref waitingBytes) > MaxWaitingBytes || !waiting.Writer.TryWrite(frame)) return false;
        Interlocked.Add(ref waitingBytes, frame.Length);
        return true;
    }

    private async Task TellEndAsync() => (await ReadHandlerSource.Task).Notify(new Disassociated(DisassociateInfo.Unknown));

    private async Task UntilEndAsync(Task direction)
    {
        try
        {
            await direction;
        }
        catch (Exception e)
        {
            if (e is AuthenticationException or InvalidDataException) transport.Refusals.Warn($"Rejected node {Who}: {e.Message}");
            else if (e is IOException && admission is { IsUnanswered: true } && !isClosing)
                transport.Refusals.Warn($"Node {Who} closed the connection without responding. If this persists, it is rejecting this node; check its log");
            else transport.Log.Debug("The connection to node {0} closed: {1}", Who, e.Message);
            await end.CancelAsync();
        }
    }

    private async Task ReceiveAsync(byte[]? opening)
    {
        var akka = await ReadHandlerSource.Task.WaitAsync(TakenWithin, transport.Clock, end.Token);
        // Akka names its listener from within an actor, whose thread must not go on here.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var header = opening ?? new byte[sizeof(uint)];
        for (var isRead = opening is not null; ; isRead = false)
        {
            if (!isRead) await peer.Stream.ReadExactlyAsync(header, end.Token);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
            if (length > transport.MaximumPayloadBytes + WrappingBytes)
                throw new InvalidDataException($"it sent a frame of {length} bytes, more than akka.remote.dot-netty.tcp.maximum-frame-size");
            var frame = new byte[length];
            await peer.Stream.ReadExactlyAsync(frame, end.Token);
            end.Token.ThrowIfCancellationRequested();
            if (admission?.Admits(frame) != false) akka.Notify(Received(frame));
        }
    }

    private async Task SendAsync()
    {
        var header = new byte[sizeof(int)];
        var records = new BufferedStream(peer.Stream, RecordBytes);
        while (await waiting.Reader.WaitToReadAsync(end.Token))
        {
            while (waiting.Reader.TryRead(out var frame))
            {
                // One that has lied in gossip may keep silent, and just listen.
                if (admission?.RefuseAsMember() is { } lie) throw new AuthenticationException(lie);
                BinaryPrimitives.WriteInt32LittleEndian(header, frame.Length);
                await records.WriteAsync(header, end.Token);
                await records.WriteAsync(frame, end.Token);
                Interlocked.Add(ref waitingBytes, -frame.Length);
            }

            await records.FlushAsync(end.Token);
        }

        // Closing with something unread would reset the connection, and the peer might lose the last frames.
        peer.EndSending();
    }
}
