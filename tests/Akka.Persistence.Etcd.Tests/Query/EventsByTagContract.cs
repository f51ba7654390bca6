using Akka.Persistence.Query;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Queries by tag, across all persistence ids and in offset order.</summary>
public abstract class EventsByTagContract : ReadJournalContract
{
    private ICurrentEventsByTagQuery Current => Journal<ICurrentEventsByTagQuery>();

    private IEventsByTagQuery Live => Journal<IEventsByTagQuery>();

    /// <summary>Whether the journal supports <see cref="Offset.FromEnd"/>.</summary>
    protected virtual bool SupportsOffsetFromEnd => false;

    [Fact]
    public async Task Current_query_returns_tagged_events_with_metadata_and_completes()
    {
        var a = await CreateWriterAsync("a", "plain", "apple #green #fruit");
        await CreateWriterAsync("b", "car #black");
        await WriteAsync(a, "plain", "banana #green #fruit");

        var green = await ReadAllAsync(Current.CurrentEventsByTag("green", Offset.NoOffset()));

        Assert.Equal(
            [("a", 2L, "apple #green #fruit"), ("a", 4L, "banana #green #fruit")],
            green.Select(e => (e.PersistenceId, e.SequenceNr, (string)e.Event))
        );
        Assert.All(green, e => Assert.True(e.Timestamp > 0));
        Assert.All(green, e => Assert.Equal(["fruit", "green"], e.Tags.Order()));
        Assert.Equal(
            "car #black",
            Assert.Single(await ReadAllAsync(Current.CurrentEventsByTag("black", Offset.NoOffset()))).Event
        );
        Assert.Empty(await ReadAllAsync(Current.CurrentEventsByTag("gree", Offset.NoOffset())));
    }

    [Fact]
    public async Task Current_query_returns_events_in_write_order_across_ids()
    {
        var writers = new[]
        {
            await CreateWriterAsync("z"),
            await CreateWriterAsync("m"),
            await CreateWriterAsync("a"),
        };
        for (var i = 0; i < 30; i++)
            await WriteAsync(writers[i % 3], $"{i} #t");

        var events = await ReadAllAsync(Current.CurrentEventsByTag("t", Offset.NoOffset()));

        Assert.Equal(Enumerable.Range(0, 30).Select(i => $"{i} #t"), events.Select(e => e.Event));
        Assert.All(events.Zip(events.Skip(1)), p => Assert.True(p.Item1.Offset.CompareTo(p.Item2.Offset) < 0));
    }

    [Fact]
    public async Task Events_of_an_atomic_write_are_ordered_with_distinct_offsets()
    {
        var writer = await CreateWriterAsync("once");
        await WriteAtomicallyAsync(writer, Enumerable.Range(0, 20).Select(i => i % 2 == 0 ? $"{i} #even" : $"{i}"));
        var events = await ReadAllAsync(Current.CurrentEventsByTag("even", Offset.NoOffset()));
        Assert.Equal(Enumerable.Range(0, 10).Select(i => $"{2 * i} #even"), events.Select(e => e.Event));
        Assert.All(events.Zip(events.Skip(1)), p => Assert.True(p.Item1.Offset.CompareTo(p.Item2.Offset) < 0));
    }

    [Fact]
    public async Task Current_query_resumes_after_any_offset()
    {
        var writer = await CreateWriterAsync("o", [.. Enumerable.Range(0, 5).Select(i => $"{i} #o")]);
        await WriteAtomicallyAsync(writer, Enumerable.Range(5, 5).Select(i => $"{i} #o"));
        var events = await ReadAllAsync(Current.CurrentEventsByTag("o", Offset.NoOffset()));
        Assert.Equal(10, events.Count);
        for (var i = 0; i < 10; i++)
        {
            var rest = await ReadAllAsync(Current.CurrentEventsByTag("o", events[i].Offset));
            Assert.Equal(events.Skip(i + 1).Select(e => e.Event), rest.Select(e => e.Event));
        }
    }

