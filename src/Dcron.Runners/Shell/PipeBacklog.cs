using System.IO.Pipes;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>Makes the stderr reader wait until the stdout reader has caught up. Otherwise a final error would overtake
/// thousands of buffered lines and be missing from the output's tail, which alerts quote. Unix only, with a single
/// waiter.</summary>
internal sealed class PipeBacklog(Stream stdout)
{
    // The most stdout data that stderr waits for: one full pipe plus one read. Any further data was written after the
    // wait began, and endless output must not block stderr.
    private const int MaxBacklogBytes = 2 * 64 * 1024;

    private readonly Lock gate = new();
    private TaskCompletionSource? drainedSignal;
    private int remainingBacklogBytes;
    private bool isReading;
    private bool isClosed;

    // A stream that is not a pipe holds a finished command's output, so it is always readable.
    private bool IsReadable =>
        stdout is not PipeStream pipe || LibC.IsReadable((int)pipe.SafePipeHandle.DangerousGetHandle());

    /// <summary>Returns how many bytes the stdout reader may request next.</summary>
    /// <param name="added">Bytes that the reader has appended to the output since its previous call.</param>
    public int GetNextReadSize(int added, int bufferSize)
    {
        lock (gate)
        {
            isReading = IsReadable;
            remainingBacklogBytes -= added;
            if (!isReading || (drainedSignal is not null && remainingBacklogBytes <= 0))
                ReleaseWaiter();
            // If the pipe is empty, the next read blocks, so request only one byte. Further data then stays in the
            // pipe, where the stderr reader can see it even before that read returns.
            return isReading ? bufferSize : 1;
        }
    }

    /// <summary>Signals that stdout is no longer captured. Call this before disposing the stream.</summary>
    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            ReleaseWaiter();
        }
    }

    /// <summary>Completes when everything written to stdout so far has been captured.</summary>
    public Task WaitUntilDrainedAsync()
    {
        lock (gate)
        {
            if (isClosed || !(isReading || IsReadable))
                return Task.CompletedTask;

            drainedSignal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            remainingBacklogBytes = MaxBacklogBytes;
            return drainedSignal.Task;
        }
    }

    private void ReleaseWaiter()
    {
        drainedSignal?.SetResult();
        drainedSignal = null;
    }
}
