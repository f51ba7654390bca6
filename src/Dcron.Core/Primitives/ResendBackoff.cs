namespace Dcron.Core.Primitives;

/// <summary>Exponential backoff for resending unacknowledged messages, so that a lagging receiver is not flooded.
/// Jitter separates the senders that began to wait together. It resets when there is nothing to resend.</summary>
public sealed class ResendBackoff(TimeSpan initialBackoff, TimeSpan maxBackoff, Random random)
{
    public static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(2);

    /// <summary>The largest fraction by which a wait after a resend is shortened.</summary>
    private const double MaxJitter = 0.25;

    private readonly TimeSpan firstBackoff = initialBackoff;
    private TimeSpan currentBackoff = initialBackoff;

    public ResendBackoff(TimeSpan maxBackoff, Random random)
        : this(InitialBackoff, maxBackoff, random) { }

    public DateTimeOffset NextResendAt { get; private set; }

    public void ResetBackoff(DateTimeOffset now)
    {
        currentBackoff = firstBackoff;
        NextResendAt = now + firstBackoff;
    }

    /// <summary>Also true before the first wait, and after the clock was set back.</summary>
    public bool IsDue(DateTimeOffset now) => now.HasReachedDeadline(NextResendAt, currentBackoff);

    /// <summary>Starts the wait after a message was sent. The first wait is the shortest.</summary>
    public void RecordSend(DateTimeOffset now) => ScheduleNext(any: NextResendAt != default, now);

    /// <summary>Waits before the next try of a request that has failed.</summary>
    public Task WaitAsync(TimeProvider clock, CancellationToken cancel)
    {
        var now = clock.GetUtcNow();
        RecordSend(now);
        return Task.Delay(NextResendAt - now, clock, cancel);
    }

    /// <summary>Forgets all sends, so that the next one is due at once.</summary>
    public void Clear() => NextResendAt = default;

    /// <summary>Messages from before the returned time must be resent. Null if no resend is due yet.</summary>
    public DateTimeOffset? GetResendCutoff(DateTimeOffset now) => IsDue(now) ? now - currentBackoff : null;

    /// <param name="any">Whether anything was resent.</param>
    public void ScheduleNext(bool any, DateTimeOffset now)
    {
        if (!any)
        {
            ResetBackoff(now);
            return;
        }

        currentBackoff = currentBackoff * 2 < maxBackoff ? currentBackoff * 2 : maxBackoff;
        NextResendAt = now + (currentBackoff * (1 - (MaxJitter * random.NextDouble())));
    }
}