    [Fact]
    public async Task Current_query_omits_deleted_events()
    {
        var writer = await CreateWriterAsync("d", "1 #t", "2 #t", "3 #t");
        await DeleteAsync(writer, 2);
        Assert.Equal(
            "3 #t",
            Assert.Single(await ReadAllAsync(Current.CurrentEventsByTag("t", Offset.NoOffset()))).Event
        );
    }

    [Fact]
    public async Task Current_query_omits_events_persisted_after_it_started()
    {
        var writer = await CreateWriterAsync("n", "1 #t", "2 #t", "3 #t");
        // The SQL journal polls for its latest offset, and reads past a query's end if it must wait for the next poll.
        await ReadAllAsync(Current.CurrentEventsByTag("t", Offset.NoOffset()));
        var probe = Probe(Current.CurrentEventsByTag("t", Offset.NoOffset()));
        Assert.Equal("1 #t", (await probe.NextAsync()).Event);
        await WriteAsync(writer, "4 #t");
        Assert.Equal(["2 #t", "3 #t"], (await probe.NextAsync(2)).Select(e => e.Event));
        await probe.ExpectCompletionAsync();
    }

    [Fact]
    public async Task Live_query_emits_events_persisted_later()
    {
        var a = await CreateWriterAsync("a", "1 #t");
        var probe = Probe(Live.EventsByTag("t", Offset.NoOffset()));
        Assert.Equal("1 #t", (await probe.NextAsync()).Event);
        probe.RequestNext();

        await WriteAsync(a, "not", "2 #t");
        await CreateWriterAsync("b", "3 #t");
        Assert.Equal(
            [("a", 3L, "2 #t"), ("b", 1L, "3 #t")],
            (await probe.NextAsync(2)).Select(e => (e.PersistenceId, e.SequenceNr, (string)e.Event))
        );

        await WriteAtomicallyAsync(a, ["4 #t", "5", "6 #t"]);
        Assert.Equal(["4 #t", "6 #t"], (await probe.NextAsync(2)).Select(e => e.Event));
        probe.Cancel();
    }

    [Fact]
    public async Task Live_query_resumes_from_an_offset()
    {
        var writer = await CreateWriterAsync("a", "1 #t", "2 #t", "3 #t");
        var first = Probe(Live.EventsByTag("t", Offset.NoOffset()));
        var offset = (await first.NextAsync(2))[1].Offset;
        first.Cancel();

        var second = Probe(Live.EventsByTag("t", offset));
        Assert.Equal("3 #t", (await second.NextAsync()).Event);
        await WriteAsync(writer, "4 #t");
        Assert.Equal("4 #t", (await second.NextAsync()).Event);
        second.Cancel();
    }

    [Fact]
    public async Task Live_query_loses_no_events_with_a_slow_consumer()
    {
        var writer = await CreateWriterAsync("s", "0 #t");
        var probe = Probe(Live.EventsByTag("t", Offset.NoOffset()));
        Assert.Equal("0 #t", (await probe.NextAsync()).Event);
        await WriteAsync(writer, [.. Enumerable.Range(1, 300).Select(i => $"{i} #t")]);
        Assert.Equal(
            Enumerable.Range(1, 300).Select(i => $"{i} #t"),
            (await probe.NextAsync(300)).Select(e => e.Event)
        );
        probe.Cancel();
    }

    [Fact]
    public async Task An_offset_from_the_end_returns_the_last_events()
    {
        Assert.SkipUnless(SupportsOffsetFromEnd, "This journal does not count from the end.");
        var writer = await CreateWriterAsync("f", [.. Enumerable.Range(1, 10).Select(i => $"{i} #t")]);
        Assert.Equal(
            ["8 #t", "9 #t", "10 #t"],
            (await ReadAllAsync(Current.CurrentEventsByTag("t", Offset.FromEnd(3)))).Select(e => e.Event)
        );
        Assert.Equal(10, (await ReadAllAsync(Current.CurrentEventsByTag("t", Offset.FromEnd(100)))).Count);

        var live = Probe(Live.EventsByTag("t", Offset.FromEnd(1)));
        Assert.Equal("10 #t", (await live.NextAsync()).Event);
        await WriteAsync(writer, "11 #t");
        Assert.Equal("11 #t", (await live.NextAsync()).Event);
        live.Cancel();
    }
}
