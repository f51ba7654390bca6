using Dcron.Runners.Output;

namespace Dcron.Runners.Shell;

/// <summary>Reads a process tree's output asynchronously until the last writer closes the pipe. Closing it earlier
/// would kill a job's background processes with SIGPIPE.</summary>
internal sealed class OutputPipe
{
    // Most jobs write little, so start with the small buffer and switch once it fills.
    private const int SmallBufferSize = 2048;
    private const int LargeBufferSize = 64 * 1024;

    // Throttles discarded output to about 15 MB/s, so that it cannot occupy a whole CPU core.
    private const int DiscardBatchBytes = 160 * 1024;
    private static readonly TimeSpan DiscardDelay = TimeSpan.FromMilliseconds(10);

    private readonly Lock gate = new();
    private readonly TimeProvider clock;
    private readonly OutputFiles? files;
    private readonly PipeBacklog? ownBacklog;
    private readonly PipeBacklog? precedingPipeBacklog;
    private TranscodingOutputWriter? output;

    /// <param name="files">Files that also receive the output. They apply backpressure to reading.</param>
    /// <param name="own">For the stdout pipe, its backlog, which the stderr reader waits for.</param>
    /// <param name="ahead">For the stderr pipe, the stdout backlog, which must reach the output first.</param>
    public OutputPipe(
        Stream from,
        TranscodingOutputWriter output,
        OutputFiles? files,
        TimeProvider clock,
        PipeBacklog? own = null,
        PipeBacklog? ahead = null
    )
    {
        this.output = output;
        this.files = files;
        this.clock = clock;
        ownBacklog = own;
        precedingPipeBacklog = ahead;
        Closed = ReadAsync(from);
    }

    /// <summary>Completes when all writers have closed the pipe.</summary>
    public Task Closed { get; }

    /// <summary>Discards all further output.</summary>
    public void StopCapturing()
    {
        lock (gate)
        {
            output?.Complete();
            output = null;
        }
    }

    private async Task ReadAsync(Stream from)
    {
        await using var closing = from;
        try
        {
            await CaptureAsync(from);
            await DiscardAsync(from);
        }
        catch (Exception fault) when (fault is IOException or ObjectDisposedException)
        {
            // The pipe broke when its process ended. Keep the output received so far.
        }
    }

    private async Task CaptureAsync(Stream from)
    {
        var buffer = new byte[SmallBufferSize];
        var count = 0;
        try
        {
            while (
                (
                    count = await from.ReadAsync(
                        buffer.AsMemory(0, ownBacklog?.GetNextReadSize(count, buffer.Length) ?? buffer.Length)
                    )
                ) > 0
            )
            {
                if (precedingPipeBacklog is not null)
                    await precedingPipeBacklog.WaitUntilDrainedAsync();
                if (!TryCapture(buffer.AsSpan(0, count)))
                    return;
                if (files is not null)
                    await files.WaitForSpaceAsync();
                if (count < buffer.Length || count == LargeBufferSize)
                    continue;

                buffer = new byte[LargeBufferSize];
                // Reads of a pipe that is never empty complete synchronously. Without a yield the constructor would
                // never return, blocking the other pipe and the timeout.
                await Task.Yield();
            }
        }
        finally
        {
            ownBacklog?.Close();
        }
    }

    private async Task DiscardAsync(Stream from)
    {
        var buffer = new byte[SmallBufferSize];
        var sincePause = 0;
        while (await from.ReadAsync(buffer) is var count and > 0)
        {
            sincePause += count;
            if (sincePause < DiscardBatchBytes)
                continue;
            sincePause = 0;
            await Task.Delay(DiscardDelay, clock);
        }
    }

    private bool TryCapture(ReadOnlySpan<byte> bytes)
    {
        lock (gate)
        {
            output?.Append(bytes);
            return output is not null;
        }
    }
}
