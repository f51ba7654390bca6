using System.Threading.Channels;
using Akka.Remote.Transport;
using Dcron.Actors.AkkaInternals.Frames;

namespace Dcron.Actors.Remoting;

/// <summary>Exchanges length-prefixed frames with one peer. An error closes only this connection.</summary>
/// <param name="connectionGuard">Null if the cluster has no certificates.</param>
internal sealed class RemotingConnection(
    SocketTransport transport,
    PeerSocket peer,
    ConnectionGuard? connectionGuard,
    Address remoteAddress
) : FrameHandle(transport.Address, remoteAddress)
{
    private const int MaxQueuedBytes = 16 << 20;

    /// <summary>Small frames share a TLS record of this size.</summary>
    private const int TlsRecordBytes = 16 << 10;

    /// <summary>Akka checks a message against the maximum frame size before it adds one more envelope.</summary>
    private const int EnvelopeOverheadBytes = 16;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Limits the wait for Akka to take over the connection. Akka neither accepts nor closes a connection that
    /// is established after its own timeout.</summary>
    private static readonly TimeSpan ReadHandlerTimeout = TimeSpan.FromMinutes(1);

    private readonly Channel<ReadOnlyMemory<byte>> sendQueue = Channel.CreateUnbounded<ReadOnlyMemory<byte>>(
        new() { SingleReader = true }
    );
    private readonly CancellationTokenSource abortSource = new(Timeout.InfiniteTimeSpan, transport.Clock);
    private readonly TaskCompletionSource closedSignal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long queuedBytes;
    private volatile bool isClosing;

    private string PeerDescription =>
        peer.Tls is { } tls ? $"{tls.PeerIdentity.Name} ({RemoteAddress.Host})" : $"at {RemoteAddress.Host}";

    /// <summary>Completes when the connection closes, and never throws.</summary>
    /// <param name="opening">The first frame's length prefix, if it has already been read.</param>
    public async Task RunAsync(byte[]? opening)
    {
        await Task.WhenAll(AbortOnErrorAsync(RunReceiveLoopAsync(opening)), AbortOnErrorAsync(RunSendLoopAsync()));
        sendQueue.Writer.TryComplete();
        peer.Dispose();
        closedSignal.SetResult();
        _ = NotifyDisassociatedAsync();
    }

    public void CloseIfCertificateRevoked()
    {
        if (peer.Tls is not { IsPeerTrusted: false })
            return;
        var warning = $"Closed the connection to node {PeerDescription}: its certificate is no longer trusted";
        transport.RefusalLog.Warn(warning);
        _ = abortSource.CancelAsync();
    }

    /// <summary>Flushes queued frames, with a short timeout, and closes the connection.</summary>
    public Task CloseAsync()
    {
        isClosing = true;
        if (sendQueue.Writer.TryComplete())
            abortSource.CancelAfter(FlushTimeout);
        return closedSignal.Task;
    }

    [Obsolete("Akka calls it, by the overload that takes a reason.")]
    public override void Disassociate() => _ = CloseAsync();

    protected override bool TrySend(ReadOnlyMemory<byte> frame)
    {
        if (Interlocked.Read(ref queuedBytes) > MaxQueuedBytes || !sendQueue.Writer.TryWrite(frame))
            return false;
        Interlocked.Add(ref queuedBytes, frame.Length);
        return true;
    }

    private async Task NotifyDisassociatedAsync() =>
        (await ReadHandlerSource.Task).Notify(new Disassociated(DisassociateInfo.Unknown));

    private async Task AbortOnErrorAsync(Task direction)
    {
        try
        {
            await direction;
        }
        catch (Exception e)
        {
            if (e is AuthenticationException or InvalidDataException)
                transport.RefusalLog.Warn($"Rejected node {PeerDescription}: {e.Message}");
            else if (e is IOException && connectionGuard is { IsAwaitingPeerHandshake: true } && !isClosing)
                transport.RefusalLog.Warn(
                    $"Node {PeerDescription} closed the connection without responding. If this persists, it is rejecting this node; check its log"
                );
            else
                transport.Log.Debug("The connection to node {0} closed: {1}", PeerDescription, e.Message);
            await abortSource.CancelAsync();
        }
    }

    private async Task RunReceiveLoopAsync(byte[]? opening)
    {
        var akka = await ReadHandlerSource.Task.WaitAsync(ReadHandlerTimeout, transport.Clock, abortSource.Token);
        // Akka sets the listener from within an actor. Yield, so that this loop does not run on that actor's thread.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var header = opening ?? new byte[sizeof(uint)];
        for (var isRead = opening is not null; ; isRead = false)
        {
            if (!isRead)
                await peer.Stream.ReadExactlyAsync(header, abortSource.Token);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
            if (length > transport.MaximumPayloadBytes + EnvelopeOverheadBytes)
                throw new InvalidDataException(
                    $"it sent a frame of {length} bytes, more than akka.remote.dot-netty.tcp.maximum-frame-size"
                );
            var frame = new byte[length];
            await peer.Stream.ReadExactlyAsync(frame, abortSource.Token);
            abortSource.Token.ThrowIfCancellationRequested();
            if (connectionGuard?.IsFrameAllowed(frame) != false)
                akka.Notify(CreateInboundPayload(frame));
        }
    }

    private async Task RunSendLoopAsync()
    {
        var header = new byte[sizeof(int)];
        var records = new BufferedStream(peer.Stream, TlsRecordBytes);
        while (await sendQueue.Reader.WaitToReadAsync(abortSource.Token))
        {
            while (sendQueue.Reader.TryRead(out var frame))
            {
                // Check when sending too: a peer with a false gossip identity could send nothing and only listen.
                if (connectionGuard?.FindMemberMismatch() is { } mismatch)
                    throw new AuthenticationException(mismatch);
                BinaryPrimitives.WriteInt32LittleEndian(header, frame.Length);
                await records.WriteAsync(header, abortSource.Token);
                await records.WriteAsync(frame, abortSource.Token);
                Interlocked.Add(ref queuedBytes, -frame.Length);
            }

            await records.FlushAsync(abortSource.Token);
        }

        // Half-close: closing with unread data would reset the connection, and the peer might lose the last frames.
        peer.ShutdownSend();
    }
}
