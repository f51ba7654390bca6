using System.Buffers;
using System.Text;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Output;

/// <summary>
/// Streams output to one file, as the same printable text that the history keeps. Only <see cref="BlockingCalls"/>
/// touch the file system, so no caller blocks. A slow disk applies backpressure through
/// <see cref="WaitForSpaceAsync"/>; a hung or full one ends the copy. Thread-safe.
/// </summary>
internal sealed class OutputFileWriter
{
    /// <summary>How long the work, or its result, waits for the file system.</summary>
    public static readonly TimeSpan FileSystemTimeout = TimeSpan.FromSeconds(10);

    private const int MaxPending = 128 * 1024;

    // Larger than the capacity of a command's pipes.
    private const int MaxPendingAfterExit = 4 * 1024 * 1024;

    private const int SliceBytes = 16 * 1024 - 4;

    private readonly Lock gate = new();
    private readonly TimeProvider clock;
    private readonly Decoder decoder = Encoding.UTF8.GetDecoder();
    private readonly CancellationTokenSource abandoned = new();
    private readonly TaskCompletionSource<string?> failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ArrayBufferWriter<byte> pending = new();
    private TaskCompletionSource? arrived,
        room;
    private int maxPending = MaxPending;
    private bool isClosed;
    private string path;
    private FileStream? stream;
    private long written;

    public OutputFileWriter(OutputFile file, TimeProvider clock)
    {
        File = file;
        this.clock = clock;
        path = file.AppearsComplete ? file.PartPath : file.FullPath;
        _ = CopyAsync();
    }

    public OutputFile File { get; }

