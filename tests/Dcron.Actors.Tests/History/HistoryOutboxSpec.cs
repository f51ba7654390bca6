using CsCheck;
using Dcron.Actors.History;
using Dcron.Core.Primitives;
using static Dcron.Actors.Tests.History.HistoryRecords;

namespace Dcron.Actors.Tests.History;

public sealed class HistoryOutboxSpec
{
    private readonly HistoryOutbox outbox = new();

    [Fact]
    public void Sends_pending_records_in_one_numbered_batch()
    {
        outbox.Add(Attempt(0));
        outbox.Add(Skip(1));
        outbox.Add(Attempt(2));

        var send = Assert.Single(outbox.TakeBatchesToSend(Noon));

        Assert.Equal((0, 1L), (send.TargetNodeIndex, send.Batch.Number));
        Assert.Equal([Attempt(0), Attempt(2)], send.Batch.Attempts);
        Assert.Equal([Skip(1)], send.Batch.Skips);
        Assert.Empty(outbox.TakeBatchesToSend(Noon.AddSeconds(4)));
    }

    [Fact]
    public void Ignores_a_repeated_acknowledgement_of_a_batch()
    {
        outbox.Add(Attempt(0));
        outbox.TakeBatchesToSend(Noon);
        Assert.Equal([Attempt(0).Id], outbox.Acknowledge(1)!.Attempts.Select(a => a.Id));
        Assert.Null(outbox.Acknowledge(1));
        Assert.Null(outbox.Acknowledge(2));
        Assert.Equal((0, 0L), (outbox.Count, outbox.TotalBytes));
        Assert.Empty(outbox.TakeBatchesToSend(Noon.AddHours(1)));
    }

    [Fact]
    public void Resends_to_the_next_history_node_after_a_growing_timeout()
    {
        outbox.Add(Attempt(0));
        outbox.TakeBatchesToSend(Noon);
        Assert.Equal((1, 1L), SingleSendAt(Noon.AddSeconds(5)));
        Assert.Empty(outbox.TakeBatchesToSend(Noon.AddSeconds(12)));
        Assert.Equal((2, 1L), SingleSendAt(Noon.AddSeconds(15)));
        outbox.Acknowledge(1);
        outbox.Add(Attempt(1));
        Assert.Equal((2, 2L), SingleSendAt(Noon.AddSeconds(16)));
        Assert.Equal((3, 2L), SingleSendAt(Noon.AddSeconds(21)));
    }

    [Fact]
    public void A_batch_that_went_to_an_earlier_node_follows_the_others()
    {
        foreach (var second in new[] { 0, 1 })
        {
            outbox.Add(Attempt(second));
            outbox.TakeBatchesToSend(Noon.AddSeconds(second));
        }

        Assert.Equal((1, 1L), SingleSendAt(Noon.AddSeconds(5)));
        Assert.Equal((1, 2L), SingleSendAt(Noon.AddSeconds(6)));
    }

    [Fact]
    public void Resends_after_the_clock_is_set_back()
    {
        outbox.Add(Attempt(0));
        outbox.TakeBatchesToSend(Noon);
        Assert.Equal((1, 1L), SingleSendAt(Noon.AddHours(-1)));
        Assert.Empty(outbox.TakeBatchesToSend(Noon.AddHours(-1)));
    }

    [Fact]
    public void Limits_the_batch_size_and_the_batches_in_flight()
    {
        for (var i = 0; i < 6_000; i++)
            outbox.Add(Attempt(i, output: new string('x', 500)));
        var sends = outbox.TakeBatchesToSend(Noon);
        Assert.Equal(HistoryOutbox.MaxInFlightBatches, sends.Count);
        Assert.All(sends, s => Assert.Equal(HistoryOutbox.MaxBatchRecords, s.Batch.Attempts.Length));

        outbox.Acknowledge(2);
        Assert.Equal(5, Assert.Single(outbox.TakeBatchesToSend(Noon)).Batch.Number);
        Assert.True(outbox.IsBacklogged);

        outbox.Acknowledge(1);
        Assert.Single(outbox.TakeBatchesToSend(Noon));
        Assert.False(outbox.IsBacklogged);
    }

    [Fact]
    public void Sends_thousands_of_records_without_output_in_one_batch()
    {
        for (var i = 0; i < 8_000; i++)
            outbox.Add(Attempt(i, output: ""));
        Assert.Equal(2, outbox.TakeBatchesToSend(Noon).Count);
    }

