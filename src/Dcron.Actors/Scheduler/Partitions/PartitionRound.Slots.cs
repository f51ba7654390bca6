namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private readonly List<JobSlots> slots = [];
    private long lastAppliedGrant;
    private bool reportsAllSlots;

    /// <summary>The slot report to send once the round is durable, if any.</summary>
    public SlotsReported? SlotReport
    {
        get
        {
            var limits = partition.Slots.Limits;
            if (reportsAllSlots)
                return new SlotsReported(
                    partition.Index,
                    partition.StartSequenceNr,
                    lastAppliedGrant,
                    [.. partition.Slots.Reported]
                )
                {
                    Limits = limits,
                };
            if (slots.Count > 0 || lastAppliedGrant > 0)
                return new SlotsReported(partition.Index, Began: null, lastAppliedGrant, [.. slots])
                {
                    Limits = limits,
                };
            return null;
        }
    }

    /// <summary>Places the attempts that were granted a slot. Those that cannot be placed wait again.</summary>
    private void HandleSlotsGranted(SlotsGranted granted)
    {
        lastAppliedGrant = granted.Number;
        foreach (var attempt in granted.Attempts)
            partition.Slots.Grant(attempt);
        PlanDueJobs(granted.Attempts.Select(a => a.Execution.Job).Distinct().ToList());
        partition.Slots.ClearGrants();
    }

    private void TrackSlotChanges(JobId id, JobState? after)
    {
        if (!partition.Slots.IsInUse)
            return;
        if (
            partition.Slots.UpdateUsage(
                id,
                after,
                context,
                isSuspended: partition.Quarantine.FaultOf(id) is not null
            ) is
            { } changed
        )
            slots.Add(changed);
    }
}
