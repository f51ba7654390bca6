namespace Dcron.Node;

/// <summary>Collects a busy node's young garbage late in each second, when nothing is due. Left alone, the collector
/// runs when most is allocated, which is while jobs start, and its pause delays them all.</summary>
internal sealed class CollectionPacer : IDisposable
{
    /// <summary>Below this rate, collections are rare and short.</summary>
    internal const long BusyBytesPerSecond = 8 << 20;

    // Shorter activity is a burst, whose starts fill whole seconds.
    private const int SteadyLoadSeconds = 4;

    // Most results have arrived by then, and even a long pause ends before the next due time.
    private static readonly TimeSpan OffsetInSecond = TimeSpan.FromMilliseconds(750);

    private readonly TimeProvider clock;
    private readonly Func<long> getAllocatedBytes;
    private readonly ITimer collectionTimer;
    private readonly ITimer tickTimer;
    private long lastAllocatedBytes;
    private volatile int busySeconds;

    public CollectionPacer(TimeProvider clock)
        : this(
            clock,
            () => GC.GetTotalAllocatedBytes(),
            generation => GC.Collect(generation, GCCollectionMode.Forced, blocking: false)
        ) { }

    /// <param name="collect">Its argument is the generation.</param>
    internal CollectionPacer(TimeProvider clock, Func<long> getAllocatedBytes, Action<int> collect)
    {
        this.clock = clock;
        this.getAllocatedBytes = getAllocatedBytes;
        collectionTimer = clock.CreateTimer(
            _ => collect(busySeconds == 0 ? 1 : 0),
            null,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan
        );
        tickTimer = clock.CreateTickTimer(ScheduleIfNeeded);
    }

    public void Dispose()
    {
        tickTimer.Dispose();
        collectionTimer.Dispose();
    }

    private void ScheduleIfNeeded()
    {
        var allocatedBytes = getAllocatedBytes();
        var isBusy =
            allocatedBytes - Interlocked.Exchange(ref lastAllocatedBytes, allocatedBytes) >= BusyBytesPerSecond;
        // This includes the arming of a burst, which then starts with empty young generations.
        var hasActivityEnded = !isBusy && busySeconds > 0;
        busySeconds = isBusy ? Math.Min(busySeconds + 1, SteadyLoadSeconds) : 0;
        if (!hasActivityEnded && busySeconds < SteadyLoadSeconds)
            return;
        var sinceOffset = (clock.GetUtcNow() - OffsetInSecond).Ticks % TimeSpan.TicksPerSecond;
        collectionTimer.Change(TimeSpan.FromTicks(TimeSpan.TicksPerSecond - sinceOffset), Timeout.InfiniteTimeSpan);
    }
}
