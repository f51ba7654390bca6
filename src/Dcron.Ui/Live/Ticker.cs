namespace Dcron.Ui.Live;

/// <summary>One timer for all pages that show how time passes. It runs only while somebody looks.</summary>
public sealed class Ticker(TimeProvider clock)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly HashSet<Func<Task>> watchers = [];
    private ITimer? timer;

    /// <summary>Calls it each second until what is returned is disposed of.</summary>
    public IDisposable Watch(Func<Task> tick)
    {
        lock (gate)
        {
            watchers.Add(tick);
            timer ??= clock.CreateTimer(_ => Beat(), null, Second, Second);
        }

        return new Watcher(this, tick);
    }

    private void Beat()
    {
        Func<Task>[] ticks;
        lock (gate) ticks = [.. watchers];
        foreach (var tick in ticks) _ = tick();
    }

    private void Leave(Func<Task> tick)
    {
        lock (gate)
        {
            watchers.Remove(tick);
            if (watchers.Count > 0) return;
            timer?.Dispose();
            timer = null;
        }
    }

    private sealed class Watcher(Ticker ticker, Func<Task> tick) : IDisposable
    {
        public void Dispose() => ticker.Leave(tick);
    }
}
