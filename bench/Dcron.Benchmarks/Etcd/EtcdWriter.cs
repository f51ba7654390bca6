using Akka.Actor;
using Akka.Persistence;

namespace Dcron.Benchmarks;

/// <summary>Persists the requested events or snapshot, and replies when the write is complete.</summary>
internal sealed class EtcdWriter : UntypedPersistentActor
{
    private static readonly byte[] Event = new byte[100];

    private IActorRef replyTo = ActorRefs.Nobody;
    private double[] millis = [];
    private int done;
    private long since;

    public EtcdWriter(string id)
    {
        PersistenceId = id;
        Random.Shared.NextBytes(Event);
    }

    public override string PersistenceId { get; }

    protected override void OnCommand(object message)
    {
        switch (message)
        {
            case PersistSequentially timed:
                replyTo = Sender;
                millis = new double[timed.Events];
                done = 0;
                PersistNext();
                break;
            case PersistPipelined some:
                replyTo = Sender;
                for (var i = 0; i < some.Events; i++)
                    PersistAsync(Event, _ => { });
                DeferAsync(some, ended => replyTo.Tell(ended.Events));
                break;
            case WriteSnapshot save:
                replyTo = Sender;
                SaveSnapshot(new byte[save.Bytes]);
                break;
            case SaveSnapshotSuccess:
                replyTo.Tell(0);
                break;
            case SaveSnapshotFailure failure:
                Fail(failure.Cause);
                break;
        }
    }

    protected override void OnRecover(object message)
    {
        // Events are ignored: the benchmark measures only the time until the first command is handled.
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => Fail(cause);

    private void Fail(Exception cause) => replyTo.Tell(new Status.Failure(new BenchException(cause.Message)));

    private void PersistNext()
    {
        if (done == millis.Length)
        {
            replyTo.Tell(millis);
            return;
        }

        since = TimeProvider.System.GetTimestamp();
        Persist(Event, _ =>
        {
            millis[done++] = TimeProvider.System.GetElapsedTime(since).TotalMilliseconds;
            PersistNext();
        });
    }

    /// <summary>Persists the events with <c>PersistAsync</c>, without waiting between them.</summary>
    internal sealed record PersistPipelined(int Events);

    /// <summary>Persists the events one at a time. The reply has each latency in milliseconds.</summary>
    internal sealed record PersistSequentially(int Events);

    internal sealed record WriteSnapshot(int Bytes);
}
