using Akka.Actor;
using Akka.Persistence.Etcd.Client;
using Akka.Persistence.Etcd.Tests.Contracts;
using Akka.Persistence.Etcd.Tests.Servers;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Two writers with one persistence id: the first succeeds and the other fails, in every state of the
/// stream.</summary>
public sealed class TwoWritersSpec(SharedEtcd etcd, ITestOutputHelper output)
    : JournalTest(etcd.CreatePluginConfig(etcd.NewPrefix()), output)
{
    [Fact]
    public async Task Only_the_first_writer_of_a_sequence_number_succeeds()
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 2, writer: "a")));
        await AssertWriteSucceedsAsync(Atomic(Event(3, "b3", writer: "b")));

        var e = Assert.IsType<EtcdException>(await AssertWriteFailsAsync(Atomic(Event(3, "a3", writer: "a"))));

        Assert.Equal(EtcdFault.Conflict, e.Fault);
        Assert.Contains($"'{Id}' from sequence number 3 failed", e.Message);
        Assert.Equal(["e1", "e2", "b3"], (await ReplayAsync()).Payloads);
    }

    [Fact]
    public async Task A_failed_writer_cannot_write_later_events_and_leave_a_gap()
    {
        await AssertWriteSucceedsAsync(Atomic(Event(1, "b1", writer: "b")));
        await AssertWriteFailsAsync(Atomic(Event(1, "a1", writer: "a")));

        await AssertWriteFailsAsync(Atomic(Event(2, "a2", writer: "a")));

        await AssertWriteSucceedsAsync(Atomic(Event(2, "c2", writer: "c")));
        Assert.Equal(["b1", "c2"], (await ReplayAsync()).Payloads);
    }

    [Fact]
    public async Task A_stale_writer_fails_even_after_its_previous_event_was_rejected()
    {
        await AssertWriteSucceedsAsync(Atomic(Event(1, "a1", writer: "a")));
        Assert.IsType<WriteMessageRejected>(
            (await WriteAsync(Atomic(Event(2, new UnserializablePayload(), writer: "a"))))[1]
        );
        await AssertWriteSucceedsAsync(Atomic(Event(2, "b2", writer: "b")));

        var e = await AssertWriteFailsAsync(Atomic(Event(3, "a3", writer: "a")));

        Assert.Contains("from sequence number 3 failed: 2 or later is already in the journal", e.Message);
        await AssertWriteSucceedsAsync(Atomic(Event(3, "b3", writer: "b")));
        Assert.Equal(["a1", "b2", "b3"], (await ReplayAsync()).Payloads);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(long.MaxValue)]
    public async Task A_stale_writer_fails_after_events_were_deleted(long to)
    {
        await AssertWriteSucceedsAsync(SeparateWrites(Events(1, 3, writer: "b")));
        await DeleteAsync(to);

        await AssertWriteFailsAsync(Atomic(Event(2, "a2", writer: "a")));
        await AssertWriteFailsAsync(Atomic(Event(3, "x3", writer: "x")));

        Assert.Equal(3, (await ReplayAsync()).HighestSequenceNr);
        await AssertWriteSucceedsAsync(Atomic(Event(4, "b4", writer: "b")));
    }

    [Fact]
    public async Task A_stale_writer_fails_within_a_large_atomic_write_and_beyond_it()
    {
        var big = new string('x', 100_000);
        await AssertWriteSucceedsAsync(Atomic([.. Enumerable.Range(1, 20).Select(n => Event(n, big, writer: "b"))]));

        await AssertWriteFailsAsync(Atomic(Event(1, "a1", writer: "a")));
        await AssertWriteFailsAsync(Atomic(Event(10, "c10", writer: "c")));
        await AssertWriteFailsAsync(Atomic([.. Enumerable.Range(15, 20).Select(n => Event(n, big, writer: "d"))]));

        var replay = await ReplayAsync();
        Assert.Equal(20, replay.HighestSequenceNr);
        Assert.All(replay.Payloads, p => Assert.Equal(big, p));
    }

    [Fact]
    public async Task Only_the_conflicting_write_fails_in_a_shared_transaction()
    {
        await AssertWriteSucceedsAsync(Atomic(Event(1, "first", id: Id + 0)));

        var probes = Enumerable.Range(0, 50).Select(n => (Number: n, Probe: CreateTestProbe())).ToList();
        foreach (var (n, probe) in probes)
            Journal.Tell(new WriteMessages(SeparateWrites(Events(1, 3, Id + n, $"writer {n}")), probe.Ref, 1));

        foreach (var (n, probe) in probes)
        {
            var answer = await probe.ExpectMsgAsync<object>(Patience);
            Assert.IsType(n == 0 ? typeof(WriteMessagesFailed) : typeof(WriteMessagesSuccessful), answer);
            Assert.Equal(n == 0 ? ["first"] : ["e1", "e2", "e3"], (await ReplayAsync(id: Id + n)).Payloads);
        }
    }
}
