using Akka.Actor;
using Dcron.Actors.History;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class WriteQueueSpec
{
    private readonly IActorRef sender = ActorRefs.Nobody;

    [Fact]
    public void Rejects_a_batch_over_the_byte_limit_until_space_is_freed()
    {
        var queue = new WriteQueue(maxBytes: 5_000);
        Assert.True(Offer(queue, 1, bytes: 4_000));
        Assert.False(Offer(queue, 2, bytes: 4_000));
        Assert.True(Offer(queue, 1, bytes: 4_000));
        Assert.True(Offer(queue, 3, bytes: 10));

        var taken = queue.DequeueForWrite();
        Assert.Equal([1, 3], taken.Select(b => b.Number));
        Assert.False(Offer(queue, 2, bytes: 4_000));

        queue.Release(taken);
        Assert.True(Offer(queue, 2, bytes: 4_000));
        Assert.Equal(1, queue.Count);
    }

    [Fact]
    public void An_empty_queue_accepts_a_batch_of_any_size() =>
        Assert.True(Offer(new WriteQueue(maxBytes: 100), 1, bytes: 4_000));

    [Fact]
    public void Writes_at_most_a_few_thousand_rows_at_once()
    {
        var queue = new WriteQueue(maxBytes: long.MaxValue);
        for (var i = 0; i < 10; i++)
            queue.TryEnqueue(sender, i, "ack", [.. Enumerable.Range(0, 1_000).Select(n => Attempt(n))], []);
        Assert.Equal(
            [4, 4, 2],
            [queue.DequeueForWrite().Count, queue.DequeueForWrite().Count, queue.DequeueForWrite().Count]
        );
        Assert.True(queue.IsEmpty);
    }

    private bool Offer(WriteQueue queue, long number, int bytes) =>
        queue.TryEnqueue(sender, number, "ack", [Attempt(0, output: new string('x', bytes))], []);
}
