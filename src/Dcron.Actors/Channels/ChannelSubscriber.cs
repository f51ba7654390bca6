namespace Dcron.Actors.Channels;

/// <summary>Passes updates to the node's <see cref="ChannelReplica"/>, and confirms them. One on every scheduler and
/// API node; it has no state.</summary>
public sealed class ChannelSubscriber(ChannelReplica channelCopy) : UntypedActor
{
    public const string Name = "channels";

    protected override void OnReceive(object message)
    {
        var self = Self;
        var scheduler = Sender;
        switch (message)
        {
            // Run on the thread pool, because applying the update writes files.
            case ChannelsUpdate m:
                _ = Task.Run(() => channelCopy.Apply(m)).PipeTo(self, scheduler, failure: e => new Failed(e));
                break;
            case ChannelsConfirmed m:
                scheduler.Tell(m);
                break;
            case Failed m:
                Context.GetLogger().Error(m.Cause, "Could not apply the managed notification channels; will retry.");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private sealed record Failed(Exception Cause) : INoSerializationVerificationNeeded;
}

/// <summary>A member that sends notifications, and so needs the channels.</summary>
/// <param name="Id">The unique id of the member's process.</param>
internal sealed record ChannelNode(
    long Id,
    string Name,
    bool IsScheduler,
    bool SupportsChannelUpdates,
    ICanTell Subscriber
)
{
    public static IReadOnlyList<ChannelNode> ListAll(ActorSystem system)
    {
        var cluster = Cluster.Get(system);
        return
        [
            .. from member in cluster
                .State.Members.Append(cluster.SelfMember)
                .DistinctBy(member => member.UniqueAddress)
            where member.HasRole(NodeRoles.Scheduler) || member.HasRole(NodeRoles.Api)
            let isSelf = member.UniqueAddress == cluster.SelfUniqueAddress
            let root = new RootActorPath(isSelf ? system.DeadLetters.Path.Address : member.Address)
            select new ChannelNode(
                member.UniqueAddress.Uid,
                NodeRoles.DecodeName(member.Roles) ?? member.Address.ToString(),
                member.HasRole(NodeRoles.Scheduler),
                isSelf || NodeRoles.AllowsFormat(member.Roles, StoreFormat.V3),
                system.ActorSelection(root / "user" / ChannelSubscriber.Name)
            ),
        ];
    }
}
