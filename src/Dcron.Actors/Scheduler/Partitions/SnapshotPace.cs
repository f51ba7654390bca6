using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Triggers a partition snapshot once replaying the journal would cost more than writing a snapshot.</summary>
internal sealed class SnapshotPace(Partition partition)
{
    private const int AfterEntries = 1000;

    // Cost weights, in units of one event.
    private const int PerEntry = 20,
        PerJob = 8,
        PerOpenExecution = 6;

    private int entries;
    private long events;
    private long notBefore;

    public void Count(object entry)
    {
        entries++;
        if (entry is PartitionEvents some)
            events += some.Events.Length;
    }

    /// <summary>Returns true and resets the counters if a snapshot is due.</summary>
    public bool TakeDue()
    {
        if (entries < AfterEntries && events < partition.Settings.SnapshotAfterEvents)
            return false;
        var written = events + (PerEntry * entries);
        if (written < notBefore)
            return false;
        // Stagger the thresholds by partition, or equally busy partitions would all save in the same second.
        notBefore = (long)(
            ((PerJob * partition.Jobs.Count) + (PerOpenExecution * partition.Jobs.CountOpen()))
            * (1 + (partition.Index % 8 / 20.0))
        );
        if (written < notBefore)
            return false;
        entries = 0;
        events = 0;
        notBefore = 0;
        return true;
    }
}
