using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Grants concurrency slots across all partitions. The queue is rebuilt from the partitions' reports, and a grant is
/// held until its partition has applied it.
/// </summary>
internal sealed class SlotGrants(SlotLimits limits, int partitions)
{
    private readonly SlotQueue queue = new(limits, partitions);
    private readonly Dictionary<int, long> partitionStarts = [];

    public ImmutableArray<LimitView> Limits => queue.Limits;

    public void ApplyReport(SlotsReported report)
    {
        if (report.Began is { } entry)
        {
            partitionStarts[report.Index] = entry;
            queue.ResetPartition(report.Index);
        }

        queue.ApplyReport(report.Index, report.LastAppliedGrant, report.Jobs);
    }

    /// <summary>
    /// Returns the grants to send now. Call it periodically too, because a slot reserved for an attempt that needs
    /// several is held only for a limited time.
    /// </summary>
    public IEnumerable<(int Partition, SlotsGranted Grants)> TakeGrants(DateTimeOffset now) =>
        from grant in queue.GrantNext(now)
        group grant by grant.Partition into part
        select (
            part.Key,
            new SlotsGranted(
                partitionStarts[part.Key],
                part.Max(g => g.Number),
                [.. part.Select(g => g.Place.Request.Attempt)]
            )
        );

    /// <summary>As many queued attempts as fit into a message. The per-limit counts include all of them.</summary>
    public QueueShown BuildQueueView(AskQueue asked, DateTimeOffset now)
    {
        var shown = new QueueShown(queue.Limits, []);
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(shown);
        return shown with { Waiting = MessageBudget.Take(queue.Queued(now).Take(asked.Limit), MessageSize.Of, room) };
    }
}
