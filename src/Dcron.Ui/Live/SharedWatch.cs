namespace Dcron.Ui.Live;

/// <summary>Base class for live data that pages share. One update loop serves all subscribers, and runs only while
/// there are any.</summary>
internal abstract class SharedWatch(TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly HashSet<Func<Task>> watchers = [];
    private CancellationTokenSource? loopCancellation;

    protected TimeProvider Clock => clock;

    /// <summary>Invokes the callback on each change, until the result is disposed.</summary>
    public IDisposable Watch(Func<Task> changed)
    {
        lock (gate)
        {
            watchers.Add(changed);
            if (loopCancellation is null)
            {
                loopCancellation = new CancellationTokenSource();
                _ = RunWithRestartsAsync(loopCancellation.Token);
            }
        }

        return new Watcher(this, changed);
    }

    /// <summary>The update loop, which runs until it is cancelled.</summary>
    protected abstract Task RunUpdateLoopAsync(CancellationToken ended);

    protected void NotifyWatchers()
    {
        Func<Task>[] callbacks;
        lock (gate)
            callbacks = [.. watchers];
        foreach (var changed in callbacks)
            _ = changed();
    }

    private async Task RunWithRestartsAsync(CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            try
            {
                await RunUpdateLoopAsync(ended);
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                // The last subscriber has left.
            }
            catch (Exception e)
            {
                // Restart the loop, or open pages would show stale data indefinitely.
                log.LogError(
                    e,
                    "Live page updates ({Watch}) failed with an internal error. Restarting in {Seconds} s",
                    GetType().Name,
                    RestartDelay.TotalSeconds
                );
                await Task.Delay(RestartDelay, clock, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Unsubscribe(Func<Task> changed)
    {
        lock (gate)
        {
            watchers.Remove(changed);
            if (watchers.Count > 0 || loopCancellation is null)
                return;
            loopCancellation.Cancel();
            loopCancellation.Dispose();
            loopCancellation = null;
        }
    }

    private sealed class Watcher(SharedWatch owner, Func<Task> onChanged) : IDisposable
    {
        public void Dispose() => owner.Unsubscribe(onChanged);
    }
}
