using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Scheduler;

/// <summary>Enforces the concurrency limits that are configured on the active scheduler's node. The limits configured
/// on standby nodes are ignored.</summary>
internal sealed class SlotAllocator(
    SlotLimits limits,
    SchedulerState state,
    PartitionRouter partitions,
    TimeProvider clock
) : IDisposable
{
    private readonly SlotMeters meters = new();
    private SlotGrants? grants;
    private IDisposable? limitReloadSubscription;

    public SlotLimits Limits { get; private set; } = limits;

    // Created lazily, because the partition count is known only after recovery.
    private SlotGrants Grants => grants ??= new SlotGrants(Limits, state.PartitionCount);

    public void SubscribeToLimits(ActorSystem system, IActorRef self)
    {
        var reloaded = ReloadedSettings.For(system).ConcurrencyLimits;
        Limits = reloaded.Value ?? Limits;
        limitReloadSubscription = reloaded.Subscribe(next =>
        {
            if (next is not null)
                self.Tell(new LimitsChanged(next), ActorRefs.NoSender);
        });
    }

    // As after a failover, no slot is granted until all partitions report their running attempts.
    public void OnLimitsChanged(LimitsChanged changed)
    {
        if (ReferenceEquals(changed.Limits, Limits))
            return;
        Limits = changed.Limits;
        grants = null;
        partitions.TellAll(changed);
    }

    public void OnSlotsReported(SlotsReported report)
    {
        // Ignore a report for outdated limits: the partition resends everything for the new ones.
        if (!ReferenceEquals(report.Limits, Limits))
            return;
        Grants.ApplyReport(report);
        GrantSlots();
        meters.UpdateGauges(Grants.Limits);
    }

    public void GrantSlots()
    {
        foreach (var (partition, granted) in Grants.TakeGrants(clock.Now()))
            partitions.Partitions[partition].Tell(granted);
    }

    public QueueShown BuildQueueView(AskQueue asked) => Grants.BuildQueueView(asked, clock.Now());

    public void Dispose()
    {
        meters.Dispose();
        limitReloadSubscription?.Dispose();
    }
}
