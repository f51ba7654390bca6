namespace Dcron.Core.Primitives;

/// <summary>The current time in whole milliseconds, the journal's precision, so that decisions stay the same after a
/// replay.</summary>
public static class Clock
{
    public static DateTimeOffset Now(this TimeProvider clock)
    {
        var now = clock.GetUtcNow();
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerMillisecond));
    }

    /// <summary>
    /// Whether a wait until <paramref name="at"/> is over. It also ends if more than <paramref name="longest"/>
    /// remains, which means that the clock was set back.
    /// </summary>
    public static bool HasReachedDeadline(this DateTimeOffset now, DateTimeOffset at, TimeSpan longest) =>
        now >= at || at - now > longest;
}
