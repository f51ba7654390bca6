using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Triggers a partition snapshot once replaying the journal would cost more than writing a snapshot.</summary>
internal sealed class SnapshotTrigger(Partition partition)
{
    private const int EntryCountThreshold = 1000;

    // Cost weights, in units of one event.
    private const int CostPerEntry = 20,
        CostPerJob = 8,
        CostPerOpenExecution = 6;

    private int entriesSinceSnapshot;
    private long eventsSinceSnapshot;
    private long replayCostThreshold;

    public void RecordEntry(object entry)
    {
        entriesSinceSnapshot++;
        if (entry is PartitionEvents some)
            eventsSinceSnapshot += some.Events.Length;
    }

    /// <summary>Returns true and resets the counters if a snapshot is due.</summary>
    public bool TryBeginSnapshot()
    {
        if (entriesSinceSnapshot < EntryCountThreshold && eventsSinceSnapshot < partition.Settings.SnapshotAfterEvents)
            return false;
        var written = eventsSinceSnapshot + (CostPerEntry * entriesSinceSnapshot);
        if (written < replayCostThreshold)
            return false;
        var snapshotCost =
            (CostPerJob * partition.Jobs.Count) + (CostPerOpenExecution * partition.Jobs.CountOpenExecutions());
        // Stagger the thresholds by partition, or equally busy partitions would all save in the same second.
        replayCostThreshold = (long)(snapshotCost * (1 + (partition.Index % 8 / 20.0)));
        if (written < replayCostThreshold)
            return false;
        entriesSinceSnapshot = 0;
        eventsSinceSnapshot = 0;
        replayCostThreshold = 0;
        return true;
    }
}