    private static string NoResponse => $"the file system did not respond within {FileSystemTimeout.TotalSeconds:0} s";

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            if (isClosed)
                return;
            pending.Write(bytes);
            Signal(ref arrived);
        }
    }

    /// <summary>Completes when more may be appended: the disk has caught up, or the copy has ended.</summary>
    public Task WaitForSpaceAsync()
    {
        lock (gate)
        {
            if (isClosed || pending.WrittenCount < maxPending)
                return Task.CompletedTask;
            room ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return WaitOrGiveUpAsync(room.Task);
        }
    }

    /// <summary>
    /// Raises the buffer limit for the output left in an exited command's pipes, which are read only briefly.
    /// </summary>
    public void PrepareForFinalOutput()
    {
        lock (gate)
        {
            maxPending = MaxPendingAfterExit;
            Signal(ref room);
        }
    }

    /// <inheritdoc cref="OutputFiles.CloseAsync"/>
    /// <returns><see cref="OutputFileResult.Failure"/></returns>
    public async Task<string?> CloseAsync(CancellationToken hurry)
    {
        lock (gate)
        {
            isClosed = true;
            Signal(ref arrived);
        }

        await failure
            .Task.WaitCountedAsync(FileSystemTimeout, clock)
            .WaitAsync(hurry)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!hurry.IsCancellationRequested)
            End(NoResponse);
        else if (!await failure.Task.EndsWithinAsync(BlockingCalls.Grace, clock, hurry))
            End("the file system did not respond in time");
        return await failure.Task;
    }

    private async Task WaitOrGiveUpAsync(Task caughtUp)
    {
        await caughtUp.WaitCountedAsync(FileSystemTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (!caughtUp.IsCompleted)
            End(NoResponse);
    }

    private async Task CopyAsync()
    {
        try
        {
            await OnFileSystemAsync(Open);
            for (var batch = await SwapAsync(new()); batch.WrittenCount > 0; batch = await SwapAsync(batch))
                await OnFileSystemAsync(() => Write(batch.WrittenSpan));
            if (!failure.Task.IsCompleted)
                await OnFileSystemAsync(Close);
            End(null);
        }
        catch (Exception fault)
        {
            End(fault.Message);
        }
    }

    private Task<bool> OnFileSystemAsync(Action call) =>
        BlockingCalls.RunAsync(
            File.Job,
            clock,
            () =>
            {
                call();
                return true;
            },
            abandoned.Token
        );

    /// <summary>Returns the pending output, which is empty once the writer is closed and drained.</summary>
    private async Task<ArrayBufferWriter<byte>> SwapAsync(ArrayBufferWriter<byte> used)
    {
        Task more;
        lock (gate)
            more =
                isClosed || pending.WrittenCount > 0
                    ? Task.CompletedTask
                    : (arrived = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        await more;
        used.ResetWrittenCount();
        lock (gate)
        {
            (used, pending) = (pending, used);
            Signal(ref room);
            return used;
        }
    }

    /// <summary>Ends the copy. Only the first call has an effect.</summary>
    private void End(string? why)
    {
        lock (gate)
        {
            if (!failure.TrySetResult(why) || why is null)
                return;
            isClosed = true;
            pending = new();
            Signal(ref arrived);
            Signal(ref room);
            // Closing can block too.
            if (stream is { } open)
                BlockingCalls.Enqueue(open.Dispose);
        }

        abandoned.Cancel();
    }

    private void Open()
    {
        var created = File.Create(path);
        lock (gate)
            stream = created;
        if (failure.Task.IsCompleted)
            created.Dispose();
    }

    private void Close()
    {
        WriteSlice([], isLast: true);
        Publish();
    }

    private void Publish()
    {
        if (!File.IsAt(path, stream!))
            RecreateFile();
        stream!.Dispose();
        if (path != File.FullPath)
            System.IO.File.Move(path, File.FullPath, overwrite: true);
    }

    // The file was moved or deleted, for example by a script that collects finished files. Recreate it from the open
    // handle.
    private void RecreateFile()
    {
        using var removed = stream!;
        var length = removed.Position;
        var buffer = new byte[MaxPending];
        path = File.PartPath;
        Open();
        for (long at = 0; at < length; )
        {
            var read = RandomAccess.Read(
                removed.SafeFileHandle,
                buffer.AsSpan(0, (int)Math.Min(buffer.Length, length - at)),
                at
            );
            if (read == 0)
                throw new IOException($"'{File.FullPath}' was truncated and removed while the attempt ran");
            File.Write(stream!, buffer.AsMemory(0, read));
            at += read;
        }
    }

    private void Write(ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += SliceBytes)
            WriteSlice(bytes.Slice(at, Math.Min(SliceBytes, bytes.Length - at)), isLast: false);
    }

    private void WriteSlice(ReadOnlySpan<byte> bytes, bool isLast)
    {
        // The decoder may hold three bytes of a character from the previous slice.
        Span<char> text = stackalloc char[bytes.Length + 4];
        text = text[..decoder.GetChars(bytes, text, isLast)];
        foreach (ref var character in text)
            character = OutputBuffer.Printable(character);
        var encoded = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetMaxByteCount(text.Length));
        WriteWithinLimit(encoded.AsMemory(0, Encoding.UTF8.GetBytes(text, encoded)));
        ArrayPool<byte>.Shared.Return(encoded);
    }

    private void WriteWithinLimit(ReadOnlyMemory<byte> text)
    {
        var fits = File.Limit <= 0 || written + text.Length <= File.Limit;
        if (!fits)
            text = text[..Utf8Edges.TrimEnd(text.Span[..(int)(File.Limit - written)]).Length];
        if (!text.IsEmpty)
            File.Write(stream!, text);
        written += text.Length;
        if (fits)
            return;

        var cut = $"cut at {ByteSizeText.Format(File.Limit)} by {OutputFile.LimitKey}";
        File.Write(stream!, Encoding.UTF8.GetBytes($"\n[... {cut} ...]\n"));
        Publish();
        throw new IOException($"'{File.FullPath}' is {cut}");
    }

    private static void Signal(ref TaskCompletionSource? waiting)
    {
        waiting?.SetResult();
        waiting = null;
    }
}
