namespace Dcron.Actors.Executor;

/// <summary>Exponential backoff for resending unacknowledged results, so that a lagging scheduler is not flooded. It
/// resets when there is nothing to resend.</summary>
internal sealed class ReportResendBackoff
{
    public static readonly TimeSpan InitialBackoff = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(1);

    private TimeSpan currentBackoff = InitialBackoff;
    private DateTimeOffset nextRetryAt;

    /// <summary>Called after all results have been sent.</summary>
    public void ResetBackoff(DateTimeOffset now)
    {
        currentBackoff = InitialBackoff;
        nextRetryAt = now + InitialBackoff;
    }

    /// <summary>Results that ended before the returned time must be resent. Null if no retry is due yet.</summary>
    public DateTimeOffset? GetResendCutoff(DateTimeOffset now) =>
        now.HasReachedDeadline(nextRetryAt, currentBackoff) ? now - currentBackoff : null;

    /// <param name="any">Whether anything was resent.</param>
    public void ScheduleNext(bool any, DateTimeOffset now)
    {
        if (!any)
            currentBackoff = InitialBackoff;
        else
            currentBackoff = currentBackoff * 2 < MaxBackoff ? currentBackoff * 2 : MaxBackoff;
        nextRetryAt = now + currentBackoff;
    }
}
