using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Settings;
using Dcron.Core.Executor;

namespace Dcron.Actors.Executor;

// Renews the execution lease. Each request also carries the node's load and problems.
internal sealed partial class ExecutorActor
{
    private void OnPulse(Pulse pulse)
    {
        if (pulse.To != self) return;
        roundTrips.Note(Sender.Path.Address, pulse.Stamp);
        var hadWarrant = lease.IsValid;
        lease.Confirm(Sender.Path.Address, pulse.Stamp, pulse.Word);
        if (hadWarrant || !lease.IsValid) return;
        if (!peers.AreLocal) log.Info("Execution lease acquired: this node can start armed attempts.");
        StartDue();
    }

    private void AskForWarrant(DateTimeOffset now)
    {
        var (confirmers, coming) = (peers.Confirmers(), peers.Coming());
        var stamp = lease.Ask([.. confirmers.Select(AddressOf)], [.. coming.Select(AddressOf)]);
        if (!pulses.TakeDue(lease.IsValid, now, stamp)) return;
        var queued = (MayDecide ? ledger.Held + ledger.AwaitingSlot : ledger.Waiting(now)) + (Relayed?.LocalPulse?.Queued ?? 0);
        var capacity = ledger.Capacity.Limit;
        var request = new PulseRequest(settings.NodeName, self, stamp, now, ledger.Armed, RunningOnNode, queued)
        {
            Capacity = capacity,
            MaxRequests = ledger.Capacity.Requests?.Limit ?? 0,
            RunningRequests = ledger.RequestSlotsInUse,
            InheritsAllVariables = runners.Rules.Inherited.IsUnrestricted,
            CouldAdopt = settings.Orphans != OrphanPolicy.Adopt && !settings.ShimProgram.IsEmpty,
            Adoptable = (MayLeaveCommands ? runners.Shims!.Adoptable : 0) + (Relayed?.LocalPulse?.Adoptable ?? 0),
            ShimProblem = runners.Shims?.Problem ?? Relayed?.LocalPulse?.ShimProblem,
            CrontabProblem = CrontabProblem,
            Profile = peers.AreLinked ? profile.Value : null,
        };
        foreach (var directory in confirmers.Concat(coming)) directory.Tell(request with { RoundTrip = roundTrips.ShortestTo(AddressOf(directory)) }, Self);
    }

    private static Address AddressOf(ICanTell directory) =>
        directory is ActorSelection selection ? selection.Anchor.Path.Address : ((IActorRef)directory).Path.Address;

    // Warns immediately, then twice a minute.
    private void WarnOfNoWarrant(DateTimeOffset now)
    {
        if (!lease.IsMissing || ledger.Armed == 0) warnAgainAt = DateTimeOffset.MinValue;
        else if (now >= warnAgainAt)
        {
            log.Warning("No valid execution lease: too few scheduler nodes confirm this node. {0} armed attempts are on hold.", ledger.Armed);
            warnAgainAt = now + WarnAgainAfter;
        }
    }
}
