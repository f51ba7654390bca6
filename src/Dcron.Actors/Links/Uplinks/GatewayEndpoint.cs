using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Remoting;

namespace Dcron.Actors.Links.Uplinks;

/// <summary>A linked executor's handle for one scheduler node, across reconnects. Messages sent while disconnected are
/// lost, as in remoting.</summary>
internal sealed class GatewayEndpoint(ActorSystem system, string address)
{
    private readonly ActorPath rootPath = new RootActorPath(
        ClusterPeers.ToAkkaAddress(new Address("akka.tcp", system.Name), address)
    );

    private readonly ResendBackoff joinBackoff = CreateJoinBackoff();

    public string Address => address;

    public LinkConnection? Connection { get; set; }

    /// <summary>Whether the executor is admitted on the current connection.</summary>
    public bool IsAdmitted { get; set; }

    public bool IsConnecting { get; set; }

    /// <summary>Why there is no connection.</summary>
    public string? LastError { get; set; }

    public IActorRef Gateway => field ??= CreateStreamActorRef(LinkStreamId.Gateway);

    public IActorRef History => field ??= CreateStreamActorRef(LinkStreamId.History);

    private IActorRef Scheduler => field ??= CreateStreamActorRef(LinkStreamId.Scheduler);

    /// <summary>Paces an executor that is not admitted yet. The limit is well below a job's wait for a node.</summary>
    public static ResendBackoff CreateJoinBackoff() =>
        new(TimeSpan.FromMilliseconds(300), TimeSpan.FromSeconds(3), Random.Shared);

    /// <summary>Allows one connection attempt at a time.</summary>
    /// <param name="isNewNode">Only a new node backs off. An admitted one is downed, with its work, unless it connects
    /// within seconds of a scheduler's return.</param>
    public bool TryBeginConnect(bool isNewNode, DateTimeOffset now)
    {
        if (Connection is not null || IsConnecting || (isNewNode && !joinBackoff.IsDue(now)))
            return false;
        joinBackoff.RecordSend(now);
        IsConnecting = true;
        return true;
    }

    /// <summary>Returns an actor reference that sends to the scheduler-side actor or client request that a
    /// <see cref="LinkStreamId"/> value identifies.</summary>
    public IActorRef GetStreamActorRef(LinkStreamId streamId) =>
        streamId switch
        {
            LinkStreamId.Gateway => Gateway,
            LinkStreamId.Scheduler => Scheduler,
            LinkStreamId.History => History,
            _ => CreateStreamActorRef(streamId),
        };

    private ForwardingRef CreateStreamActorRef(LinkStreamId streamId) =>
        new(system, rootPath / $"{streamId}", (message, _) => Connection?.Send(message, streamId));
}
