namespace Akka.Persistence.Etcd.Lease;

/// <summary>Renews a lease every third of its time-to-live, until it is released or lost.</summary>
/// <param name="onLost">Called once, with the error that prevented renewal, or with null if etcd reports that the
/// lease expired or has another owner.</param>
internal sealed class HeldLease(
    long id,
    LeaseCalls calls,
    LeaseValidity validity,
    TimeProvider clock,
    ILoggingAdapter log,
    Action<HeldLease, Exception?> onLost
) : IDisposable
{
    private readonly CancellationTokenSource renewalCancellation = new();

    /// <summary>The id of the etcd lease.</summary>
    public long Id { get; } = id;

    public bool IsValid => !renewalCancellation.IsCancellationRequested && !validity.IsExpired;

    public void StartRenewing() => _ = KeepAliveAsync(renewalCancellation.Token);

    public void Dispose() => renewalCancellation.Cancel();

    private async Task KeepAliveAsync(CancellationToken stop)
    {
        try
        {
            var cause = await RenewUntilLostAsync(stop);
            renewalCancellation.Cancel();
            onLost(this, cause);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The lease was released.
        }
    }

    private async Task<Exception?> RenewUntilLostAsync(CancellationToken stop)
    {
        const string Suspended =
            "this process was suspended, or the machine slept, for longer than the lease's time-to-live";
        var renewalInterval = validity.TimeToLive / 3;
        var retryInterval = validity.TimeToLive / 15;
        var pause = renewalInterval;
        Exception? cause = null;
        while (true)
        {
            await Task.Delay(LimitToRemainingTime(pause), clock, stop);
            if (validity.IsExpired)
                return cause ?? new TimeoutException(Suspended);

            var asked = LeaseValidity.GetCurrentInstant(clock);
            using var late = new CancellationTokenSource(LimitToRemainingTime(renewalInterval / 2), clock);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
            try
            {
                if (!await calls.KeepAliveAsync(Id, attempt.Token))
                    return null;
                validity.RecordRenewal(asked);
                pause = renewalInterval;
                cause = null;
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // Catch everything: the owner must be notified of the loss when the time runs out.
                if (cause is null)
                    log.Warning("{0} Retrying for {1:0.0} s.", e.Message, validity.RemainingTime.TotalSeconds);
                pause = retryInterval;
                cause = e;
            }
        }
    }

    private TimeSpan LimitToRemainingTime(TimeSpan duration) =>
        TimeSpan.FromTicks(Math.Max(0, Math.Min(duration.Ticks, validity.RemainingTime.Ticks)));
}
