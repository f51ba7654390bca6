using Akka.Actor;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Scheduler;

/// <summary>Enforces the concurrency limits that the active node configures, regardless of the standbys'.</summary>
internal sealed class SlotAllocator(
    SlotLimits limits,
    SchedulerState state,
    PartitionRouter partitions,
    TimeProvider clock
) : IDisposable
{
    private readonly SlotMeters meters = new();
    private SlotGrants? grants;
    private IDisposable? limitReloads;

    public SlotLimits Limits { get; private set; } = limits;

    // Created lazily, because the partition count is known only after recovery.
    private SlotGrants Grants => grants ??= new SlotGrants(Limits, state.Partitions);

    public void SubscribeToLimits(ActorSystem system, IActorRef self)
    {
        var reloaded = ReloadedSettings.For(system).Limits;
        Limits = reloaded.Value ?? Limits;
        limitReloads = reloaded.Subscribe(next =>
        {
            if (next is not null)
                self.Tell(new LimitsChanged(next), ActorRefs.NoSender);
        });
    }

    // As after a failover, the new queue grants nothing until every partition has reported what is running.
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
        // The partition reports everything again when it has the current limits.
        if (!ReferenceEquals(report.Limits, Limits))
            return;
        Grants.ApplyReport(report);
        GrantSlots();
        meters.UpdateGauges(Grants.Limits);
    }

    public void GrantSlots()
    {
        foreach (var (partition, granted) in Grants.TakeGrants(clock.Now()))
            partitions.All[partition].Tell(granted);
    }

    public QueueShown BuildQueueView(AskQueue asked) => Grants.BuildQueueView(asked, clock.Now());

    public void Dispose()
    {
        meters.Dispose();
        limitReloads?.Dispose();
    }
}
