namespace Dcron.Node;

/// <summary>Keeps the memory of a small, idle node low. The collector's settings are fixed when the process starts and
/// favor throughput, so such a node would keep the garbage of its start and add more for minutes between collections.
/// The managed heap of a busy or large node is left to the collector.</summary>
internal sealed class IdleMemoryTrimmer : IDisposable
{
    private const long MaxIdleAllocationBytes = 8 << 20;

    // This limit bounds the pause of a full collection.
    private const long MaxSmallHeapBytes = 32 << 20;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(20);

    // A collection pauses the node. Checks therefore follow a whole second at which few jobs are due: 7, 27 and 47.
    private static readonly TimeSpan CheckOffset = TimeSpan.FromSeconds(7.2);

    private readonly TimeProvider clock;
    private readonly Func<(long AllocatedBytes, long HeapBytes)> measure;
    private readonly Action<bool> collect;
    private readonly ITimer timer;
    private long lastAllocatedBytes;
    private bool hasCollectedFully;

    public IdleMemoryTrimmer(TimeProvider clock)
        : this(clock, Measure, Collect) { }

    /// <param name="measure">Returns the bytes allocated since the start, and those that survived the last
    /// collection.</param>
    /// <param name="collect">Its argument is true for a full collection.</param>
    internal IdleMemoryTrimmer(TimeProvider clock, Func<(long, long)> measure, Action<bool> collect)
    {
        this.clock = clock;
        this.measure = measure;
        this.collect = collect;
        timer = clock.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        ScheduleCheck();
    }

    public void Dispose() => timer.Dispose();

    private void Check()
    {
        var (allocatedBytes, heapBytes) = measure();
        if (allocatedBytes - lastAllocatedBytes <= MaxIdleAllocationBytes && heapBytes <= MaxSmallHeapBytes)
        {
            collect(!hasCollectedFully);
            hasCollectedFully = true;
        }

        // The JIT compiler, SQLite and compression leave freed memory in the native heap, also on a busy node.
        if (OperatingSystem.IsLinux())
            LibC.TrimNativeHeap();
        lastAllocatedBytes = allocatedBytes;
        ScheduleCheck();
    }

    // Waits at least half an interval, because even a busy node allocates little in a short time.
    private void ScheduleCheck()
    {
        var wait = CheckInterval - TimeSpan.FromTicks((clock.GetUtcNow() - CheckOffset).Ticks % CheckInterval.Ticks);
        timer.Change(wait < CheckInterval / 2 ? wait + CheckInterval : wait, Timeout.InfiniteTimeSpan);
    }

    private static (long, long) Measure()
    {
        var last = GC.GetGCMemoryInfo();
        return (GC.GetTotalAllocatedBytes(), last.HeapSizeBytes - last.FragmentedBytes);
    }

    private static void Collect(bool isFull)
    {
        var (generation, mode) = isFull ? (2, GCCollectionMode.Aggressive) : (1, GCCollectionMode.Forced);
        GC.Collect(generation, mode, blocking: true, compacting: true);
    }
}
