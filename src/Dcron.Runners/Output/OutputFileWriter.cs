using Dcron.Runners.Platform;

namespace Dcron.Runners.Output;

/// <summary>Streams output to one file, as the same printable text that the history keeps. Only
/// <see cref="BlockingCalls"/> touch the file system, so no caller blocks. A slow disk applies backpressure through
/// <see cref="WaitForSpaceAsync"/>; a hung or full one ends the copy. Thread-safe.</summary>
internal sealed class OutputFileWriter
{
    /// <summary>How long the work, or its result, waits for the file system.</summary>
    public static readonly TimeSpan FileSystemTimeout = TimeSpan.FromSeconds(10);

    private const int DefaultMaxPendingBytes = 128 * 1024;

    // This limit exceeds the capacity of a command's pipes, so all output that remains in them fits.
    private const int MaxPendingBytesAfterExit = 4 * 1024 * 1024;

    private const int SliceBytes = 16 * 1024 - 4;

    private readonly Lock gate = new();
    private readonly TimeProvider clock;
    private readonly Decoder decoder = Encoding.UTF8.GetDecoder();
    private readonly CancellationTokenSource abortSource = new();
    private readonly TaskCompletionSource<string?> completionError = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private ArrayBufferWriter<byte> pendingBytes = new();
    private TaskCompletionSource? dataAvailableSignal,
        spaceAvailableSignal;
    private int maxPendingBytes = DefaultMaxPendingBytes;
    private bool isClosed;
    private string path;
    private FileStream? stream;
    private long bytesWritten;

    public OutputFileWriter(OutputFile file, TimeProvider clock)
    {
        File = file;
        this.clock = clock;
        path = file.IsHiddenUntilComplete ? file.TemporaryPath : file.FullPath;
        _ = RunWriteLoopAsync();
    }

    public OutputFile File { get; }

    private static string FileSystemTimeoutMessage =>
        $"the file system did not respond within {FileSystemTimeout.TotalSeconds:0} s";

