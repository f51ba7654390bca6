using Akka.Configuration;
using Akka.Persistence.Journal;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Contracts;

/// <summary>Akka.Persistence's contract for journals. Subclasses supply the configuration.</summary>
public abstract class JournalContract(Config config, ITestOutputHelper output) : JournalTest(config, output)
{
    /// <summary>False for an in-memory journal that does not serialize events.</summary>
    protected virtual bool Serializes => true;

    [Fact]
    public async Task Replays_events_in_order_and_reports_the_highest_sequence_number()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 5)));

        var replay = await ReplayAsync();

        Assert.Equal([1, 2, 3, 4, 5], replay.SequenceNumbers);
        Assert.Equal(["e1", "e2", "e3", "e4", "e5"], replay.Payloads);
        Assert.All(replay.Events, e =>
            Assert.Equal((Id, WriterGuid, false), (e.PersistenceId, e.WriterGuid, e.IsDeleted))
        );
        Assert.Equal(5, replay.HighestSequenceNr);
    }

    [Theory]
    [InlineData(3, long.MaxValue, long.MaxValue, new long[] { 3, 4, 5 })]
    [InlineData(1, 3, long.MaxValue, new long[] { 1, 2, 3 })]
    [InlineData(2, 3, long.MaxValue, new long[] { 2, 3 })]
    [InlineData(2, 2, long.MaxValue, new long[] { 2 })]
    [InlineData(1, long.MaxValue, 3, new long[] { 1, 2, 3 })]
    [InlineData(2, 5, 2, new long[] { 2, 3 })]
    [InlineData(2, 4, 1, new long[] { 2 })]
    [InlineData(2, 4, 0, new long[] { })]
    [InlineData(3, 2, long.MaxValue, new long[] { })]
    [InlineData(6, long.MaxValue, long.MaxValue, new long[] { })]
    [InlineData(0, long.MaxValue, long.MaxValue, new long[] { 1, 2, 3, 4, 5 })]
    public async Task Replays_only_events_within_the_requested_bounds(long from, long to, long max, long[] expected)
    {
        await AssertWriteSucceedsAsync([.. SeparateWrites(Events(1, 3)), Atomic(Events(4, 5))]);

        var replay = await ReplayAsync(from, to, max);

        Assert.Equal(expected, replay.SequenceNumbers);
        Assert.Equal(5, replay.HighestSequenceNr);
    }

    [Fact]
    public async Task Replays_nothing_for_an_unknown_persistence_id()
    {
        var replay = await ReplayAsync(from: 0);

        Assert.Empty(replay.Events);
        Assert.Equal(0, replay.HighestSequenceNr);
    }

    [Fact]
    public async Task Keeps_the_events_of_similar_persistence_ids_separate()
    {
        string[] ids = [Id, Id + "/", Id + "/0000000000000000001", Id + "0", Id + "%2F", Id + "-1", Id + " ü\n"];
        foreach (var id in ids)
            await AssertWriteSucceedsAsync(Atomic(Event(1, $"of {id}", id)));

        await DeleteAsync(1, Id + "/");

        foreach (var id in ids.Where(i => i != Id + "/"))
            Assert.Equal([$"of {id}"], (await ReplayAsync(id: id)).Payloads);
        Assert.Empty((await ReplayAsync(id: Id + "/")).Events);
    }

    [Fact]
    public async Task Does_not_replay_deleted_events()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 5)));

        await DeleteAsync(3);

        var replay = await ReplayAsync();
        Assert.Equal([4, 5], replay.SequenceNumbers);
        Assert.Equal(5, replay.HighestSequenceNr);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(long.MaxValue)]
    public async Task Keeps_the_highest_sequence_number_after_deleting_all_events(long to)
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 5)));

        await DeleteAsync(to);
        await DeleteAsync(to);

        var replay = await ReplayAsync(from: 0);
        Assert.Empty(replay.Events);
        Assert.Equal(5, replay.HighestSequenceNr);
    }

    [Fact]
    public async Task Continues_the_sequence_after_deleting_all_events()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 5)));
        await DeleteAsync(5);

        await AssertWriteSucceedsAsync(SeparateWrites(Events(6, 7)));

        Assert.Equal([6, 7], (await ReplayAsync(from: 0)).SequenceNumbers);
    }

    [Fact]
    public async Task Deleting_from_an_empty_journal_has_no_effect()
    {
        await DeleteAsync(7);

        Assert.Equal(0, (await ReplayAsync()).HighestSequenceNr);
    }

    [Fact]
    public async Task Publishes_delete_commands_when_configured()
    {
        var subscriber = CreateTestProbe();
        Sys.EventStream.Subscribe(subscriber.Ref, typeof(DeleteMessagesTo));
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 2)));

        await DeleteAsync(1);

        Assert.Equal(1, (await subscriber.ExpectMsgAsync<DeleteMessagesTo>(Patience)).ToSequenceNr);
    }

    [Fact]
    public async Task Serializes_payloads_by_their_serializer_and_manifest()
    {
        if (!Serializes)
            return;
        await AssertWriteSucceedsAsync(
            Atomic(Event(1, new TextPayload("n"))),
            Atomic(Event(2, new ActorRefPayload(Probe.Ref)))
        );

        var replay = await ReplayAsync();

        Assert.Equal([new TextPayload("n out in"), new ActorRefPayload(Probe.Ref)], replay.Payloads);
    }

    [Fact]
    public async Task Rejects_an_event_that_cannot_be_serialized_and_stores_the_others()
    {
        if (!Serializes)
            return;

        var answers = await WriteAsync(
            Atomic(Event(1, "e1")),
            Atomic(Event(2, new UnserializablePayload())),
            Atomic(Event(3, "e3"))
        );

        Assert.IsType<WriteMessagesSuccessful>(answers[0]);
        Assert.IsType<WriteMessageSuccess>(answers[1]);
        Assert.Contains("cannot be stored", Assert.IsType<WriteMessageRejected>(answers[2]).Cause.Message);
        Assert.IsType<WriteMessageSuccess>(answers[3]);
        Assert.Equal([1, 3], (await ReplayAsync()).SequenceNumbers);
    }

    [Fact]
    public async Task Rejects_a_whole_atomic_write_if_one_event_is_unserializable()
    {
        if (!Serializes)
            return;

        var answers = await WriteAsync(
            Atomic(Event(1, "e1"), Event(2, new UnserializablePayload())),
            Atomic(Event(3, "e3"))
        );

        Assert.IsType<WriteMessageRejected>(answers[1]);
        Assert.IsType<WriteMessageRejected>(answers[2]);
        Assert.Equal([3], (await ReplayAsync()).SequenceNumbers);
    }

    [Fact]
    public async Task Replays_the_payload_of_a_tagged_event()
    {
        await AssertWriteSucceedsAsync(Atomic(Event(1, new Tagged("e1", ["red"]))));

        var payload = (await ReplayAsync()).Payloads.Single();
        Assert.Equal("e1", payload is Tagged tagged ? tagged.Payload : payload);
    }

    [Fact]
    public async Task Accepts_atomic_writes_and_batches_of_any_size()
    {
        var big = new string('x', 5_000);
        await AssertWriteSucceedsAsync(Atomic([.. Enumerable.Range(1, 700).Select(n => Event(n, $"{n} {big}"))]));
        await AssertWriteSucceedsAsync(SeparateWrites(Enumerable.Range(701, 400).Select(n => Event(n, $"{n} {big}"))));
        await AssertWriteSucceedsAsync(Atomic(Event(1_101, new string('y', 3_000_000))));

        var replay = await ReplayAsync();

        Assert.Equal(Enumerable.Range(1, 1_101).Select(n => (long)n), replay.SequenceNumbers);
        Assert.Equal($"700 {big}", replay.Events[699].Payload);
        Assert.Equal(3_000_000, ((string)replay.Events[1_100].Payload).Length);
        Assert.Equal(1_101, replay.HighestSequenceNr);
    }
}
