using Akka.Event;
using Akka.Persistence.Etcd.Client;

namespace Akka.Persistence.Etcd.Lease;

/// <summary>Renews a lease every third of its time-to-live, until it is released or lost.</summary>
internal sealed class HeldLease : IDisposable
{
    private readonly LeaseCalls calls;
    private readonly LeaseValidity time;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log;
    private readonly Action<HeldLease, Exception?> lost;
    private readonly CancellationTokenSource ended = new();

    /// <param name="lost">Called once, with the error that prevented renewal, or with null if etcd reports that the
    /// lease expired or has another owner.</param>
    public HeldLease(
        long id,
        LeaseCalls calls,
        LeaseValidity time,
        TimeProvider clock,
        ILoggingAdapter log,
        Action<HeldLease, Exception?> lost
    )
    {
        Id = id;
        this.calls = calls;
        this.time = time;
        this.clock = clock;
        this.log = log;
        this.lost = lost;
    }

    /// <summary>The id of the etcd lease.</summary>
    public long Id { get; }

    public bool IsValid => !ended.IsCancellationRequested && !time.IsExpired;

    public void Start() => _ = KeepAliveAsync(ended.Token);

    public void Dispose() => ended.Cancel();

    private async Task KeepAliveAsync(CancellationToken stop)
    {
        try
        {
            var cause = await RenewUntilLostAsync(stop);
            ended.Cancel();
            lost(this, cause);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The lease was released.
        }
    }

    private async Task<Exception?> RenewUntilLostAsync(CancellationToken stop)
    {
        var renewalInterval = time.TimeToLive / 3;
        var retryInterval = time.TimeToLive / 15;
        var pause = renewalInterval;
        Exception? cause = null;
        while (true)
        {
            await Task.Delay(ClampToZero(Min(pause, time.Remaining)), clock, stop);
            if (time.IsExpired)
                return cause
                    ?? new TimeoutException(
                        "this process was suspended, or the machine slept, for longer than the lease's time-to-live"
                    );

            var asked = LeaseValidity.Now(clock);
            using var late = new CancellationTokenSource(ClampToZero(Min(renewalInterval / 2, time.Remaining)), clock);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stop, late.Token);
            try
            {
                if (!await calls.KeepAliveAsync(Id, attempt.Token))
                    return null;
                time.Renew(asked);
                pause = renewalInterval;
                cause = null;
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // Catch everything: the owner must be notified of the loss when the time runs out.
                if (cause is null)
                    log.Warning("{0} Retrying for {1:0.0} s.", e.Message, time.Remaining.TotalSeconds);
                pause = retryInterval;
                cause = e;
            }
        }
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static TimeSpan ClampToZero(TimeSpan time) => time > TimeSpan.Zero ? time : TimeSpan.Zero;
}
