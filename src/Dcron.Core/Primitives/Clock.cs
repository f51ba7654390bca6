namespace Dcron.Core.Primitives;

/// <summary>The present as the actors use it: what is decided by it must be the same after it went through the journal, which keeps milliseconds.</summary>
public static class Clock
{
    public static DateTimeOffset Now(this TimeProvider clock)
    {
        var now = clock.GetUtcNow();
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerMillisecond));
    }

    /// <summary>Whether a wait until <paramref name="at"/> is over, which was never longer than <paramref name="longest"/>: also when the clock has been put back meanwhile.</summary>
    public static bool Reaches(this DateTimeOffset now, DateTimeOffset at, TimeSpan longest) => now >= at || at - now > longest;
}
