using Akka.Actor;
using Akka.Coordination;
using Akka.Persistence.Etcd.Client;
using Grpc.Core;
using Mvccpb;

namespace Akka.Persistence.Etcd.Lease;

/// <summary>An Akka.Coordination lease, stored as an etcd key attached to an etcd lease. It is renewed every third of
/// its time-to-live. If renewal fails, the owner is notified before another can acquire it. Owners are identified by
/// name only, so a process that restarts under the same name reacquires the lease immediately.</summary>
public sealed class EtcdLease : Coordination.Lease
{
    /// <summary>The configuration path that selects this lease implementation.</summary>
    internal const string ConfigPath = "akka.coordination.lease.etcd";

    private const int MaxPutAttempts = 5;

    private readonly LeaseCalls leaseCalls;
    private readonly TimeProvider clock;
    private readonly ILoggingAdapter log;
    private readonly SemaphoreSlim operationLock = new(1);

    private HeldLease? heldLease;
    private Action<Exception?>? onLeaseLost;

    // Set even if the acquisition's response was lost, so that Release can still revoke it.
    private long? lastGrantedLeaseId;

    /// <summary>Called by Akka.Coordination, which finds the class at
    /// <c>akka.coordination.lease.etcd.lease-class</c>.</summary>
    public EtcdLease(LeaseSettings settings, ExtendedActorSystem system)
        : this(
            settings,
            EtcdPersistence.Get(system),
            Logging.GetLogger(system, typeof(EtcdLease)),
            TimeProvider.System
        ) => system.RegisterOnTermination(() => heldLease?.Dispose());

    internal EtcdLease(LeaseSettings settings, EtcdPersistence etcd, ILoggingAdapter log, TimeProvider clock)
        : base(settings)
    {
        if (TimeToLive < TimeSpan.FromSeconds(1))
            throw new ArgumentException(
                $"heartbeat-timeout of lease '{settings.LeaseName}' is {TimeToLive.TotalSeconds} s: etcd requires "
                    + "whole seconds, at least 2.",
                nameof(settings)
            );
        var access = etcd.GetAccess(ConfigPath, settings.LeaseConfig);
        var key = access.Keys.LeaseKey(settings.LeaseName);
        leaseCalls = new LeaseCalls(access.Connection, key, settings.LeaseName, settings.OwnerName);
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
            if (heldLease is not { IsValid: true })
                return await AcquireAsync(leaseLostCallback!, stop);
            onLeaseLost = leaseLostCallback!;
            return true;
        });

    /// <summary>Releases the lease, so that another owner can acquire it immediately. Also returns true if it was not
    /// held.</summary>
    /// <exception cref="LeaseTimeoutException">etcd did not respond in time. The lease is no longer held, and becomes
    /// available after its time-to-live.</exception>
    /// <exception cref="LeaseException">etcd rejected the request.</exception>
    public override Task<bool> Release() => RunExclusivelyAsync("released", async stop =>
        {
            StopRenewing();
            if (lastGrantedLeaseId is { } granted)
                await leaseCalls.RevokeAsync("Release", granted, stop);
            lastGrantedLeaseId = null;
            return true;
        });

    /// <inheritdoc/>
    public override bool CheckLease() => Volatile.Read(ref heldLease) is { IsValid: true };

    private async Task<bool> AcquireAsync(Action<Exception?> callback, CancellationToken stop)
    {
        StopRenewing();
        var holder = await leaseCalls.GetHolderAsync(stop);
        if (holder is not null && !leaseCalls.IsHeldByThisOwner(holder))
            return false;

        var asked = LeaseValidity.GetCurrentInstant(clock);
        var lease = await leaseCalls.GrantAsync(TimeToLive, stop);
        lastGrantedLeaseId = lease.ID;
        var time = new LeaseValidity(clock, TimeSpan.FromSeconds(lease.TTL), asked);
        if (!await TryClaimKeyAsync(holder, lease.ID, stop))
        {
            await leaseCalls.RevokeAsync("Acquire", lease.ID, stop);
            lastGrantedLeaseId = null;
            return false;
        }

        if (time.IsExpired)
            throw new LeaseTimeoutException(
                $"Lease '{Settings.LeaseName}' may already have expired: etcd took longer than its time-to-live of {lease.TTL} s to grant it."
            );
        onLeaseLost = callback;
        var holding = new HeldLease(lease.ID, leaseCalls, time, clock, log, HandleLeaseLost);
        Volatile.Write(ref heldLease, holding);
        holding.StartRenewing();
        return true;
    }

    // A key with this owner's name predates a restart: take it over and revoke its etcd lease.
    private async Task<bool> TryClaimKeyAsync(KeyValue? seen, long leaseId, CancellationToken stop)
    {
        for (var attempt = 0; attempt < MaxPutAttempts; attempt++)
        {
            if (await leaseCalls.CompareAndSwapOwnerAsync(seen, leaseId, stop) is not { } now)
            {
                if (seen is { Lease: not 0 })
                    await leaseCalls.RevokeAsync("Acquire", seen.Lease, stop);
                return true;
            }

            seen = now.ModRevision == 0 ? null : now;
            if (seen is not null && !leaseCalls.IsHeldByThisOwner(seen))
                return false;
        }

        return false;
    }

    private void StopRenewing()
    {
        heldLease?.Dispose();
        Volatile.Write(ref heldLease, null);
    }

    private void HandleLeaseLost(HeldLease lost, Exception? cause)
    {
        if (Interlocked.CompareExchange(ref heldLease, null, lost) != lost)
            return;
        var reason = cause?.Message ?? "It expired or was revoked in etcd, or another owner acquired it.";
        log.Warning("Lease '{0}' held by '{1}' was lost. {2}", Settings.LeaseName, Settings.OwnerName, reason);
        EtcdMetrics.LostLeases.Add(1);
        try
        {
            onLeaseLost?.Invoke(cause);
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
