using Akka.Persistence.Etcd.Chunks;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Journal;
using Akka.Persistence.Etcd.Keys;
using Akka.Persistence.Etcd.Tests.Client;
using Akka.Persistence.Etcd.Tests.Contracts;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.Persistence.Journal;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Journal;

/// <summary>Event streams longer than one page.</summary>
public sealed class LongStreamSpec : JournalTest
{
    private readonly SharedEtcd etcd;
    private readonly string prefix;

    public LongStreamSpec(SharedEtcd etcd, ITestOutputHelper output)
        : this(etcd, etcd.NewPrefix(), output) { }

    private LongStreamSpec(SharedEtcd etcd, string prefix, ITestOutputHelper output)
        : base(etcd.CreatePluginConfig(prefix), output)
    {
        this.etcd = etcd;
        this.prefix = prefix;
    }

    [Fact]
    public async Task Replays_a_long_stream_completely_and_from_any_position()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 3_500)));
        await DeleteAsync(700);

        var all = await ReplayAsync(from: 0);
        Assert.Equal(Enumerable.Range(701, 2_800).Select(n => (long)n), all.SequenceNumbers);
        Assert.Equal(3_500, all.HighestSequenceNr);
        Assert.Equal([2_999, 3_000], (await ReplayAsync(2_999, 3_000)).SequenceNumbers);
        Assert.Equal(1_234, (await ReplayAsync(max: 1_234)).Events.Count);
    }

    [Fact]
    public async Task Replays_a_stream_with_large_sequence_number_gaps()
    {
        // The gaps in the sequence numbers simulate rejected events.
        await AssertWriteSucceedsAsync(
            SeparateWrites(Enumerable.Range(0, 2_500).Select(n => Event(1 + n * 1_000L, $"e{n}")))
        );

        var all = await ReplayAsync(from: 0);

        Assert.Equal(2_500, all.Events.Count);
        Assert.Equal(2_499_001, all.HighestSequenceNr);
        Assert.Equal([1_001, 2_001], (await ReplayAsync(2, 3_000)).SequenceNumbers);
    }

    [Fact]
    public async Task Replay_and_delete_bounds_can_split_an_atomic_write()
    {
        var big = new string('x', 20_000);
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 10)));
        await AssertWriteSucceedsAsync(Atomic([.. Enumerable.Range(11, 200).Select(n => Event(n, $"{n}{big}"))]));
        await AssertWriteSucceedsAsync(SeparateWrites(Events(211, 220)));

        Assert.Equal([9, 10, 11, 12], (await ReplayAsync(9, 12)).SequenceNumbers);
        Assert.Equal([100, 101], (await ReplayAsync(100, 101)).SequenceNumbers);
        Assert.Equal([209, 210, 211, 212], (await ReplayAsync(209, 212)).SequenceNumbers);

        await DeleteAsync(100);
        Assert.Equal(Enumerable.Range(101, 120).Select(n => (long)n), (await ReplayAsync(from: 0)).SequenceNumbers);
    }

    [Fact]
    public async Task Page_size_restarts_at_one_event_after_a_timeout()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 10)));
        using var connection = new EtcdConnection(
            Settings.For([etcd.Endpoint], "attempt-timeout = 40ms, deadline = 40ms"),
            new FirstCallTimesOutClock()
        );
        var reader = new EventReader(
            connection,
            new EtcdKeys(prefix),
            new ChunkStore(connection, 1),
            maxPageEvents: 1_000,
            targetPageBytes: 1_000_000
        );

        List<int> pages = [];
        await foreach (var page in reader.ReadPagesAsync(Id, 1, 10, TestContext.Current.CancellationToken))
            pages.Add(page.Count);

        Assert.Equal([1, 4, 5], pages);
    }

    [Fact]
    public async Task Deleting_events_also_deletes_their_tag_index_keys()
    {
        using var probe = new Probe(etcd.Endpoint);
        await AssertWriteSucceedsAsync(
            SeparateWrites(
                Enumerable
                    .Range(1, 10)
                    .Select(n => Event(n, new Tagged($"e{n}", ["red", n % 2 == 0 ? "even" : "odd/"])))
            )
        );
        Assert.Equal(20, (await probe.KeysAsync(prefix + "t/")).Count);

        await DeleteAsync(4);
        Assert.Equal(12, (await probe.KeysAsync(prefix + "t/")).Count);

        await DeleteAsync(10);
        Assert.Empty(await probe.KeysAsync(prefix + "t/"));
        Assert.Single(await probe.KeysAsync(prefix + "p/"));
        Assert.Single(await probe.KeysAsync(prefix + "j/"));
    }

    /// <summary>Makes the first call's deadline expire immediately, and puts all later deadlines far in the
    /// future.</summary>
    private sealed class FirstCallTimesOutClock : TimeProvider
    {
        private int calls;

        public override DateTimeOffset GetUtcNow() =>
            base.GetUtcNow().AddMinutes(Interlocked.Increment(ref calls) == 1 ? -1 : 1);
    }
}
