using Akka.Cluster.Tools.PublishSubscribe;
using Dcron.Core.Updates;

namespace Dcron.Application.Events;

/// <summary>Adds the cluster's published updates to this node's ring buffer. Runs on every API node, at
/// /user/events.</summary>
public sealed class UpdateListener : UntypedActor
{
    public const string Name = "events";

    private readonly UpdateRing ring;

    public UpdateListener(UpdateRing ring) => this.ring = ring;

    protected override void PreStart() =>
        DistributedPubSub.Get(Context.System).Mediator.Tell(new Subscribe(UpdatesTopic.Name, Self));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case UpdateBatch m:
                ring.Add(m);
                break;
            case SubscribeAck:
                break;
            default:
                Unhandled(message);
                break;
        }
    }
}