    [Fact]
    public void Keeps_batches_below_the_byte_limit()
    {
        for (var i = 0; i < 10; i++)
            outbox.Add(Attempt(i, output: new string('x', 400_000)));
        Assert.All(outbox.TakeBatchesToSend(Noon), s => Assert.Equal(2, s.Batch.Attempts.Length));
    }

    [Fact]
    public void Drops_the_oldest_output_with_a_reason_but_keeps_the_records()
    {
        var small = new HistoryOutbox(dropOutputAboveBytes: 5_000);
        for (var i = 0; i < 4; i++)
            small.Add(
                Attempt(i, output: new string('é', 1_000), outcome: Outcome.Failed, reason: i == 0 ? "" : "exit code 1")
            );

        var records = small.TakeBatchesToSend(Noon).SelectMany(s => s.Batch.Attempts).ToList();

        Assert.Equal([0, 0, 1_000, 1_000], records.Select(r => r.Output.Length));
        Assert.Equal([2_000, 2_000, 0, 0], records.Select(r => r.TruncatedOutputBytes));
        Assert.Equal("output dropped: the history was away", records[0].Result.Reason);
        Assert.Equal("exit code 1; output dropped: the history was away", records[1].Result.Reason);
        Assert.Equal("exit code 1", records[2].Result.Reason);
        Assert.Equal(2, small.DroppedOutputCount);
    }

    [Fact]
    public void Drops_the_oldest_records_as_a_last_resort_and_returns_their_ids()
    {
        var small = new HistoryOutbox(dropOutputAboveBytes: 500, dropRecordsAboveBytes: 1_000);
        var givenUp = Enumerable.Range(0, 20).SelectMany(i => small.Add(Attempt(i))).ToList();
        var kept = small.TakeBatchesToSend(Noon).SelectMany(s => s.Batch.Attempts).Select(a => a.Id).ToList();
        Assert.NotEmpty(kept);
        Assert.Equal(Enumerable.Range(0, 20).Select(i => Attempt(i).Id), givenUp.Concat(kept));
    }

    [Fact]
    public void Drops_output_that_exceeds_the_message_size_limit()
    {
        outbox.Add(Attempt(0, output: new string('x', 4_000_000)));
        var record = Assert.Single(Assert.Single(outbox.TakeBatchesToSend(Noon)).Batch.Attempts);
        Assert.Equal(
            ("", 4_000_000L, "output dropped: it was too large to send"),
            (record.Output, record.TruncatedOutputBytes, record.Result.Reason)
        );
    }

    [Fact]
    public void Delivers_every_record_despite_message_loss() =>
        Gen.Select(Gen.Int[0, 3], Gen.Int[0, 9])
            .List[1, 60]
            .Seeded()
            .Sample(
                steps =>
                {
                    var tried = new HistoryOutbox();
                    var now = Noon;
                    var added = 0;
                    var delivered = new List<AttemptId>();
                    var inFlight = new Queue<long>();
                    foreach (var (what, amount) in steps)
                    {
                        if (what == 0)
                            for (var i = 0; i < amount * 200; i++)
                                tried.Add(Attempt(added++));
                        else if (what == 1)
                            now = now.AddSeconds(amount);
                        else if (what == 2)
                            inFlight.Clear();
                        else
                            Deliver(amount);
                        foreach (var send in tried.TakeBatchesToSend(now))
                            inFlight.Enqueue(send.Batch.Number);
                    }

                    while (tried.Count > 0)
                    {
                        Deliver(int.MaxValue);
                        now = now.AddSeconds(5);
                        foreach (var send in tried.TakeBatchesToSend(now))
                            inFlight.Enqueue(send.Batch.Number);
                    }

                    Assert.Equal(
                        Enumerable.Range(0, added).Select(i => Attempt(i).Id),
                        delivered.OrderBy(id => id.Execution.Due)
                    );
                    Assert.Equal(0, tried.TotalBytes);

                    void Deliver(int most)
                    {
                        while (most-- > 0 && inFlight.TryDequeue(out var number))
                            if (tried.Acknowledge(number) is { } batch)
                                delivered.AddRange(batch.Attempts.Select(a => a.Id));
                    }
                },
                iter: 50
            );

    private (int, long) SingleSendAt(DateTimeOffset now)
    {
        var send = Assert.Single(outbox.TakeBatchesToSend(now));
        return (send.TargetNodeIndex, send.Batch.Number);
    }
}
