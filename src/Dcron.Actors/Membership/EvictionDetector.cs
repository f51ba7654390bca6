using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Membership;

/// <summary>
/// Ends a node without role scheduler that does not belong any more, so that it can join anew: scheduler nodes answer or refuse it, and none knows it as
/// a member. It was cut off and taken out, or has outlived all scheduler nodes that there were.
/// </summary>
/// <param name="seeds">Where scheduler nodes may be besides those that gossip names, each as host:port.</param>
internal sealed class EvictionDetector : UntypedActor
{
    /// <summary>So many times in a row it has to find itself outside.</summary>
    public const int Patience = 3;

    private static readonly TimeSpan Apart = TimeSpan.FromSeconds(1);

    private readonly Func<IEnumerable<string>> seeds;
    private readonly TimeProvider clock;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly WakeTimer timer;
    private bool isKnown;
    private bool isUnknown;
    private bool isRefused;
    private int roundsOutside;

    public EvictionDetector(Func<IEnumerable<string>> seeds, TimeProvider clock)
    {
        (this.seeds, this.clock) = (seeds, clock);
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        timer.At(clock.Now() + Apart);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        timer.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake: Ask(); break;
            case MembershipSaid { IsMember: true }: (isKnown, isRefused) = (true, false); break;
            case MembershipSaid: isUnknown = true; break;
            case ThisActorSystemQuarantinedEvent m: OnRefused(m.RemoteAddress); break;
            default: Unhandled(message); break;
        }
    }

    private bool IsMember => cluster.State.Members.Any(m => m.UniqueAddress == cluster.SelfUniqueAddress);

    private void OnRefused(Address by)
    {
        // Whoever has taken it out answers none of its questions any more.
        isRefused |= cluster.State.Members.Any(m => m.Address == by && m.HasRole(NodeRoles.Scheduler));
        if (IsMember) return;
        // It was taken out before its welcome arrived: as this process it will never be a member.
        log.Error("This node is shutting down: {0} considers it down because it was cut off while joining. Restart it to rejoin.", by);
        _ = NodeRemoval.ShutDownAsync(Context.System);
    }

    private void Ask()
    {
        var members = cluster.State.Members;
        var isMember = IsMember;
        roundsOutside = isMember && (isUnknown || isRefused) && !isKnown ? roundsOutside + 1 : 0;
        // Seeds may have to be looked for, which a node that is known can do without.
        var others = isKnown ? [] : seeds();
        (isKnown, isUnknown) = (false, false);
        if (roundsOutside == Patience)
        {
            log.Error("This node is shutting down: it was removed from the cluster, and no scheduler node recognizes it. Restart it to rejoin.");
            NodeRemoval.RemoveSelf(cluster);
            return;
        }

        timer.At(clock.Now() + Apart);
        if (!isMember) return;
        var asked = new AskMembership(new Incarnation(cluster.SelfUniqueAddress.Uid));
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler)).Select(m => m.Address);
        foreach (var address in schedulers.Union(others.Select(s => ClusterPeers.AddressAt(cluster.SelfAddress, s))).Where(a => a != cluster.SelfAddress))
            Context.ActorSelection(new RootActorPath(address) / "user" / ClusterPeers.MembershipName).Tell(asked);
    }
}
