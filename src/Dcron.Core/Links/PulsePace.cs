namespace Dcron.Core.Links;

/// <summary>Decides when a linked executor renews its execution lease. Renewals are the only cost of an idle link, so a longer lease makes thousands of links cheap.</summary>
/// <param name="seconds">The interval between renewals.</param>
public sealed class PulsePace(int seconds)
{
    private const int MaxSeconds = 10;
    private const int JumpMilliseconds = 50;

    private int left;
    private long toldOffset;

    /// <summary>Three renewals per lease period, so that one may be lost.</summary>
    public static int SecondsFor(TimeSpan lease) => (int)Math.Clamp(lease.TotalSeconds / 3, 1, MaxSeconds);

    /// <summary>Called each second. A clock jump is reported at once, because after a crash the reported clock determines which attempts may have started.</summary>
    /// <param name="stamp">Milliseconds on a monotonic clock.</param>
    public bool TakeDue(bool hasWarrant, DateTimeOffset now, long stamp)
    {
        var offset = now.ToUnixTimeMilliseconds() - stamp;
        if (--left > 0 && hasWarrant && Math.Abs(offset - toldOffset) < JumpMilliseconds) return false;
        (left, toldOffset) = (seconds, offset);
        return true;
    }
}