    public void Append(ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            if (isClosed)
                return;
            pendingBytes.Write(bytes);
            ReleaseWaiter(ref dataAvailableSignal);
        }
    }

    /// <summary>Completes when more may be appended: the disk has caught up, or the copy has ended.</summary>
    public Task WaitForSpaceAsync()
    {
        lock (gate)
        {
            if (isClosed || pendingBytes.WrittenCount < maxPendingBytes)
                return Task.CompletedTask;
            spaceAvailableSignal ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            return WaitOrAbortOnTimeoutAsync(spaceAvailableSignal.Task);
        }
    }

    /// <summary>Raises the buffer limit for the output left in an exited command's pipes, which are read only
    /// briefly.</summary>
    public void PrepareForFinalOutput()
    {
        lock (gate)
        {
            maxPendingBytes = MaxPendingBytesAfterExit;
            ReleaseWaiter(ref spaceAvailableSignal);
        }
    }

    /// <inheritdoc cref="OutputFiles.CloseAsync"/>
    /// <returns><see cref="OutputFileResult.Failure"/></returns>
    public async Task<string?> CloseAsync(CancellationToken hurry)
    {
        lock (gate)
        {
            isClosed = true;
            ReleaseWaiter(ref dataAvailableSignal);
        }

        await completionError
            .Task.WaitWithPauseTolerantTimeoutAsync(FileSystemTimeout, clock)
            .WaitAsync(hurry)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!hurry.IsCancellationRequested)
            Complete(FileSystemTimeoutMessage);
        else if (
            !await completionError.Task.CompletesWithinGracePeriodAsync(BlockingCalls.StopGracePeriod, clock, hurry)
        )
            Complete("the file system did not respond in time");
        return await completionError.Task;
    }

    private async Task WaitOrAbortOnTimeoutAsync(Task caughtUp)
    {
        await caughtUp
            .WaitWithPauseTolerantTimeoutAsync(FileSystemTimeout, clock)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (!caughtUp.IsCompleted)
            Complete(FileSystemTimeoutMessage);
    }

    private async Task RunWriteLoopAsync()
    {
        try
        {
            await RunBlockingCallAsync(Open);
            var batch = new ArrayBufferWriter<byte>();
            while ((batch = await TakeNextBatchAsync(batch)).WrittenCount > 0)
                await RunBlockingCallAsync(() => Write(batch.WrittenSpan));
            if (!completionError.Task.IsCompleted)
                await RunBlockingCallAsync(Close);
            Complete(null);
        }
        catch (Exception fault)
        {
            Complete(fault.Message);
        }
    }

    private Task<bool> RunBlockingCallAsync(Action call) =>
        BlockingCalls.RunAsync(
            File.Job,
            clock,
            () =>
            {
                call();
                return true;
            },
            abortSource.Token
        );

    /// <summary>Returns the pending output, which is empty once the writer is closed and drained.</summary>
    private async Task<ArrayBufferWriter<byte>> TakeNextBatchAsync(ArrayBufferWriter<byte> used)
    {
        Task more;
        lock (gate)
            more =
                isClosed || pendingBytes.WrittenCount > 0
                    ? Task.CompletedTask
                    : (dataAvailableSignal = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        await more;
        used.ResetWrittenCount();
        lock (gate)
        {
            (used, pendingBytes) = (pendingBytes, used);
            ReleaseWaiter(ref spaceAvailableSignal);
            return used;
        }
    }

    /// <summary>Ends the copy. Only the first call has an effect.</summary>
    private void Complete(string? why)
    {
        lock (gate)
        {
            if (!completionError.TrySetResult(why) || why is null)
                return;
            isClosed = true;
            pendingBytes = new();
            ReleaseWaiter(ref dataAvailableSignal);
            ReleaseWaiter(ref spaceAvailableSignal);
            // Close the file on another thread, because closing can block too.
            if (stream is { } open)
                BlockingCalls.Enqueue(open.Dispose);
        }

        abortSource.Cancel();
    }

    private void Open()
    {
        var created = File.Create(path);
        lock (gate)
            stream = created;
        if (completionError.Task.IsCompleted)
            created.Dispose();
    }

    private void Close()
    {
        WriteSlice([], isLast: true);
        CloseAndMoveToFinalPath();
    }

    private void CloseAndMoveToFinalPath()
    {
        if (!File.IsStreamAtPath(path, stream!))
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
        var buffer = new byte[DefaultMaxPendingBytes];
        path = File.TemporaryPath;
        Open();
        for (long at = 0; at < length; )
        {
            var count = (int)Math.Min(buffer.Length, length - at);
            var read = RandomAccess.Read(removed.SafeFileHandle, buffer.AsSpan(0, count), at);
            if (read == 0)
                throw new IOException($"'{File.FullPath}' was truncated and removed while the attempt ran");
            File.WriteToStream(stream!, buffer.AsMemory(0, read));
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
            character = OutputBuffer.MakePrintable(character);
        var encoded = ArrayPool<byte>.Shared.Rent(Encoding.UTF8.GetMaxByteCount(text.Length));
        WriteWithinLimit(encoded.AsMemory(0, Encoding.UTF8.GetBytes(text, encoded)));
        ArrayPool<byte>.Shared.Return(encoded);
    }

    private void WriteWithinLimit(ReadOnlyMemory<byte> text)
    {
        var fits = File.MaxBytes <= 0 || bytesWritten + text.Length <= File.MaxBytes;
        if (!fits)
            text = text[..Utf8Edges.TrimPartialLastCharacter(text.Span[..(int)(File.MaxBytes - bytesWritten)]).Length];
        if (!text.IsEmpty)
            File.WriteToStream(stream!, text);
        bytesWritten += text.Length;
        if (fits)
            return;

        var cut = $"cut at {ByteSizeText.Format(File.MaxBytes)} by {OutputFile.LimitSettingKey}";
        File.WriteToStream(stream!, Encoding.UTF8.GetBytes($"\n[... {cut} ...]\n"));
        CloseAndMoveToFinalPath();
        throw new IOException($"'{File.FullPath}' is {cut}");
    }

    private static void ReleaseWaiter(ref TaskCompletionSource? waiting)
    {
        waiting?.SetResult();
        waiting = null;
    }
}
