using Dcron.Actors.Protocol;

namespace Dcron.Actors.AkkaInternals;

/// <summary>
/// Fails the scheduler over as soon as its node is downed. Akka's singleton waits for removal, which needs every member
/// to be reachable, so one unresponsive executor would leave the cluster without a scheduler. With a membership table
/// that wait is unnecessary: a removal is stored before it is gossiped, only a listed node can begin a term, and the
/// journal rejects writes from earlier terms.
/// </summary>
/// <param name="managerPath">The path of the local singleton manager. It is notified only while
/// <see cref="MembershipMode"/> says that the membership table applies.</param>
/// <param name="proxyPath">The path of the local singleton proxy.</param>
internal sealed class SingletonFailover(string managerPath, string proxyPath) : UntypedActor
{
    // The manager's first, unnamed child tracks the oldest member. SingletonFailoverSpec fails if Akka changes that.
    private const string OldestTrackerName = "$a";

    private readonly Cluster cluster = Cluster.Get(Context.System);
    private bool usesMembershipTable;

    protected override void PreStart() =>
        cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.MemberDowned));

    protected override void PostStop() => cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case MembershipMode m:
                usesMembershipTable = m.IsTableAuthoritative;
                break;
            case ClusterEvent.MemberDowned m:
                AnnounceRemoval(m.Member);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void AnnounceRemoval(Member member)
    {
        if (!member.HasRole(NodeRoles.Scheduler) || member.Address == cluster.SelfAddress)
            return;
        var removed = new ClusterEvent.MemberRemoved(member.Copy(MemberStatus.Removed), MemberStatus.Down);
        Context.ActorSelection(proxyPath).Tell(removed);
        if (!usesMembershipTable || cluster.SelfMember.Status != MemberStatus.Up)
            return;
        Context.ActorSelection(managerPath).Tell(removed);
        Context.ActorSelection($"{managerPath}/{OldestTrackerName}").Tell(removed);
    }
}
