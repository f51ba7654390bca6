namespace Dcron.Core.Primitives;

public static class Clock
{
    /// <summary>The interval of housekeeping that runs even while a node is idle.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1);

    // Jobs start on whole seconds, so ticks fall in between. Each process picks its own point, or all executors would
    // renew their leases together.
    private static readonly long TickOffsetMilliseconds =
        TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()
        - Environment.TickCount64
        - Random.Shared.Next(200, 700);

    /// <summary>The current time in whole milliseconds, the journal's precision, so that decisions stay the same after
    /// a replay.</summary>
    public static DateTimeOffset Now(this TimeProvider clock)
    {
        var now = clock.GetUtcNow();
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerMillisecond));
    }

    /// <summary>A monotonic time whose whole seconds are the housekeeping ticks.</summary>
    public static TimeSpan GetTickTime(this TimeProvider clock) =>
        clock.GetElapsedTime(0)
        + TimeSpan.FromMilliseconds(clock == TimeProvider.System ? TickOffsetMilliseconds % 1000 : 0);

    /// <summary>The wait until the next housekeeping tick. All timers that use it fire together, so an idle node wakes
    /// once a second instead of once for each timer.</summary>
    public static TimeSpan GetTimeUntilNextTick(this TimeProvider clock)
    {
        // The runtime's timers count on this coarse clock. Any finer one would spread them over several wake-ups.
        if (clock == TimeProvider.System)
            return TimeSpan.FromMilliseconds(1000 - ((Environment.TickCount64 + TickOffsetMilliseconds) % 1000));
        var oneSecond = clock.TimestampFrequency;
        return clock.GetElapsedTime(clock.GetTimestamp() % oneSecond, oneSecond);
    }

    /// <summary>Creates a timer that fires at every housekeeping tick.</summary>
    public static ITimer CreateTickTimer(this TimeProvider clock, Action onTick) =>
        clock.CreateTimer(_ => onTick(), null, clock.GetTimeUntilNextTick(), TickInterval);

    /// <summary>
    /// Whether a wait until <paramref name="at"/> is over. It also ends if more than <paramref name="longest"/>
    /// remains, which means that the clock was set back.
    /// </summary>
    public static bool HasReachedDeadline(this DateTimeOffset now, DateTimeOffset at, TimeSpan longest) =>
        now >= at || at - now > longest;
}
