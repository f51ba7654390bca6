using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;
using Dcron.Runners.Shell.Shim.Proto;
using Google.Protobuf;

namespace Dcron.Runners.Shell.Shim;

/// <summary>
/// Length-prefixed frames between a node and a shim. Sending never blocks, even if the other process is frozen: a thread writes whatever
/// has accumulated. Any thread may send, and one thread receives.
/// </summary>
internal sealed class ShimChannel
{
    private const int BufferSize = 16 * 1024;

    // The first four characters of any stray text make a larger number.
    private const int MaxFrame = 500 * 1024 * 1024;

    private readonly object gate = new();
    private readonly BufferedStream input;
    private readonly Stream output;
    private readonly Action closeOutput;
    private readonly TaskCompletionSource flushed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly byte[] received = new byte[BufferSize];
    private ArrayBufferWriter<byte> pending = new();
    private bool isClosed;

    /// <param name="closeOutput">Lets the other side read the end of the stream.</param>
    public ShimChannel(Stream input, Stream output, Action closeOutput)
    {
        (this.input, this.output, this.closeOutput) = (new BufferedStream(input, BufferSize), output, closeOutput);
        new Thread(Write) { IsBackground = true, Name = "shim writer" }.UnsafeStart();
    }

    /// <summary>The other side is not keeping up.</summary>
    public bool HasBacklog
    {
        get { lock (gate) return pending.WrittenCount > BufferSize; }
    }

    /// <summary>After <see cref="Close"/>: everything was written, or the other side is gone.</summary>
    public Task Flushed => flushed.Task;

    public static ShimChannel Over(Socket socket)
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
            if (isClosed) return;
            var into = pending.GetSpan(sizeof(int) + size);
            BinaryPrimitives.WriteInt32LittleEndian(into, size);
            frame.WriteTo(into.Slice(sizeof(int), size));
            pending.Advance(sizeof(int) + size);
            Monitor.Pulse(gate);
        }
    }

    /// <summary>Blocks until a frame has arrived. Null: the other side has closed the channel, died, or sent something else.</summary>
    public Frame? Receive()
    {
        try
        {
            input.ReadExactly(received.AsSpan(0, sizeof(int)));
            var size = BinaryPrimitives.ReadInt32LittleEndian(received);
            if (size is < 0 or > MaxFrame) throw new IOException($"{size} is not the length of a frame");
            var bytes = (size <= BufferSize ? received : new byte[size]).AsSpan(0, size);
            input.ReadExactly(bytes);
            return Frame.Parser.ParseFrom(bytes);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            input.Dispose();
            return null;
        }
    }

    /// <summary>What was sent before is still delivered.</summary>
    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            Monitor.Pulse(gate);
        }
    }

    private void Write()
    {
        for (var writing = new ArrayBufferWriter<byte>(); Swap(ref writing); writing = Emptied(writing))
        {
            if (!Try(() => output.Write(writing.WrittenSpan))) Close();
        }

        Try(closeOutput);
        flushed.SetResult();
    }

    private bool Swap(ref ArrayBufferWriter<byte> empty)
    {
        lock (gate)
        {
            while (pending.WrittenCount == 0 && !isClosed) Monitor.Wait(gate);
            (pending, empty) = (empty, pending);
            return empty.WrittenCount > 0;
        }
    }

    // One burst must not keep its memory for the life of the process.
    private static ArrayBufferWriter<byte> Emptied(ArrayBufferWriter<byte> buffer)
    {
        buffer.ResetWrittenCount();
        return buffer.Capacity > 64 * BufferSize ? new() : buffer;
    }

    private static bool Try(Action call)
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
