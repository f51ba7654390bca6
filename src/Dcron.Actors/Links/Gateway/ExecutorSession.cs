using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Remoting;

namespace Dcron.Actors.Links.Gateway;

/// <summary>A gateway's state for one linked executor process, across all its connections.</summary>
internal sealed class ExecutorSession
{
    /// <summary>Beyond this limit, a new request evicts the oldest one, which has long since timed out.</summary>
    private const int MaxPendingRequests = 1000;

    private Dictionary<LinkStreamId, IActorRef>? requestersByStreamId;
    private LinkStreamId lastRequestStreamId;

    public ExecutorSession(ActorSystem system, ActorPath gateway, LinkCall call)
    {
        LinkRequest = call;
        HistoryReplyTo = new ForwardingRef(system, gateway / $"{call.Node.Process}", (answer, _) =>
            Connection?.Send(answer, LinkStreamId.History)
        );
    }

    public LinkCall LinkRequest { get; set; }

    /// <summary>Null while the executor is disconnected.</summary>
    public LinkConnection? Connection { get; set; }

    /// <summary>Whether the executor has been told on the current connection that the executor registry has admitted
    /// it.</summary>
    public bool IsAdmitted { get; set; }

    /// <summary>The sender to which the history replies.</summary>
    public IActorRef HistoryReplyTo { get; }

    /// <summary>The scheduler that last sent orders through this gateway.</summary>
    public IActorRef Scheduler { get; set; } = ActorRefs.Nobody;

    public PulseRequest? LastLeaseRequest { get; set; }

    /// <summary>When the executor last requested a link or a lease, by the boot clock. A lease counts from its
    /// request.</summary>
    public long LastRequestAt { get; set; }

    /// <summary>The executor's wall clock at the zero of this node's boot clock.</summary>
    public DateTimeOffset? ClockAtBoot { get; set; }

    public TimeSpan? ClockOffset { get; set; }

    /// <summary>The executor's <see cref="LivenessPort"/>. Null if this node cannot reach it.</summary>
    public IPEndPoint? VerifiedLivenessPort { get; set; }

    /// <summary>Proof that the process has ended, and when it was obtained, by the boot clock.</summary>
    public (Absence Proof, long At)? TerminationProof { get; set; }

    public void SendRequest(object question, IActorRef asker)
    {
        requestersByStreamId ??= [];
        requestersByStreamId[++lastRequestStreamId] = asker;
        requestersByStreamId.Remove(lastRequestStreamId - MaxPendingRequests);
        Connection?.Send(question, lastRequestStreamId);
    }

    /// <summary>Removes and returns the actor that waits for the response with this request id. Null if none is
    /// waiting.</summary>
    public IActorRef? TakeRequester(LinkStreamId streamId) =>
        requestersByStreamId is not null && requestersByStreamId.Remove(streamId, out var asker) ? asker : null;
}
