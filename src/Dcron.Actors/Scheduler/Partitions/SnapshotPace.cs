using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>When a partition saves a snapshot: once its journal would take longer to read than a snapshot takes to write.</summary>
internal sealed class SnapshotPace(Partition partition)
{
    private const int AfterEntries = 1000;

    // What the others cost, in events.
    private const int PerEntry = 20, PerJob = 8, PerOpenExecution = 6;

    private int entries;
    private long events;
    private long notBefore;

    public void Count(object entry)
    {
        entries++;
        if (entry is PartitionEvents some) events += some.Events.Length;
    }

    /// <summary>True: it is time, and the count begins anew.</summary>
    public bool TakeDue()
    {
        if (entries < AfterEntries && events < partition.Settings.SnapshotAfterEvents) return false;
        var written = events + (PerEntry * entries);
        if (written < notBefore) return false;
        // Partitions are equally busy: each waits a little longer than the one before, or all would save in the same second.
        notBefore = (long)(((PerJob * partition.Jobs.Count) + (PerOpenExecution * partition.Jobs.CountOpen())) * (1 + (partition.Index % 8 / 20.0)));
        if (written < notBefore) return false;
        (entries, events, notBefore) = (0, 0, 0);
        return true;
    }
}
