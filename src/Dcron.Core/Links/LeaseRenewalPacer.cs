namespace Dcron.Core.Links;

/// <summary>Decides when a linked executor renews its execution lease. Renewals are the only cost of an idle link, so a
/// longer lease makes thousands of links cheap.</summary>
public sealed class LeaseRenewalPacer(int intervalSeconds)
{
    private const int MaxIntervalSeconds = 10;
    private const int ClockJumpThresholdMilliseconds = 50;

    private int secondsUntilRenewal;
    private long renewedAt;
    private long reportedClockOffset;

    /// <summary>Three renewals per lease period, so that one may be lost.</summary>
    public static int GetIntervalSeconds(TimeSpan lease) =>
        (int)Math.Clamp(lease.TotalSeconds / 3, 1, MaxIntervalSeconds);

    /// <summary>Called each second. A clock jump is reported at once, because after a crash the reported clock
    /// determines which attempts may have started.</summary>
    /// <param name="stamp">Milliseconds on a monotonic clock.</param>
    public bool TryBeginRenewal(bool hasLease, DateTimeOffset now, long stamp)
    {
        var offset = now.ToUnixTimeMilliseconds() - stamp;
        var isClockSteady = Math.Abs(offset - reportedClockOffset) < ClockJumpThresholdMilliseconds;
        // A busy node's ticks are late and merged, so counting them alone would stretch the interval.
        var isDue = --secondsUntilRenewal <= 0 || stamp - renewedAt >= intervalSeconds * 1000L;
        if (!isDue && hasLease && isClockSteady)
            return false;
        renewedAt = stamp;
        secondsUntilRenewal = intervalSeconds;
        reportedClockOffset = offset;
        return true;
    }
}
