namespace Dcron.Ui.Live;

/// <summary>A one-second timer that all pages share. It runs only while it has subscribers.</summary>
public sealed class Ticker(TimeProvider clock)
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly HashSet<Func<Task>> watchers = [];
    private ITimer? timer;

    /// <summary>Invokes the callback every second, until the result is disposed.</summary>
    public IDisposable Watch(Func<Task> tick)
    {
        lock (gate)
        {
            watchers.Add(tick);
            timer ??= clock.CreateTimer(_ => NotifyWatchers(), null, TickInterval, TickInterval);
        }

        return new Watcher(this, tick);
    }

    private void NotifyWatchers()
    {
        Func<Task>[] ticks;
        lock (gate)
            ticks = [.. watchers];
        foreach (var tick in ticks)
            _ = tick();
    }

    private void Unsubscribe(Func<Task> tick)
    {
        lock (gate)
        {
            watchers.Remove(tick);
            if (watchers.Count > 0)
                return;
            timer?.Dispose();
            timer = null;
        }
    }

    private sealed class Watcher(Ticker ticker, Func<Task> onTick) : IDisposable
    {
        public void Dispose() => ticker.Unsubscribe(onTick);
    }
}
