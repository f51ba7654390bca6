namespace Dcron.Application.Events;

/// <summary>A thread-safe ring buffer of sequentially numbered items. A slow reader never blocks writers or other
/// readers, and learns when it has missed items.</summary>
public class NumberedRing<T>(int capacity)
    where T : INumbered
{
    private readonly Lock gate = new();
    private readonly T[] ring = new T[capacity];
    private long lastSequenceNumber;
    private TaskCompletionSource itemsAddedSignal = CreateCompletionSource();

    public long LastSequenceNumber
    {
        get
        {
            lock (gate)
                return lastSequenceNumber;
        }
    }

    /// <param name="create">Creates the stored item from its number and the input.</param>
    public void Add<TInput>(IReadOnlyCollection<TInput> inputs, Func<long, TInput, T> create)
    {
        TaskCompletionSource waiting;
        lock (gate)
        {
            foreach (var one in inputs)
            {
                lastSequenceNumber++;
                ring[lastSequenceNumber % ring.Length] = create(lastSequenceNumber, one);
            }

            waiting = itemsAddedSignal;
            itemsAddedSignal = CreateCompletionSource();
        }

        waiting.TrySetResult();
    }

    /// <summary>Returns up to <paramref name="limit"/> items after <paramref name="number"/>.</summary>
    /// <param name="missed">Whether some of those items have already been overwritten.</param>
    /// <param name="changed">Completes when more items are added.</param>
    public IReadOnlyList<T> ReadAfter(long number, int limit, out bool missed, out Task changed)
    {
        lock (gate)
        {
            changed = itemsAddedSignal.Task;
            var first = Math.Max(1, lastSequenceNumber - ring.Length + 1);
            missed = number + 1 < first;
            var from = Math.Max(number + 1, first);
            var found = new List<T>();
            for (var n = from; n <= lastSequenceNumber && found.Count < limit; n++)
                found.Add(ring[n % ring.Length]);
            return found;
        }
    }

    private static TaskCompletionSource CreateCompletionSource() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>An item that knows its sequence number in a ring buffer.</summary>
public interface INumbered
{
    long Number { get; }
}
