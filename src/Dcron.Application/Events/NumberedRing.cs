namespace Dcron.Application.Events;

/// <summary>
/// The last things of a kind, numbered in the order in which they came. Readers go at their own pace: one that is slow costs nobody anything,
/// and is told that it missed some when it falls behind by more than the ring holds. Safe for many threads.
/// </summary>
public class NumberedRing<T>(int capacity)
    where T : INumbered
{
    private readonly Lock gate = new();
    private readonly T[] ring = new T[capacity];
    private long last;
    private TaskCompletionSource more = NewSignal();

    public long Last
    {
        get { lock (gate) return this.last; }
    }

    /// <param name="make">Makes what is kept of the number and of what came.</param>
    public void Add<TCome>(IReadOnlyCollection<TCome> come, Func<long, TCome, T> make)
    {
        TaskCompletionSource waiting;
        lock (gate)
        {
            foreach (var one in come)
            {
                this.last++;
                ring[this.last % ring.Length] = make(this.last, one);
            }

            (waiting, more) = (more, NewSignal());
        }

        waiting.TrySetResult();
    }

    /// <summary>What came after <paramref name="number"/>, at most <paramref name="limit"/>.</summary>
    /// <param name="missed">Some after it are not in the ring any more.</param>
    /// <param name="changed">Ends when there are others.</param>
    public IReadOnlyList<T> After(long number, int limit, out bool missed, out Task changed)
    {
        lock (gate)
        {
            changed = more.Task;
            var first = Math.Max(1, this.last - ring.Length + 1);
            missed = number + 1 < first;
            var from = Math.Max(number + 1, first);
            var found = new List<T>();
            for (var n = from; n <= this.last && found.Count < limit; n++) found.Add(ring[n % ring.Length]);
            return found;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>It knows its place in a ring.</summary>
public interface INumbered
{
    long Number { get; }
}
