namespace Dcron.Ui.Live;

/// <summary>Base class for live data that pages share. One update loop serves all subscribers, and runs only while there are any.</summary>
internal abstract class SharedWatch(TimeProvider clock, ILogger log)
{
    private static readonly TimeSpan AfterFault = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly HashSet<Func<Task>> watchers = [];
    private CancellationTokenSource? watching;

    protected TimeProvider Clock => clock;

    /// <summary>Invokes the callback on each change, until the result is disposed.</summary>
    public IDisposable Watch(Func<Task> changed)
    {
        lock (gate)
        {
            watchers.Add(changed);
            if (watching is null)
            {
                watching = new CancellationTokenSource();
                _ = UntilNobodyLooksAsync(watching.Token);
            }
        }

        return new Watcher(this, changed);
    }

    /// <summary>The update loop, which runs until it is cancelled.</summary>
    protected abstract Task FollowAsync(CancellationToken ended);

    protected void Tell()
    {
        Func<Task>[] told;
        lock (gate) told = [.. watchers];
        foreach (var changed in told) _ = changed();
    }

    private async Task UntilNobodyLooksAsync(CancellationToken ended)
    {
        while (!ended.IsCancellationRequested)
        {
            try
            {
                await FollowAsync(ended);
            }
            catch (OperationCanceledException) when (ended.IsCancellationRequested)
            {
                // The last subscriber has left.
            }
            catch (Exception e)
            {
                // Restart the loop, or open pages would show stale data indefinitely.
                log.LogError(e, "Live page updates ({Watch}) failed with an internal error. Restarting in {Seconds} s", GetType().Name, AfterFault.TotalSeconds);
                await Task.Delay(AfterFault, clock, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Leave(Func<Task> changed)
    {
        lock (gate)
        {
            watchers.Remove(changed);
            if (watchers.Count > 0 || watching is null) return;
            watching.Cancel();
            watching.Dispose();
            watching = null;
        }
    }

    private sealed class Watcher(SharedWatch shared, Func<Task> changed) : IDisposable
    {
        public void Dispose() => shared.Leave(changed);
    }
}
