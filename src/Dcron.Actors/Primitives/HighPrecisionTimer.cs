namespace Dcron.Actors.Primitives;

/// <summary>A timer with a dedicated thread. The runtime's timers use the kernel's coarse clock, and so are up to 4 ms
/// late on Linux.</summary>
internal sealed class HighPrecisionTimer : ITimer
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMicroseconds(100);

    private readonly object gate = new();
    private readonly TimeProvider clock;
    private readonly Action callback;
    private long dueTimestamp = long.MaxValue;
    private long awaitedTimestamp = long.MaxValue;
    private bool disposed;

    private HighPrecisionTimer(TimeProvider clock, string threadName, Action callback)
    {
        this.clock = clock;
        this.callback = callback;
        new Thread(RunTimerLoop) { IsBackground = true, Name = threadName }.UnsafeStart();
    }

    /// <summary>Creates a stopped timer. Clocks other than the system clock need no thread.</summary>
    public static ITimer Create(TimeProvider clock, string threadName, Action callback) =>
        clock == TimeProvider.System
            ? new HighPrecisionTimer(clock, threadName, callback)
            : clock.CreateTimer(_ => callback(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    /// <param name="period">Must be infinite: the timer fires once per call.</param>
    public bool Change(TimeSpan dueTime, TimeSpan period)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(period, Timeout.InfiniteTimeSpan);
        lock (gate)
        {
            dueTimestamp =
                dueTime == Timeout.InfiniteTimeSpan
                    ? long.MaxValue
                    : clock.GetTimestamp() + (long)(dueTime.TotalSeconds * clock.TimestampFrequency);
            // A later due time needs no signal: the thread checks again when it wakes. An executor sets the same
            // instant after every result, and its timestamp varies by microseconds.
            if (dueTimestamp < awaitedTimestamp - (long)(Tolerance.TotalSeconds * clock.TimestampFrequency))
                Monitor.Pulse(gate);
            return !disposed;
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            disposed = true;
            Monitor.Pulse(gate);
        }
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private void RunTimerLoop()
    {
        while (WaitUntilDue())
            callback();
    }

    private bool WaitUntilDue()
    {
        lock (gate)
        {
            while (!disposed && clock.GetTimestamp() is var now && now < dueTimestamp)
            {
                awaitedTimestamp = dueTimestamp;
                Monitor.Wait(
                    gate,
                    dueTimestamp == long.MaxValue
                        ? Timeout.Infinite
                        : (int)Math.Ceiling(clock.GetElapsedTime(now, dueTimestamp).TotalMilliseconds)
                );
            }

            dueTimestamp = long.MaxValue;
            return !disposed;
        }
    }
}
