namespace Dcron.Actors.Primitives;

/// <summary>A value that a configuration reload replaces while the node runs. Thread-safe.</summary>
public sealed class Reloadable<T>(T initialValue)
    where T : class?
{
    private readonly Lock gate = new();
    private readonly List<Subscription> subscriptions = [];
    private volatile T current = initialValue;

    public T Value => current;

    public void Set(T value)
    {
        lock (gate)
        {
            current = value;
            foreach (var subscription in subscriptions)
                subscription.OnValue(value);
        }
    }

    /// <summary>Calls <paramref name="onValue"/> with the current value, and then each new one, in order.</summary>
    public IDisposable Subscribe(Action<T> onValue)
    {
        lock (gate)
        {
            onValue(current);
            subscriptions.Add(new Subscription(this, onValue));
            return subscriptions[^1];
        }
    }

    private sealed class Subscription(Reloadable<T> source, Action<T> onValue) : IDisposable
    {
        public Action<T> OnValue => onValue;

        public void Dispose()
        {
            lock (source.gate)
                source.subscriptions.Remove(this);
        }
    }
}
