using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>Grants concurrency slots across all partitions. The queue is rebuilt from the partitions' reports, and a
/// grant is held until its partition has applied it.</summary>
internal sealed class SlotGrants(SlotLimits limits, int partitionCount)
{
    private readonly SlotQueue queue = new(limits, partitionCount);
    private readonly Dictionary<int, long> startSequenceNrByPartition = [];

    public ImmutableArray<LimitView> Limits => queue.LimitViews;

    public void ApplyReport(SlotsReported report)
    {
        if (report.StartSequenceNr is { } entry)
        {
            startSequenceNrByPartition[report.PartitionIndex] = entry;
            queue.ResetPartition(report.PartitionIndex);
        }

        queue.ApplyReport(report.PartitionIndex, report.LastAppliedGrantNumber, report.JobSlotUsage);
    }

    /// <summary>Returns the grants to send now. Call it periodically too, because a slot reserved for an attempt that
    /// needs several is held only for a limited time.</summary>
    public IEnumerable<(int Partition, SlotsGranted Grants)> TakeGrants(DateTimeOffset now) =>
        from grant in queue.GrantFreeSlots(now)
        group grant by grant.Partition into part
        select (
            part.Key,
            new SlotsGranted(
                startSequenceNrByPartition[part.Key],
                part.Max(g => g.Number),
                [.. part.Select(g => g.Entry)]
            )
        );

    /// <summary>As many queued attempts as fit into a message. The per-limit counts include all of them.</summary>
    public QueueShown BuildQueueView(AskQueue asked, DateTimeOffset now)
    {
        var shown = new QueueShown(queue.LimitViews, []);
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(shown);
        var queued = queue.GetQueuedExecutions(now).Take(asked.Limit);
        return shown with { Waiting = MessageBudget.TakeWhileFits(queued, MessageSize.Of, room) };
    }
}
