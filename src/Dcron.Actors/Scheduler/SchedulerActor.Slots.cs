using Akka.Actor;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Scheduler;

// Concurrency limits. The active node's configuration applies, regardless of the standbys'.
internal sealed partial class SchedulerActor
{
    private readonly SlotMeters meters = new();
    private SlotLimits limits;
    private SlotGrants? grants;
    private IDisposable? limitReloads;

    // Created lazily, because the partition count is known only after recovery.
    private SlotGrants Slots => grants ??= new SlotGrants(limits, state.Partitions);

    private void SubscribeToLimits()
    {
        var self = Self;
        var reloaded = ReloadedSettings.For(Context.System).Limits;
        limits = reloaded.Value ?? limits;
        limitReloads = reloaded.Subscribe(next =>
        {
            if (next is not null)
                self.Tell(new LimitsChanged(next), ActorRefs.NoSender);
        });
    }

    // As after a failover, the new queue grants nothing until every partition has reported what is running.
    private void OnLimitsChanged(LimitsChanged changed)
    {
        if (ReferenceEquals(changed.Limits, limits))
            return;
        limits = changed.Limits;
        grants = null;
        TellPartitions(changed);
    }

    private void OnSlotsReported(SlotsReported report)
    {
        // The partition reports everything again when it has the current limits.
        if (!ReferenceEquals(report.Limits, limits))
            return;
        Slots.ApplyReport(report);
        GrantSlots();
        meters.UpdateGauges(Slots.Limits);
    }

    private void GrantSlots()
    {
        foreach (var (partition, granted) in Slots.TakeGrants(clock.Now()))
            partitions[partition].Tell(granted);
    }
}
