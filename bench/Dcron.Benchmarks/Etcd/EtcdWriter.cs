using Akka.Actor;
using Akka.Persistence;

namespace Dcron.Benchmarks;

/// <summary>Persists the requested events or snapshot, and replies when the write is complete.</summary>
internal sealed class EtcdWriter : UntypedPersistentActor
{
    private static readonly byte[] EventPayload = new byte[100];

    private IActorRef replyTo = ActorRefs.Nobody;
    private double[] latenciesMillis = [];
    private int persistedCount;
    private long persistStartTimestamp;

    public EtcdWriter(string id)
    {
        PersistenceId = id;
        Random.Shared.NextBytes(EventPayload);
    }

    public override string PersistenceId { get; }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case PersistSequentially timed:
                replyTo = Sender;
                latenciesMillis = new double[timed.EventCount];
                persistedCount = 0;
                PersistNext();
                break;
            case PersistPipelined some:
                replyTo = Sender;
                for (var i = 0; i < some.EventCount; i++)
                    PersistAsync(EventPayload, _ => { });
                DeferAsync(some, ended => replyTo.Tell(ended.EventCount));
                break;
            case WriteSnapshot save:
                replyTo = Sender;
                SaveSnapshot(new byte[save.SizeInBytes]);
                break;
            case SaveSnapshotSuccess:
                replyTo.Tell(0);
                break;
            case SaveSnapshotFailure failure:
                ReplyWithFailure(failure.Cause);
                break;
        }
    }

    protected override void OnRecover(object message)
    {
        // Events are ignored: the benchmark measures only the time until the first command is handled.
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        ReplyWithFailure(cause);

    private void ReplyWithFailure(Exception cause) =>
        replyTo.Tell(new Status.Failure(new BenchException(cause.Message)));

    private void PersistNext()
    {
        if (persistedCount == latenciesMillis.Length)
        {
            replyTo.Tell(latenciesMillis);
            return;
        }

        persistStartTimestamp = TimeProvider.System.GetTimestamp();
        Persist(EventPayload, _ =>
        {
            latenciesMillis[persistedCount++] = TimeProvider
                .System.GetElapsedTime(persistStartTimestamp)
                .TotalMilliseconds;
            PersistNext();
        });
    }

    /// <summary>Persists the events with <c>PersistAsync</c>, without waiting between them.</summary>
    internal sealed record PersistPipelined(int EventCount);

    /// <summary>Persists the events one at a time. The reply has each latency in milliseconds.</summary>
    internal sealed record PersistSequentially(int EventCount);

    internal sealed record WriteSnapshot(int SizeInBytes);
}
