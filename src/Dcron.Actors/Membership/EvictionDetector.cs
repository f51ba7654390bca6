using Akka.Remote;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Membership;

/// <summary>
/// Shuts down a non-scheduler node that has been removed from the cluster, so that it can rejoin. It polls the
/// scheduler nodes every second, and <see cref="EvictionRule"/> evaluates their answers.
/// </summary>
/// <param name="seeds">Possible scheduler node addresses in addition to those in gossip, each as host:port.</param>
internal sealed class EvictionDetector : UntypedActor
{
    /// <summary>The number of consecutive checks that must find the node evicted.</summary>
    public const int RequiredEvictionConfirmations = 3;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Func<IEnumerable<string>> findSeeds;
    private readonly TimeProvider clock;
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly WakeTimer timer;
    private readonly List<MembershipAnswer> answers = [];
    private bool isQuarantinedBySchedulerNode;
    private int consecutiveEvictionConfirmations;

    public EvictionDetector(Func<IEnumerable<string>> seeds, TimeProvider clock)
    {
        findSeeds = seeds;
        this.clock = clock;
        timer = new WakeTimer(clock, Self);
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        timer.WakeAt(clock.Now() + PollInterval);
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
            case Wake:
                CheckMembership();
                break;
            case MembershipSaid m:
                OnMembershipAnswer(m);
                break;
            case ThisActorSystemQuarantinedEvent m:
                OnQuarantined(m.RemoteAddress);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private bool IsMember => cluster.State.Members.Any(m => m.UniqueAddress == cluster.SelfUniqueAddress);

    private void OnMembershipAnswer(MembershipSaid answer)
    {
        answers.Add(new MembershipAnswer(ClusterMembers.AddressOf(Sender.Path.Address), answer.IsMember));
        if (answer.IsMember)
            isQuarantinedBySchedulerNode = false;
    }

    private void OnQuarantined(Address by)
    {
        // A node that has quarantined this one no longer answers its requests.
        isQuarantinedBySchedulerNode |= cluster.State.Members.Any(m =>
            m.Address == by && m.HasRole(NodeRoles.Scheduler)
        );
        if (IsMember)
            return;
        // This node was downed before Akka's Welcome message arrived, so this process can never become a member.
        log.Error(
            "This node is shutting down: {0} considers it down because it was cut off while joining. Restart it to rejoin.",
            by
        );
        _ = NodeRemoval.ShutDownAsync(Context.System);
    }

    private void CheckMembership()
    {
        var state = cluster.State;
        var schedulers = state.Members.Where(m => m.HasRole(NodeRoles.Scheduler)).ToList();
        var known = schedulers.ConvertAll(m => new KnownScheduler(
            ClusterMembers.AddressOf(m.Address),
            m.Status == MemberStatus.Down,
            !state.Unreachable.Contains(m)
        ));
        var verdict = EvictionRule.Decide(known, answers, isQuarantinedBySchedulerNode);
        answers.Clear();
        var isMember = IsMember;
        var isEvicted = isMember && verdict is EvictionVerdict.Removed or EvictionVerdict.NoKnownSchedulerReachable;
        consecutiveEvictionConfirmations = isEvicted ? consecutiveEvictionConfirmations + 1 : 0;
        // Seed discovery can be expensive, so skip it while membership is confirmed.
        var others = verdict == EvictionVerdict.Member ? [] : findSeeds();
        if (consecutiveEvictionConfirmations == RequiredEvictionConfirmations)
        {
            log.Error(
                "This node is shutting down: {0}. Restart it to rejoin.",
                verdict == EvictionVerdict.Removed
                    ? "it was removed from the cluster, and no scheduler node recognizes it"
                    : "the scheduler nodes that it knows are gone, and the new ones joined while it was out of contact"
            );
            NodeRemoval.RemoveSelf(cluster);
            return;
        }

        timer.WakeAt(clock.Now() + PollInterval);
        if (!isMember)
            return;
        var asked = new AskMembership(new Incarnation(cluster.SelfUniqueAddress.Uid));
        var addresses = schedulers
            .Select(m => m.Address)
            .Union(others.Select(s => ClusterPeers.ToAkkaAddress(cluster.SelfAddress, s)));
        foreach (var address in addresses.Where(a => a != cluster.SelfAddress))
            Context.ActorSelection(new RootActorPath(address) / "user" / ClusterPeers.MembershipName).Tell(asked);
    }
}
