using Akka.Cluster.Tools.PublishSubscribe;
using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>Adds the cluster's published updates to this node's ring buffer. Runs on every API node, at
/// /user/events.</summary>
public sealed class UpdateListener(UpdateRing ring) : UntypedActor
{
    public const string Name = "events";

    protected override void PreStart() =>
        DistributedPubSub.Get(Context.System).Mediator.Tell(new Subscribe(UpdatesTopic.Name, Self));

    protected override void OnReceive(object message)
    {
        if (message is UpdateBatch batch)
            ring.Add(batch);
        else if (message is not SubscribeAck)
            Unhandled(message);
    }
}
