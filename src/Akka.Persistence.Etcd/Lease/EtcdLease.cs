using Akka.Actor;
using Akka.Coordination;
using Akka.Event;
using Akka.Persistence.Etcd.Client;
using Grpc.Core;
using Mvccpb;

namespace Akka.Persistence.Etcd.Lease;

/// <summary>
/// An Akka.Coordination lease, stored as an etcd key attached to an etcd lease. It is renewed every third of its
/// time-to-live. If renewal fails, the owner is notified before another can acquire it. Owners are identified by name
/// only, so a process that restarts under the same name reacquires the lease immediately.
/// </summary>
public sealed class EtcdLease : Coordination.Lease
{
    /// <summary>The configuration path that selects this lease implementation.</summary>
    internal const string Path = "akka.coordination.lease.etcd";

    private const int MaxPutAttempts = 5;

    private readonly LeaseCalls calls;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log;
    private readonly SemaphoreSlim operationLock = new(1);

    private HeldLease? held;
    private Action<Exception?>? onLost;

    // Set even if the acquisition's response was lost, so that Release can still revoke it.
    private long? lastGranted;

    /// <summary>
    /// Called by Akka.Coordination, which finds the class at <c>akka.coordination.lease.etcd.lease-class</c>.
    /// </summary>
    public EtcdLease(LeaseSettings settings, ExtendedActorSystem system)
        : this(
            settings,
            EtcdPersistence.Get(system),
            Logging.GetLogger(system, typeof(EtcdLease)),
            TimeProvider.System
        ) => system.RegisterOnTermination(() => held?.Dispose());

    internal EtcdLease(LeaseSettings settings, EtcdPersistence etcd, ILoggingAdapter log, TimeProvider clock)
        : base(settings)
    {
        if (TimeToLive < TimeSpan.FromSeconds(1))
            throw new ArgumentException(
                $"heartbeat-timeout of lease '{settings.LeaseName}' is {TimeToLive.TotalSeconds} s: etcd requires "
                    + "whole seconds, at least 2.",
                nameof(settings)
            );
        var access = etcd.GetAccess(Path, settings.LeaseConfig);
        calls = new LeaseCalls(
            access.Connection,
            access.Keys.Lease(settings.LeaseName),
            settings.LeaseName,
            settings.OwnerName
        );
        this.log = log;
        this.clock = clock;
    }

    private TimeSpan TimeToLive => Settings.TimeoutSettings.HeartbeatTimeout;

    /// <inheritdoc/>
    public override Task<bool> Acquire() => Acquire(_ => { });

    /// <inheritdoc/>
    /// <exception cref="LeaseTimeoutException">etcd did not answer within <c>lease-operation-timeout</c>.</exception>
    /// <exception cref="LeaseException">etcd rejected the request.</exception>
    public override Task<bool> Acquire(Action<Exception> leaseLostCallback) =>
        RunExclusivelyAsync("acquired", async stop =>
        {
            if (held is not { IsValid: true })
                return await AcquireAsync(leaseLostCallback!, stop);
            onLost = leaseLostCallback!;
            return true;
        });

    /// <summary>
    /// Releases the lease, so that another owner can acquire it immediately. Also returns true if it was not held.
    /// </summary>
    /// <exception cref="LeaseTimeoutException">etcd did not respond in time. The lease is no longer held, and becomes
    /// available after its time-to-live.</exception>
    /// <exception cref="LeaseException">etcd rejected the request.</exception>
    public override Task<bool> Release() => RunExclusivelyAsync("released", async stop =>
        {
            StopRenewing();
            if (lastGranted is { } granted)
                await calls.RevokeAsync("Release", granted, stop);
            lastGranted = null;
            return true;
        });

    /// <inheritdoc/>
    public override bool CheckLease() => Volatile.Read(ref held) is { IsValid: true };

    private async Task<bool> AcquireAsync(Action<Exception?> callback, CancellationToken stop)
    {
        StopRenewing();
        var holder = await calls.GetHolderAsync(stop);
        if (holder is not null && !calls.IsOwn(holder))
            return false;

        var asked = LeaseValidity.Now(clock);
        var lease = await calls.GrantAsync(TimeToLive, stop);
        lastGranted = lease.ID;
        var time = new LeaseValidity(clock, TimeSpan.FromSeconds(lease.TTL), asked);
        if (!await TryClaimKeyAsync(holder, lease.ID, stop))
        {
            await calls.RevokeAsync("Acquire", lease.ID, stop);
            lastGranted = null;
            return false;
        }

        if (time.IsExpired)
            throw new LeaseTimeoutException(
                $"Lease '{Settings.LeaseName}' may already have expired: etcd took longer than its time-to-live of {lease.TTL} s to grant it."
            );
        onLost = callback;
        var holding = new HeldLease(lease.ID, calls, time, clock, log, HandleLoss);
        Volatile.Write(ref held, holding);
        holding.Start();
        return true;
    }

    // A key with this owner's name predates a restart: take it over and revoke its etcd lease.
    private async Task<bool> TryClaimKeyAsync(KeyValue? seen, long leaseId, CancellationToken stop)
    {
        for (var attempt = 0; attempt < MaxPutAttempts; attempt++)
        {
            if (await calls.PutAsync(seen, leaseId, stop) is not { } now)
            {
                if (seen is { Lease: not 0 })
                    await calls.RevokeAsync("Acquire", seen.Lease, stop);
                return true;
            }

            seen = now.ModRevision == 0 ? null : now;
            if (seen is not null && !calls.IsOwn(seen))
                return false;
        }

        return false;
    }

    private void StopRenewing()
    {
        held?.Dispose();
        Volatile.Write(ref held, null);
    }

    private void HandleLoss(HeldLease lost, Exception? cause)
    {
        if (Interlocked.CompareExchange(ref held, null, lost) != lost)
            return;
        log.Warning(
            "Lease '{0}' held by '{1}' was lost. {2}",
            Settings.LeaseName,
            Settings.OwnerName,
            cause?.Message ?? "It expired or was revoked in etcd, or another owner acquired it."
        );
        EtcdMetrics.LostLeases.Add(1);
        try
        {
            onLost?.Invoke(cause);
        }
        catch (Exception e)
        {
            log.Error(e, "The lease-lost callback for '{0}' failed", Settings.LeaseName);
        }
    }

    private async Task<bool> RunExclusivelyAsync(string done, Func<CancellationToken, Task<bool>> work)
    {
        var timeout = Settings.TimeoutSettings.OperationTimeout;
        using var late = new CancellationTokenSource(timeout, clock);
        try
        {
            await operationLock.WaitAsync(late.Token);
            try
            {
                return await work(late.Token);
            }
            finally
            {
                operationLock.Release();
            }
        }
        catch (Exception e) when (late.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            throw new LeaseTimeoutException(
                $"Lease '{Settings.LeaseName}' could not be {done} by '{Settings.OwnerName}': etcd did not respond within lease-operation-timeout "
                    + $"({timeout.TotalSeconds:0.#} s). Check that a majority of the etcd members are running "
                    + "and that akka.persistence.etcd.endpoints lists them.",
                e
            );
        }
        catch (EtcdException e)
        {
            throw new LeaseException(e.Message, e);
        }
    }
}
