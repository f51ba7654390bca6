using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;

namespace Dcron.Actors.AkkaInternals;

/// <summary>
/// Hands the scheduler on as soon as its node is down. Akka's singleton waits until that node is removed, which takes every member to be heard:
/// one silent executor would keep the cluster without a scheduler. Where the list rules, that wait protects nothing: who is out is in the store
/// before it is in gossip, no term begins off the list, and the journal refuses the writes of an earlier one.
/// </summary>
/// <param name="managerPath">Of the singleton's manager on this node, which is told only after <see cref="MembershipMode"/> that hold.</param>
/// <param name="proxyPath">Of its proxy on this node.</param>
internal sealed class SingletonFailover(string managerPath, string proxyPath) : UntypedActor
{
    // The manager leaves it to its first child, which has no name, to know who is oldest. SingletonFailoverSpec fails should Akka change that.
    private const string OldestWatch = "$a";

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private bool listRules;

    protected override void PreStart() =>
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberDowned));

    protected override void PostStop() => cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MembershipMode m: listRules = m.Holds; break;
            case ClusterEvent.MemberDowned m: PassOver(m.Member); break;
            default: Unhandled(message); break;
        }
    }

    private void PassOver(Member member)
    {
        if (!member.HasRole(NodeRoles.Scheduler) || member.Address == cluster.SelfAddress) return;
        var removed = new ClusterEvent.MemberRemoved(member.Copy(MemberStatus.Removed), MemberStatus.Down);
        Context.ActorSelection(proxyPath).Tell(removed);
        if (!listRules || cluster.SelfMember.Status != MemberStatus.Up) return;
        Context.ActorSelection(managerPath).Tell(removed);
        Context.ActorSelection($"{managerPath}/{OldestWatch}").Tell(removed);
    }
}
