using Akka.Persistence.Query;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Current and live queries by persistence id.</summary>
public abstract class EventsByIdContract : ReadJournalContract
{
    private ICurrentEventsByPersistenceIdQuery Current => Journal<ICurrentEventsByPersistenceIdQuery>();

    /// <summary>Whether queries return the event adapters' output instead of the stored event.</summary>
    protected virtual bool AdaptsEvents => true;

    private IEventsByPersistenceIdQuery Live => Journal<IEventsByPersistenceIdQuery>();

    [Fact]
    public async Task Current_query_returns_ordered_events_with_metadata_and_completes()
    {
        await CreateWriterAsync("a", NumberedEvents("a", 40));

        var events = await ReadAllAsync(Current.CurrentEventsByPersistenceId("a", 0, long.MaxValue));

        Assert.Equal(NumberedEvents("a", 40), events.Select(e => e.Event));
        Assert.Equal(Enumerable.Range(1, 40).Select(i => (long)i), events.Select(e => e.SequenceNr));
        Assert.All(events, e => Assert.Equal("a", e.PersistenceId));
        Assert.All(events, e => Assert.True(e.Timestamp > 0));
        Assert.All(events.Zip(events.Skip(1)), p => Assert.True(p.Item1.Offset.CompareTo(p.Item2.Offset) < 0));
    }

    [Theory]
    [InlineData(0, 2, "1 2")]
    [InlineData(2, 3, "2 3")]
    [InlineData(3, long.MaxValue, "3 4 5")]
    [InlineData(5, 5, "5")]
    [InlineData(0, 0, "")]
    [InlineData(6, long.MaxValue, "")]
    [InlineData(4, 3, "")]
    public async Task Current_query_respects_inclusive_sequence_number_bounds(long from, long to, string expected)
    {
        await CreateWriterAsync("r", "1", "2", "3", "4", "5");
        var events = await ReadAllAsync(Current.CurrentEventsByPersistenceId("r", from, to));
        Assert.Equal(expected, string.Join(' ', events.Select(e => e.Event)));
    }

    [Fact]
    public async Task Current_query_is_empty_for_an_unknown_id()
    {
        await CreateWriterAsync("other", "x");
        Assert.Empty(await ReadAllAsync(Current.CurrentEventsByPersistenceId("nobody", 0, long.MaxValue)));
        Assert.Empty(await ReadAllAsync(Current.CurrentEventsByPersistenceId("othe", 0, long.MaxValue)));
    }

    [Fact]
    public async Task Ids_with_common_prefixes_or_slashes_are_isolated()
    {
        string[] ids = ["p", "p1", "p/1", "p-", "p/", "p%2F1", "ä", "p 1", "/p"];
        foreach (var id in ids)
            await CreateWriterAsync(id, "of " + id);
        foreach (var id in ids)
            Assert.Equal(
                "of " + id,
                Assert.Single(await ReadAllAsync(Current.CurrentEventsByPersistenceId(id, 0, long.MaxValue))).Event
            );
    }

    [Fact]
    public async Task Current_query_omits_deleted_events()
    {
        var writer = await CreateWriterAsync("d", "1", "2", "3");
        await DeleteAsync(writer, 2);
        Assert.Equal(
            "3",
            Assert.Single(await ReadAllAsync(Current.CurrentEventsByPersistenceId("d", 0, long.MaxValue))).Event
        );
        await DeleteAsync(writer, 3);
        Assert.Empty(await ReadAllAsync(Current.CurrentEventsByPersistenceId("d", 0, long.MaxValue)));
        await WriteAsync(writer, "4");
        Assert.Equal(
            4,
            Assert.Single(await ReadAllAsync(Current.CurrentEventsByPersistenceId("d", 0, long.MaxValue))).SequenceNr
        );
    }

    [Fact]
    public async Task Current_query_omits_events_persisted_after_it_started()
    {
        var writer = await CreateWriterAsync("n", "1", "2", "3");
        var probe = Probe(Current.CurrentEventsByPersistenceId("n", 0, long.MaxValue));
        Assert.Equal("1", (await probe.NextAsync()).Event);

        await WriteAsync(writer, "4");

        Assert.Equal(["2", "3"], (await probe.NextAsync(2)).Select(e => e.Event));
        await probe.ExpectCompletionAsync();
    }

