using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>Renews the execution lease with requests that also carry the node's load and problems.</summary>
internal sealed class LeaseRenewer(
    ExecutionLease lease,
    ExecutorLedger ledger,
    AttemptStarter starter,
    WorkAdopter adopter,
    ExecutorCrontabs crontabs,
    RunnerSet runners,
    IPeers peers,
    Incarnation ownIncarnation,
    DcronSettings settings,
    Reloadable<NodeProfile?> profile,
    IBootClock bootClock,
    ILoggingAdapter log
)
{
    private static readonly TimeSpan LeaseWarningInterval = TimeSpan.FromSeconds(30);

    private readonly LeaseRenewalPacer renewalPacer = new(
        peers.UsesLink ? LeaseRenewalPacer.GetIntervalSeconds(settings.LeaseDuration) : 1
    );
    private readonly RoundTrips roundTrips = new(bootClock);
    private DateTimeOffset nextWarningAt;

    public void OnLeaseConfirmation(Pulse pulse, Address from)
    {
        if (pulse.Recipient != ownIncarnation)
            return;
        roundTrips.Record(from, pulse.RequestBootClockMs);
        var hadLease = lease.IsValid;
        lease.RecordConfirmation(from, pulse.RequestBootClockMs, pulse.MembershipStatus);
        if (hadLease || !lease.IsValid)
            return;
        if (!peers.IsLocalPlannerOnly)
            log.Info("Execution lease acquired: this node can start armed attempts.");
        starter.StartDueAttempts();
    }

    public void RequestLease(DateTimeOffset now, IActorRef executor)
    {
        var confirmers = peers.GetLeaseConfirmers();
        var joining = peers.GetJoiningLeaseConfirmers();
        var stamp = lease.BeginRequest([.. confirmers.Select(AddressOf)], [.. joining.Select(AddressOf)]);
        if (!renewalPacer.TryBeginRenewal(lease.IsValid, now, stamp))
            return;
        var waiting = starter.CanStartAttempts
            ? ledger.BlockedByOverlapCount + ledger.AwaitingSlotCount
            : ledger.CountWaitingAttempts(now);
        var queued = waiting + (crontabs.LocalExecutorHeartbeat?.Queued ?? 0);
        var running = crontabs.RunningAttemptsOnNode;
        var request = new PulseRequest(
            settings.NodeName,
            ownIncarnation,
            stamp,
            now,
            ledger.ArmedCount,
            running,
            queued
        )
        {
            Capacity = ledger.Capacity.SlotLimit,
            MaxRequests = ledger.Capacity.RequestPoolCapacity?.SlotLimit ?? 0,
            RunningRequests = ledger.RequestSlotsInUse,
            InheritsAllVariables = runners.Rules.InheritedVariables.IsUnrestricted,
            CouldAdopt = settings.OrphanedCommandPolicy != OrphanPolicy.Adopt && !settings.ShimCommandLine.IsEmpty,
            Adoptable =
                (adopter.CanHandOverCommands ? runners.Shims!.AdoptableCommandCount : 0)
                + (crontabs.LocalExecutorHeartbeat?.Adoptable ?? 0),
            ShimProblem = runners.Shims?.Problem ?? crontabs.LocalExecutorHeartbeat?.ShimProblem,
            CrontabProblem = crontabs.CrontabProblem,
            Profile = peers.UsesLink ? profile.Value : null,
        };
        foreach (var directory in confirmers.Concat(joining))
        {
            var roundTrip = roundTrips.GetShortestRoundTrip(AddressOf(directory));
            directory.Tell(request with { RoundTrip = roundTrip }, executor);
        }
    }

    private static Address AddressOf(ICanTell directory) =>
        directory is ActorSelection selection ? selection.Anchor.Path.Address : ((IActorRef)directory).Path.Address;

    // Warns immediately, then twice a minute.
    public void WarnIfLeaseMissing(DateTimeOffset now)
    {
        if (!lease.IsRenewalOverdue || ledger.ArmedCount == 0)
            nextWarningAt = DateTimeOffset.MinValue;
        else if (now >= nextWarningAt)
        {
            log.Warning(
                "No valid execution lease: too few scheduler nodes confirm this node. {0} armed attempts are on hold.",
                ledger.ArmedCount
            );
            nextWarningAt = now + LeaseWarningInterval;
        }
    }
}
