namespace Dcron.Core.Links;

/// <summary>Decides when a linked executor renews its execution lease. Renewals are the only cost of an idle link, so a
/// longer lease makes thousands of links cheap.</summary>
public sealed class LeaseRenewalPacer(int seconds)
{
    private const int MaxSeconds = 10;
    private const int ClockJumpMilliseconds = 50;

    private int secondsLeft;
    private long reportedClockOffset;

    /// <summary>Three renewals per lease period, so that one may be lost.</summary>
    public static int GetIntervalSeconds(TimeSpan lease) => (int)Math.Clamp(lease.TotalSeconds / 3, 1, MaxSeconds);

    /// <summary>
    /// Called each second. A clock jump is reported at once, because after a crash the reported clock determines which
    /// attempts may have started.
    /// </summary>
    /// <param name="stamp">Milliseconds on a monotonic clock.</param>
    public bool TryBeginRenewal(bool hasLease, DateTimeOffset now, long stamp)
    {
        var offset = now.ToUnixTimeMilliseconds() - stamp;
        if (--secondsLeft > 0 && hasLease && Math.Abs(offset - reportedClockOffset) < ClockJumpMilliseconds)
            return false;
        secondsLeft = seconds;
        reportedClockOffset = offset;
        return true;
    }
}
