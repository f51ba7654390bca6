using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

// Renews the execution lease. Each request also carries the node's load and problems.
internal sealed partial class ExecutorActor
{
    private void OnPulse(Pulse pulse)
    {
        if (pulse.To != self)
            return;
        roundTrips.Record(Sender.Path.Address, pulse.Stamp);
        var hadLease = lease.IsValid;
        lease.Confirm(Sender.Path.Address, pulse.Stamp, pulse.Verdict);
        if (hadLease || !lease.IsValid)
            return;
        if (!peers.AreLocal)
            log.Info("Execution lease acquired: this node can start armed attempts.");
        StartDue();
    }

    private void RequestLease(DateTimeOffset now)
    {
        var confirmers = peers.LeaseConfirmers();
        var joining = peers.JoiningConfirmers();
        var stamp = lease.BeginRequest([.. confirmers.Select(AddressOf)], [.. joining.Select(AddressOf)]);
        if (!pulses.TryBeginRenewal(lease.IsValid, now, stamp))
            return;
        var queued =
            (CanStartAttempts ? ledger.AwaitingOverlap + ledger.AwaitingSlot : ledger.CountWaiting(now))
            + (RelayedCrontabs?.LocalPulse?.Queued ?? 0);
        var capacity = ledger.Capacity.Limit;
        var request = new PulseRequest(settings.NodeName, self, stamp, now, ledger.ArmedCount, RunningOnNode, queued)
        {
            Capacity = capacity,
            MaxRequests = ledger.Capacity.Requests?.Limit ?? 0,
            RunningRequests = ledger.RequestSlotsInUse,
            InheritsAllVariables = runners.Rules.Inherited.IsUnrestricted,
            CouldAdopt = settings.Orphans != OrphanPolicy.Adopt && !settings.ShimProgram.IsEmpty,
            Adoptable =
                (CanHandOverCommands ? runners.Shims!.AdoptableCount : 0)
                + (RelayedCrontabs?.LocalPulse?.Adoptable ?? 0),
            ShimProblem = runners.Shims?.Problem ?? RelayedCrontabs?.LocalPulse?.ShimProblem,
            CrontabProblem = CrontabProblem,
            Profile = peers.AreLinked ? profile.Value : null,
        };
        foreach (var directory in confirmers.Concat(joining))
            directory.Tell(request with { RoundTrip = roundTrips.ShortestTo(AddressOf(directory)) }, Self);
    }

    private static Address AddressOf(ICanTell directory) =>
        directory is ActorSelection selection ? selection.Anchor.Path.Address : ((IActorRef)directory).Path.Address;

    // Warns immediately, then twice a minute.
    private void WarnIfLeaseMissing(DateTimeOffset now)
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
