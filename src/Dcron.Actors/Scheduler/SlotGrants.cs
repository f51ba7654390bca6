using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler;

/// <summary>Grants concurrency slots across all partitions. The queue is rebuilt from the partitions' reports, and a grant is held until its partition has applied it.</summary>
internal sealed class SlotGrants(SlotLimits limits, int partitions)
{
    private readonly SlotQueue queue = new(limits, partitions);
    private readonly Dictionary<int, long> began = [];

    public ImmutableArray<LimitView> Limits => queue.Limits;

    public void Note(SlotsNoted noted)
    {
        if (noted.Began is { } entry)
        {
            began[noted.Index] = entry;
            queue.Begin(noted.Index);
        }

        queue.Note(noted.Index, noted.HeardGrant, noted.Jobs);
    }

    /// <summary>Returns the grants to send now. Call it periodically too, because a slot reserved for an attempt that needs several is held only for a limited time.</summary>
    public IEnumerable<(int Partition, SlotsGranted Grants)> Take(DateTimeOffset now) =>
        from grant in queue.GrantNext(now)
        group grant by grant.Partition into part
        select (part.Key, new SlotsGranted(began[part.Key], part.Max(g => g.Number), [.. part.Select(g => g.Place.Request.Attempt)]));

    /// <summary>The head of the queue, as far as it fits into a message. The limits count all waiting attempts.</summary>
    public QueueShown Show(AskQueue asked, DateTimeOffset now)
    {
        var shown = new QueueShown(queue.Limits, []);
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(shown);
        return shown with { Waiting = MessageBudget.Take(queue.Queued(now).Take(asked.Limit), MessageSize.Of, room) };
    }
}
