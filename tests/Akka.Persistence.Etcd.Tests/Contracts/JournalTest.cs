using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Etcd.Tests.Servers;
using Akka.TestKit;
using Dcron.Testing.Servers;

namespace Akka.Persistence.Etcd.Tests.Contracts;

/// <summary>Sends the journal the same messages as a persistent actor.</summary>
public abstract class JournalTest : Akka.TestKit.Xunit.TestKit
{
    private const int Instance = 1;
    private TestProbe? probe;

    protected JournalTest(Config config, ITestOutputHelper output)
        : base(
            config.WithFallback(PayloadSerializer.Bindings).WithFallback(EtcdPlugins.LongTimeouts),
            "journal",
            output
        ) { }

    protected TestProbe Probe => probe ??= CreateTestProbe();

    /// <summary>A new, unused persistence id.</summary>
    protected string Id { get; } = $"id-{Guid.NewGuid():N}";

    protected string WriterGuid { get; init; } = Guid.NewGuid().ToString();

    protected IActorRef Journal => Persistence.Instance.Apply(Sys).JournalFor(null);

    protected Persistent Event(long sequenceNr, object payload, string? id = null, string? writer = null) =>
        new(payload, sequenceNr, id ?? Id, string.Empty, isDeleted: false, sender: null, writer ?? WriterGuid);

    /// <summary>Events "e1", "e2" and so on.</summary>
    protected Persistent[] Events(int from, int to, string? id = null, string? writer = null) =>
        [.. Enumerable.Range(from, to - from + 1).Select(n => Event(n, $"e{n}", id, writer))];

    protected static AtomicWrite Atomic(params Persistent[] events) => new([.. events]);

    /// <summary>Wraps each event in its own atomic write, as <c>Persist</c> does.</summary>
    protected static AtomicWrite[] SeparateWrites(IEnumerable<Persistent> events) =>
        [.. events.Select(e => new AtomicWrite(e))];

    /// <summary>Sends a write and returns the journal's replies: the overall result, then one per event.</summary>
    protected async Task<IReadOnlyList<object>> WriteAsync(params AtomicWrite[] writes)
    {
        var probe = CreateTestProbe();
        Journal.Tell(new WriteMessages(writes, probe.Ref, Instance));
        List<object> answers = [await probe.ExpectMsgAsync<object>(Patience)];
        foreach (var _ in Enumerable.Range(0, writes.Sum(w => w.Size)))
            answers.Add(await probe.ExpectMsgAsync<object>(Patience));
        return answers;
    }

    protected async Task AssertWriteSucceedsAsync(params AtomicWrite[] writes)
    {
        var answers = await WriteAsync(writes);
        Assert.IsType<WriteMessagesSuccessful>(answers[0]);
        Assert.All(answers.Skip(1), a => Assert.IsType<WriteMessageSuccess>(a));
    }

    /// <summary>Asserts that every event fails, and returns the cause.</summary>
    protected async Task<Exception> AssertWriteFailsAsync(params AtomicWrite[] writes)
    {
        var answers = await WriteAsync(writes);
        var failed = Assert.IsType<WriteMessagesFailed>(answers[0]);
        Assert.All(answers.Skip(1), a => Assert.IsType<WriteMessageFailure>(a));
        return failed.Cause;
    }

    protected async Task<ReplayResult> ReplayAsync(
        long from = 1,
        long to = long.MaxValue,
        long max = long.MaxValue,
        string? id = null
    )
    {
        var probe = CreateTestProbe();
        Journal.Tell(new ReplayMessages(from, to, max, id ?? Id, probe.Ref));
        List<IPersistentRepresentation> events = [];
        while (true)
        {
            switch (await probe.ExpectMsgAsync<object>(Patience))
            {
                case ReplayedMessage replayed:
                    events.Add(replayed.Persistent);
                    break;
                case RecoverySuccess success:
                    return new ReplayResult(events, success.HighestSequenceNr);
                case ReplayMessagesFailure failure:
                    throw failure.Cause;
                case var other:
                    throw new InvalidOperationException($"A replay was answered with {other}.");
            }
        }
    }

    protected async Task DeleteAsync(long to, string? id = null)
    {
        Journal.Tell(new DeleteMessagesTo(id ?? Id, to, Probe.Ref));
        Assert.Equal(to, (await Probe.ExpectMsgAsync<DeleteMessagesSuccess>(Patience)).ToSequenceNr);
    }

    protected sealed record ReplayResult(IReadOnlyList<IPersistentRepresentation> Events, long HighestSequenceNr)
    {
        public IEnumerable<long> SequenceNumbers => Events.Select(e => e.SequenceNr);
        public IEnumerable<object> Payloads => Events.Select(e => e.Payload);
    }
}
