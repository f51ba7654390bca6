using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Query;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.Persistence.Query;
using Dcron.Testing.Servers;
using Reactive.Streams;

namespace Akka.Persistence.Etcd.Tests.Query;

/// <summary>Queries over all persistence ids. Tiny buffers force several passes over the keys.</summary>
public sealed class AllEventsSpec(SharedEtcd etcd) : ReadJournalContract
{
    protected override string JournalId => JournalSettings.Section;

    private EtcdReadJournal ReadJournal => Journal<EtcdReadJournal>();

    protected override Task<Config> ConfigureAsync() =>
        Task.FromResult(
            etcd.CreateIsolatedConfig(
                $"{EtcdReadJournal.Identifier} {{ tag-buffer = 4, page-events = 2, max-operations = 2 }}\n{JournalSettings.Section} {{ max-transaction-size = 16KiB, chunk-size = 16KiB }}"
            )
        );

    protected override IReadJournal Open(ActorSystem system) =>
        PersistenceQuery.Get(system).ReadJournalFor<EtcdReadJournal>(EtcdReadJournal.Identifier);

    [Fact]
    public async Task Returns_events_in_write_order_and_resumes_from_an_offset()
    {
        var writers = new[]
        {
            await CreateWriterAsync("z"),
            await CreateWriterAsync("m"),
            await CreateWriterAsync("a"),
        };
        for (var i = 0; i < 9; i++)
            await WriteAsync(writers[i % 3], $"{i}");
        await WriteAtomicallyAsync(writers[1], ["9", "10", "11", "12", "13", "14"]);
        string[] large = [.. Enumerable.Range(0, 3).Select(i => $"{15 + i}{new string(' ', 9_000)}")];
        await WriteAtomicallyAsync(writers[0], large);

        var events = await ReadAllAsync(ReadJournal.CurrentAllEvents(Offset.NoOffset()));

        Assert.Equal(Enumerable.Range(0, 18), events.Select(e => int.Parse((string)e.Event)));
        for (var i = 0; i < events.Count; i += 5)
            Assert.Equal(
                events.Skip(i + 1).Select(e => e.Offset),
                (await ReadAllAsync(ReadJournal.CurrentAllEvents(events[i].Offset))).Select(e => e.Offset)
            );
        Assert.Equal(
            ["13", "14"],
            (await ReadAllAsync(ReadJournal.CurrentAllEvents(Offset.FromEnd(3)))).Take(2).Select(e => e.Event)
        );
    }

    [Fact]
    public async Task Live_query_emits_later_events_and_loses_none_after_a_delete()
    {
        var one = await CreateWriterAsync("one", "1", "2");
        var other = await CreateWriterAsync("other", "3");
        var probe = Probe(ReadJournal.AllEvents(Offset.NoOffset()));
        Assert.Equal(["1", "2", "3"], (await probe.NextAsync(3)).Select(e => e.Event));
        probe.RequestNext();

        await DeleteAsync(one, 2);
        await WriteAtomicallyAsync(other, ["4", "5"]);
        await WriteAsync(one, "6");

        var later = await probe.NextAsync(3);
        Assert.Equal(["4", "5", "6"], later.Select(e => e.Event));
        probe.Cancel();
        Assert.Equal("6", Assert.Single(await ReadAllAsync(ReadJournal.CurrentAllEvents(later[1].Offset))).Event);
    }

    [Fact]
    public async Task Finite_queries_complete_after_the_last_element_without_further_demand()
    {
        await CreateWriterAsync("f", "1 #f", "2 #f");

        await AssertCompletesAfterAsync(2, ReadJournal.CurrentEventsByPersistenceId("f", 0, long.MaxValue));
        await AssertCompletesAfterAsync(2, ReadJournal.EventsByPersistenceId("f", 0, 2));
        await AssertCompletesAfterAsync(2, ReadJournal.CurrentEventsByTag("f", Offset.NoOffset()));
        await AssertCompletesAfterAsync(2, ReadJournal.CurrentAllEvents(Offset.NoOffset()));
        await AssertCompletesAfterAsync(1, ReadJournal.CurrentPersistenceIds());
    }

    private async Task AssertCompletesAfterAsync<T>(int count, Akka.Streams.Dsl.Source<T, NotUsed> source)
    {
        var reader = new ExactReader<T>(count);
        source.RunWith(Akka.Streams.Dsl.Sink.FromSubscriber(reader), Materializer);
        Assert.Equal(count, await reader.Completion.WaitAsync(TimeSpan.FromSeconds(60), TimeProvider.System));
    }

    /// <summary>Requests exactly the given number of elements, all at once.</summary>
    private sealed class ExactReader<T>(int count) : ISubscriber<T>
    {
        private readonly TaskCompletionSource<int> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private int read;

        public Task<int> Completion => ended.Task;

        public void OnSubscribe(ISubscription subscription) => subscription.Request(count);

        public void OnNext(T element) => read++;

        public void OnError(Exception cause) => ended.TrySetException(cause);

        public void OnComplete() => ended.TrySetResult(read);
    }
}
