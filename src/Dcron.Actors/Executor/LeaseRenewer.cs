using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Settings;
using Dcron.Runners;
using Dcron.Runners.Platform;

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
    Incarnation self,
    DcronSettings settings,
    Reloadable<NodeProfile?> profile,
    IBootClock bootClock,
    ILoggingAdapter log
)
{
    private static readonly TimeSpan LeaseWarningInterval = TimeSpan.FromSeconds(30);

    private readonly LeaseRenewalPacer pulses = new(
        peers.AreLinked ? LeaseRenewalPacer.GetIntervalSeconds(settings.Lease) : 1
    );
    private readonly RoundTrips roundTrips = new(bootClock);
    private DateTimeOffset warnAgainAt;

    public void OnPulse(Pulse pulse, Address from)
    {
        if (pulse.To != self)
            return;
        roundTrips.Record(from, pulse.Stamp);
        var hadLease = lease.IsValid;
        lease.Confirm(from, pulse.Stamp, pulse.Verdict);
        if (hadLease || !lease.IsValid)
            return;
        if (!peers.AreLocal)
            log.Info("Execution lease acquired: this node can start armed attempts.");
        starter.StartDue();
    }

    public void RequestLease(DateTimeOffset now, IActorRef executor)
    {
        var confirmers = peers.LeaseConfirmers();
        var joining = peers.JoiningConfirmers();
        var stamp = lease.BeginRequest([.. confirmers.Select(AddressOf)], [.. joining.Select(AddressOf)]);
        if (!pulses.TryBeginRenewal(lease.IsValid, now, stamp))
            return;
        var queued =
            (starter.CanStartAttempts ? ledger.AwaitingOverlap + ledger.AwaitingSlot : ledger.CountWaiting(now))
            + (crontabs.LocalPulse?.Queued ?? 0);
        var capacity = ledger.Capacity.Limit;
        var request = new PulseRequest(
            settings.NodeName,
            self,
            stamp,
            now,
            ledger.ArmedCount,
            crontabs.RunningOnNode,
            queued
        )
        {
            Capacity = capacity,
            MaxRequests = ledger.Capacity.Requests?.Limit ?? 0,
            RunningRequests = ledger.RequestSlotsInUse,
            InheritsAllVariables = runners.Rules.Inherited.IsUnrestricted,
            CouldAdopt = settings.Orphans != OrphanPolicy.Adopt && !settings.ShimProgram.IsEmpty,
            Adoptable =
                (adopter.CanHandOverCommands ? runners.Shims!.AdoptableCount : 0)
                + (crontabs.LocalPulse?.Adoptable ?? 0),
            ShimProblem = runners.Shims?.Problem ?? crontabs.LocalPulse?.ShimProblem,
            CrontabProblem = crontabs.Problem,
            Profile = peers.AreLinked ? profile.Value : null,
        };
        foreach (var directory in confirmers.Concat(joining))
            directory.Tell(request with { RoundTrip = roundTrips.ShortestTo(AddressOf(directory)) }, executor);
    }

    private static Address AddressOf(ICanTell directory) =>
        directory is ActorSelection selection ? selection.Anchor.Path.Address : ((IActorRef)directory).Path.Address;

    // Warns immediately, then twice a minute.
    public void WarnIfLeaseMissing(DateTimeOffset now)
    {
        if (!lease.IsMissing || ledger.ArmedCount == 0)
            warnAgainAt = DateTimeOffset.MinValue;
        else if (now >= warnAgainAt)
        {
            log.Warning(
                "No valid execution lease: too few scheduler nodes confirm this node. {0} armed attempts are on hold.",
                ledger.ArmedCount
            );
            warnAgainAt = now + LeaseWarningInterval;
        }
    }
}
