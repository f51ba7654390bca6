using System.IO.Pipes;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell;

/// <summary>
/// Lets the reader of standard error wait until the reader of standard output has caught up. Otherwise a final error overtakes the thousands
/// of lines that are still in the other pipe, and is missing from the end of the output, which alerts quote. For Unix, and for one waiter.
/// </summary>
internal sealed class PipeBacklog(Stream stdout)
{
    // A full pipe and one read of it. Anything beyond was written after the wait began, and endless output must not block standard error.
    private const int MaxBacklog = 2 * 64 * 1024;

    private readonly Lock gate = new();
    private TaskCompletionSource? waiter;
    private int remaining;
    private bool isReading;
    private bool isClosed;

    // Any other stream holds the whole output of a command that has ended.
    private bool IsReadable => stdout is not PipeStream pipe || LibC.IsReadable((int)pipe.SafePipeHandle.DangerousGetHandle());

    /// <summary>How many bytes the reader of standard output may ask for next.</summary>
    /// <param name="added">What it has added to the output since its previous call.</param>
    public int NextRead(int added, int bufferSize)
    {
        lock (gate)
        {
            isReading = IsReadable;
            remaining -= added;
            if (!isReading || (waiter is not null && remaining <= 0)) Release();
            // A read that waits takes one byte. The rest stays in the pipe, where ClearedAsync can see it before that read has returned.
            return isReading ? bufferSize : 1;
        }
    }

    /// <summary>No more of standard output is kept. Call it before the stream is disposed.</summary>
    public void Close()
    {
        lock (gate)
        {
            isClosed = true;
            Release();
        }
    }

    /// <summary>Completes when what has been written to standard output so far is in the output.</summary>
    public Task ClearedAsync()
    {
        lock (gate)
        {
            if (isClosed || !(isReading || IsReadable)) return Task.CompletedTask;

            (waiter, remaining) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), MaxBacklog);
            return waiter.Task;
        }
    }

    private void Release()
    {
        waiter?.SetResult();
        waiter = null;
    }
}
