using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Membership;

/// <summary>Answers the <see cref="EvictionDetector"/>s on a scheduler node that has no membership table. Such a node
/// forms a new cluster when it restarts, and the members of the old one would wait for it forever. It has no
/// state.</summary>
internal sealed class MembershipResponder : UntypedActor
{
    private readonly Cluster cluster = Cluster.Get(Context.System);

    protected override void OnReceive(object message)
    {
        if (message is not AskMembership asked)
            Unhandled(message);
        else if (cluster.SelfMember.Status == MemberStatus.Up)
            Sender.Tell(
                new MembershipSaid(
                    cluster.State.Members.Any(member => ClusterMembers.IncarnationOf(member) == asked.From)
                )
            );
    }
}
