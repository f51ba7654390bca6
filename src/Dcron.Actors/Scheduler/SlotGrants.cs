using System.Collections.Immutable;
using Dcron.Actors.Protocol;
using Dcron.Actors.Wire;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Who gets a slot under the limits, over all partitions. The queue is made anew from what the partitions tell; a grant lasts until its
/// partition has acted on it.
/// </summary>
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

    /// <summary>What partitions are to be told now. To be asked by the clock, too: a slot is kept for one that needs several only for a while.</summary>
    public IEnumerable<(int Partition, SlotsGranted Grants)> Take(DateTimeOffset now) =>
        from grant in queue.GrantNext(now)
        group grant by grant.Partition into part
        select (part.Key, new SlotsGranted(began[part.Key], part.Max(g => g.Number), [.. part.Select(g => g.Place.Request.Attempt)]));

    /// <summary>The head of the queue, as far as it fits into a message. The limits count all that wait.</summary>
    public QueueShown Show(AskQueue asked, DateTimeOffset now)
    {
        var shown = new QueueShown(queue.Limits, []);
        var room = MessageSize.MaxBytes - MessageSize.OfMessage(shown);
        return shown with { Waiting = MessageBudget.Take(queue.Queued(now).Take(asked.Limit), MessageSize.Of, room) };
    }
}
