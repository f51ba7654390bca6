using System.Buffers.Binary;
using Dcron.Runners.Shell.Shim.Proto;

namespace Dcron.Runners.Shell.Shim;

/// <summary>Length-prefixed frames between a node and a shim. Sending never blocks, even if the other process is
/// frozen: a thread writes whatever has accumulated. Any thread may send, and one thread receives.</summary>
internal sealed class ShimChannel
{
    private const int BufferSize = 16 * 1024;

    // This limit detects stray text on the channel, because any four bytes of text decode to a larger frame length.
    private const int MaxFrameBytes = 500 * 1024 * 1024;

    private readonly object gate = new();
    private readonly BufferedStream input;
    private readonly Stream output;
    private readonly Action closeOutput;
    private readonly TaskCompletionSource flushCompletion = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] receiveBuffer = new byte[BufferSize];
    private ArrayBufferWriter<byte> sendBuffer = new();
    private bool isClosed;

    /// <param name="closeOutput">Closes the output, so that the peer reads end of stream.</param>
    public ShimChannel(Stream input, Stream output, Action closeOutput)
    {
        this.input = new BufferedStream(input, BufferSize);
        this.output = output;
        this.closeOutput = closeOutput;
        new Thread(RunWriter) { IsBackground = true, Name = "shim writer" }.UnsafeStart();
    }

    /// <summary>Whether the peer is falling behind.</summary>
    public bool HasBacklog
    {
        get
        {
            lock (gate)
                return sendBuffer.WrittenCount > BufferSize;
        }
    }

    /// <summary>Completes after <see cref="Close"/>, once everything is written or the peer is gone.</summary>
    public Task FlushCompleted => flushCompletion.Task;

    public static ShimChannel FromSocket(Socket socket)
    {
        var stream = new NetworkStream(socket, ownsSocket: true);
        return new ShimChannel(stream, stream, () => socket.Shutdown(SocketShutdown.Send));
    }

    /// <summary>Does nothing once the channel is closed.</summary>
    public void Send(Frame frame)
    {
        var size = frame.CalculateSize();
        lock (gate)
        {
            if (isClosed)
                return;
            var into = sendBuffer.GetSpan(sizeof(int) + size);
            BinaryPrimitives.WriteInt32LittleEndian(into, size);
            frame.WriteTo(into.Slice(sizeof(int), size));
            sendBuffer.Advance(sizeof(int) + size);
            Monitor.Pulse(gate);
        }
    }

    /// <summary>Blocks until a frame arrives. Returns null if the peer closed the channel, died or sent invalid
    /// data.</summary>
    public Frame? Receive()
    {
        try
        {
            input.ReadExactly(receiveBuffer.AsSpan(0, sizeof(int)));
            var size = BinaryPrimitives.ReadInt32LittleEndian(receiveBuffer);
            if (size is < 0 or > MaxFrameBytes)
                throw new IOException($"{size} is not the length of a frame");
            var bytes = (size <= BufferSize ? receiveBuffer : new byte[size]).AsSpan(0, size);
            input.ReadExactly(bytes);
            return Frame.Parser.ParseFrom(bytes);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            input.Dispose();
            return null;
        }
    }

    /// <summary>Closes the channel. Frames that are already queued are still delivered.</summary>
    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            Monitor.Pulse(gate);
        }
    }

    private void RunWriter()
    {
        var writing = new ArrayBufferWriter<byte>();
        while (WaitAndSwapSendBuffer(ref writing))
        {
            if (!TryRunIo(() => output.Write(writing.WrittenSpan)))
                Close();
            writing = RecycleBuffer(writing);
        }

        TryRunIo(closeOutput);
        flushCompletion.SetResult();
    }

    private bool WaitAndSwapSendBuffer(ref ArrayBufferWriter<byte> empty)
    {
        lock (gate)
        {
            while (sendBuffer.WrittenCount == 0 && !isClosed)
                Monitor.Wait(gate);
            (sendBuffer, empty) = (empty, sendBuffer);
            return empty.WrittenCount > 0;
        }
    }

    // Drops an oversized buffer, so that one burst does not hold memory for the life of the process.
    private static ArrayBufferWriter<byte> RecycleBuffer(ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        return buffer.Capacity > 64 * BufferSize ? new() : buffer;
    }

    private static bool TryRunIo(Action call)
    {
        try
        {
            call();
            return true;
        }
        catch (Exception gone) when (gone is IOException or SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}
