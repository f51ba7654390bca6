namespace Dcron.Actors.Executor;

/// <summary>Exponential backoff for resending unacknowledged results, so that a lagging scheduler is not flooded. It resets when there is nothing to resend.</summary>
internal sealed class ReportRetry
{
    public static readonly TimeSpan First = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private TimeSpan wait = First;
    private DateTimeOffset at;

    /// <summary>Resets the backoff after everything has been sent.</summary>
    public void Restart(DateTimeOffset now) => (wait, at) = (First, now + First);

    /// <summary>Results that ended before the returned time must be resent. Null if no retry is due yet.</summary>
    public DateTimeOffset? EndedBefore(DateTimeOffset now) => now.Reaches(at, wait) ? now - wait : null;

    /// <param name="any">Whether anything was resent.</param>
    public void Done(bool any, DateTimeOffset now)
    {
        if (!any) wait = First;
        else wait = wait * 2 < Longest ? wait * 2 : Longest;
        at = now + wait;
    }
}
