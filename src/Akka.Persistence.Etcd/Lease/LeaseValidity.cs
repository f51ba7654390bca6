namespace Akka.Persistence.Etcd.Lease;

/// <summary>
/// Tracks how long a lease is safely held: a fraction of its time-to-live, counted locally from before the granted
/// request was sent. Uses the larger of monotonic and wall-clock elapsed time, because Linux stops the monotonic clock
/// during suspend.
/// </summary>
/// <param name="timeToLive">How long etcd keeps the lease without a keep-alive.</param>
/// <param name="asked">The time just before the grant request was sent.</param>
internal sealed class LeaseValidity(TimeProvider clock, TimeSpan timeToLive, LeaseValidity.Instant asked)
{
    // The remaining time-to-live lets the owner stop before another can acquire the lease.
    private const double SafeFraction = 0.8;

    private Instant granted = asked;

    public TimeSpan TimeToLive => timeToLive;

    public bool IsExpired => Remaining <= TimeSpan.Zero;

    public TimeSpan Remaining
    {
        get
        {
            var from = Volatile.Read(ref granted);
            var monotonic = clock.GetElapsedTime(from.Monotonic);
            var wall = clock.GetUtcNow() - from.Wall;
            return (timeToLive * SafeFraction) - (monotonic > wall ? monotonic : wall);
        }
    }

    public static Instant Now(TimeProvider clock) => new(clock.GetTimestamp(), clock.GetUtcNow());

    /// <summary>Records a successful renewal whose request was sent after <paramref name="asked"/>.</summary>
    public void Renew(Instant asked) => Volatile.Write(ref granted, asked);

    internal sealed record Instant(long Monotonic, DateTimeOffset Wall);
}