    [Fact]
    public async Task Returns_each_event_of_an_atomic_write()
    {
        var writer = await CreateWriterAsync("once", "0");
        await WriteAtomicallyAsync(writer, NumberedEvents("once", 50));
        var events = await ReadAllAsync(Current.CurrentEventsByPersistenceId("once", 2, long.MaxValue));
        Assert.Equal(NumberedEvents("once", 50), events.Select(e => e.Event));
        Assert.Equal(Enumerable.Range(2, 50).Select(i => (long)i), events.Select(e => e.SequenceNr));
    }

    [Fact]
    public async Task An_event_adapter_can_split_one_stored_event()
    {
        Assert.SkipUnless(AdaptsEvents, "This journal gives out the stored event.");
        await CreateWriterAsync("ad", "a+b", "c");
        var events = await ReadAllAsync(Current.CurrentEventsByPersistenceId("ad", 0, long.MaxValue));
        Assert.Equal([("a", 1L), ("b", 1L), ("c", 2L)], events.Select(e => ((string)e.Event, e.SequenceNr)));
    }

    [Fact]
    public async Task Live_query_emits_events_persisted_later()
    {
        var writer = await CreateWriterAsync("l", "1", "2");
        var probe = Probe(Live.EventsByPersistenceId("l", 0, long.MaxValue));
        Assert.Equal(["1", "2"], (await probe.NextAsync(2)).Select(e => e.Event));
        probe.RequestNext();

        await WriteAsync(writer, "3", "4");

        Assert.Equal(["3", "4"], (await probe.NextAsync(2)).Select(e => e.Event));
        await WriteAtomicallyAsync(writer, ["5", "6"]);
        Assert.Equal([("5", 5L), ("6", 6L)], (await probe.NextAsync(2)).Select(e => ((string)e.Event, e.SequenceNr)));
        probe.Cancel();
    }

    [Fact]
    public async Task Live_query_waits_for_an_id_that_does_not_exist_yet()
    {
        var probe = Probe(Live.EventsByPersistenceId("later", 0, long.MaxValue));
        probe.RequestNext();
        await CreateWriterAsync("late", "not this");
        await CreateWriterAsync("later", "this");
        Assert.Equal("this", (await probe.NextAsync()).Event);
        probe.Cancel();
    }

    [Fact]
    public async Task Live_query_completes_at_the_upper_sequence_number()
    {
        var writer = await CreateWriterAsync("e", "1", "2");
        var probe = Probe(Live.EventsByPersistenceId("e", 2, 4));
        Assert.Equal("2", (await probe.NextAsync()).Event);
        await WriteAsync(writer, "3", "4", "5");
        Assert.Equal(["3", "4"], (await probe.NextAsync(2)).Select(e => e.Event));
        await probe.ExpectCompletionAsync();
    }

    [Fact]
    public async Task Live_query_loses_no_events_with_a_slow_consumer()
    {
        var writer = await CreateWriterAsync("s", "0");
        var probe = Probe(Live.EventsByPersistenceId("s", 0, long.MaxValue));
        Assert.Equal("0", (await probe.NextAsync()).Event);

        await WriteAsync(writer, NumberedEvents("s", 500));

        Assert.Equal(NumberedEvents("s", 500), (await probe.NextAsync(500)).Select(e => e.Event));
        probe.Cancel();
    }

    [Fact]
    public async Task Live_query_includes_events_persisted_while_it_catches_up()
    {
        var writer = await CreateWriterAsync("w", NumberedEvents("w", 6));
        var probe = Probe(Live.EventsByPersistenceId("w", 0, long.MaxValue));
        Assert.Equal("w-1", (await probe.NextAsync()).Event);

        await WriteAsync(writer, [.. NumberedEvents("w", 30).Skip(6)]);

        Assert.Equal(NumberedEvents("w", 30).Skip(1), (await probe.NextAsync(29)).Select(e => e.Event));
        probe.Cancel();
    }
}
