namespace Akka.Persistence.Etcd.Lease;

/// <summary>
/// Tracks how long a lease is safely held: a fraction of its time-to-live, counted locally from before the granted
/// request was sent. Uses the larger of monotonic and wall-clock elapsed time, because Linux stops the monotonic clock
/// during suspend.
/// </summary>
/// <param name="timeToLive">How long etcd keeps the lease without a keep-alive.</param>
/// <param name="grantRequestedAt">The time just before the grant request was sent.</param>
internal sealed class LeaseValidity(TimeProvider clock, TimeSpan timeToLive, LeaseValidity.Instant grantRequestedAt)
{
    // The owner uses only this fraction of the time-to-live. The rest gives it time to stop before another owner can
    // acquire the lease.
    private const double UsableTimeToLiveFraction = 0.8;

    private Instant validFrom = grantRequestedAt;

    public TimeSpan TimeToLive => timeToLive;

    public bool IsExpired => RemainingTime <= TimeSpan.Zero;

    public TimeSpan RemainingTime
    {
        get
        {
            var from = Volatile.Read(ref validFrom);
            var monotonic = clock.GetElapsedTime(from.MonotonicTimestamp);
            var wall = clock.GetUtcNow() - from.WallClockTime;
            return (timeToLive * UsableTimeToLiveFraction) - (monotonic > wall ? monotonic : wall);
        }
    }

    public static Instant GetCurrentInstant(TimeProvider clock) => new(clock.GetTimestamp(), clock.GetUtcNow());

    /// <summary>Records a successful renewal whose request was sent after <paramref name="asked"/>.</summary>
    public void RecordRenewal(Instant asked) => Volatile.Write(ref validFrom, asked);

    internal sealed record Instant(long MonotonicTimestamp, DateTimeOffset WallClockTime);
}
