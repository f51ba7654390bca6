namespace Dcron.Core.Links;

/// <summary>
/// When a linked executor asks for its warrant. Pulses are all that an idle link costs, so thousands of them are made cheap by a longer warrant.
/// </summary>
/// <param name="seconds">From one to the next.</param>
public sealed class PulsePace(int seconds)
{
    private const int MaxSeconds = 10;
    private const int JumpMilliseconds = 50;

    private int left;
    private long toldOffset;

    /// <summary>Three within a warrant, so that one may be lost.</summary>
    public static int SecondsFor(TimeSpan lease) => (int)Math.Clamp(lease.TotalSeconds / 3, 1, MaxSeconds);

    /// <summary>Asked each second. A clock that was set is told at once: after a crash it says what may have started.</summary>
    /// <param name="stamp">Milliseconds on a clock that nobody sets.</param>
    public bool TakeDue(bool hasWarrant, DateTimeOffset now, long stamp)
    {
        var offset = now.ToUnixTimeMilliseconds() - stamp;
        if (--left > 0 && hasWarrant && Math.Abs(offset - toldOffset) < JumpMilliseconds) return false;
        (left, toldOffset) = (seconds, offset);
        return true;
    }
}
