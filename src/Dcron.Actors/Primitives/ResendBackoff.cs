namespace Dcron.Actors.Primitives;

/// <summary>Exponential backoff for resending unacknowledged messages, so that a lagging receiver is not flooded.
/// Jitter separates the senders that began to wait together. It resets when there is nothing to resend.</summary>
internal sealed class ResendBackoff(TimeSpan maxBackoff, Random random)
{
    public static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(2);

    /// <summary>The largest fraction by which a wait after a resend is shortened.</summary>
    private const double MaxJitter = 0.25;

    private TimeSpan currentBackoff = InitialBackoff;

    public DateTimeOffset NextResendAt { get; private set; }

    public void ResetBackoff(DateTimeOffset now)
    {
        currentBackoff = InitialBackoff;
        NextResendAt = now + InitialBackoff;
    }

    /// <summary>Messages from before the returned time must be resent. Null if no resend is due yet.</summary>
    public DateTimeOffset? GetResendCutoff(DateTimeOffset now) =>
        now.HasReachedDeadline(NextResendAt, currentBackoff) ? now - currentBackoff : null;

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
