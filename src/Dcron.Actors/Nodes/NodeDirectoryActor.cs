using Akka.Util;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Nodes;

/// <summary>Tracks the nodes known from gossip and the gateway, and serves the node list. Runs on every node at
/// /user/nodes. On a scheduler node it also confirms execution leases: it answers an executor's lease requests until
/// that member is downed or removed. All of its state comes from gossip or is resent every second, so a restart loses
/// nothing.</summary>
/// <param name="membership">The membership actor. Null if this node has none.</param>
public sealed class NodeDirectoryActor(TimeProvider clock, IActorRef? membership = null) : UntypedActor
{
    private static readonly Comparer<NodeView> NodeNameComparer = Comparer<NodeView>.Create(
        (a, b) => string.CompareOrdinal(a.Name, b.Name)
    );

    /// <summary>A joining node sees a member's startup settings before its reloaded profile arrives, and must not warn
    /// about them.</summary>
    private static readonly TimeSpan SettingsMismatchGracePeriod = TimeSpan.FromSeconds(3);

    private readonly WakeTimer mismatchTimer = new(clock, Context.Self);
    private readonly Cluster cluster = Cluster.Get(Context.System);
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly Dictionary<Address, Member> members = [];
    private readonly HashSet<Address> unreachableAddresses = [];
    private readonly Dictionary<Incarnation, Load> loads = [];
    private readonly Dictionary<Incarnation, NodeProfile> profiles = [];
    private readonly ClockOffsets clockOffsets = new();
    private readonly HashSet<string> loggedSettingsMismatches = new();
    private ImmutableArray<Disagreement> settingsMismatches = [];
    private LinkedNodes linkedNodes = new(0, []);
    private SortedList<string, NodeView>? cachedLinkedViews;
    private long term;
    private bool isMembershipTableAuthoritative;
    private Drains drains = Drains.None;

    private bool IsAlone =>
        members.Count == 1 && members.GetValueOrDefault(cluster.SelfAddress)?.Status == MemberStatus.Up;

    protected override void PreStart()
    {
        cluster.Subscribe(
            Self,
            ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent),
            typeof(ClusterEvent.IReachabilityEvent)
        );
        Context.System.EventStream.Subscribe(Self, typeof(MembershipMode));
        if (cluster.SelfRoles.Contains(NodeRoles.Scheduler))
            DistributedPubSub.Get(Context.System).Mediator.Tell(new Subscribe(UpdatesTopic.Name, Self));
    }

    protected override void PostStop()
    {
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        mismatchTimer.Dispose();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case PulseRequest m:
                ConfirmLease(m);
                break;
            case ClusterEvent.IMemberEvent m:
                OnMemberEvent(m);
                (Context.System.Scheduler as SleepingScheduler)?.SetNodeAlone(IsAlone);
                break;
            case ClusterEvent.UnreachableMember m:
                OnUnreachable(m.Member);
                break;
            case ClusterEvent.ReachableMember m:
                OnReachable(m.Member);
                break;
            case TermKnown m:
                term = Math.Max(term, m.Term);
                break;
            case MembershipMode m:
                isMembershipTableAuthoritative = m.IsTableAuthoritative;
                break;
            case AskTerm:
                Sender.Tell(new TermKnown(term));
                break;
            case Drains m when m.Term >= drains.Term:
                drains = m;
                cachedLinkedViews = null;
                break;
            case Drains:
                break; // from an earlier term
            case AskNodes m:
                Sender.Tell(new NodesShown(BuildNodeViews(m.OnlyExecutor)));
                break;
            case UpdateBatch m:
                UpdateTerm(m);
                break;
            case LeaveCluster m:
                HandleLeaveCluster(m);
                break;
            case DownNodes m:
                HandleDownNodes(m);
                break;
            case LinkedNodes m:
                OnLinkedNodes(m);
                break;
            case MemberReloaded m:
                OnMemberReloaded(m);
                break;
            case Wake:
                WarnOfMismatches();
                break;
            case SubscribeAck or UnsubscribeAck:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void ConfirmLease(PulseRequest m)
    {
        var member = members.Values.FirstOrDefault(x => x.UniqueAddress.Uid == m.From.Value && MayHoldLease(x));
        if (member is null)
            return;
        var offset = clockOffsets.AddSampleAndEstimate(m.From, m.Clock - clock.Now());
        if (clockOffsets.ShouldWarn(m.From, offset))
            log.Warning("Node {0}: {1}.", m.Node, NodeView.FormatClockWarning(offset));
        ClockLeads.For(Context.System).Record(m.From, offset);
        loads[m.From] = new Load(m, offset);
        Context.System.EventStream.Publish(new ClockOffsetMeasured(m.From, offset, m.RoundTrip));
        var pulse = new Pulse(term, m.From, m.Stamp);
        if (membership is null)
            Sender.Tell(pulse);
        else
            membership.Forward(new CompleteLeaseConfirmation(pulse, offset));
    }

    private static bool MayHoldLease(Member member) =>
        member.Status is MemberStatus.Up or MemberStatus.Leaving or MemberStatus.WeaklyUp;

    private void OnMemberEvent(ClusterEvent.IMemberEvent e)
    {
        if (e is ClusterEvent.MemberRemoved)
        {
            // Keep a newer incarnation at the same address: it is a different member.
            if (members.TryGetValue(e.Member.Address, out var known) && known.UniqueAddress == e.Member.UniqueAddress)
            {
                members.Remove(e.Member.Address);
                unreachableAddresses.Remove(e.Member.Address);
            }

            loads.Remove(IncarnationOf(e.Member));
            profiles.Remove(IncarnationOf(e.Member));
            clockOffsets.RemoveNode(IncarnationOf(e.Member));
            // When this node stops, Akka reports every member as removed.
            if (!IsSelf(e.Member) && !cluster.IsTerminated)
                log.Info("Node {0} ({1}) left the cluster.", NameOf(e.Member), AddressOf(e.Member.Address));
            PublishIfOldestScheduler(new Update.NodeGone(clock.Now(), NameOf(e.Member), AddressOf(e.Member.Address)));
            CompareSettings();
            return;
        }

        members[e.Member.Address] = e.Member;
        CompareSettings();
        if (e is not ClusterEvent.MemberUp)
            return;
        if (!IsSelf(e.Member))
            log.Info("Node {0} ({1}) is up.", NameOf(e.Member), AddressOf(e.Member.Address));
        PublishIfOldestScheduler(new Update.NodeUp(clock.Now(), NameOf(e.Member), AddressOf(e.Member.Address)));
    }

    private void OnLinkedNodes(LinkedNodes update)
    {
        // Once the gateway reports the term, this actor no longer needs its subscription to all job updates to learn
        // the term.
        if (linkedNodes.Term == 0 && update.Term > 0)
            DistributedPubSub.Get(Context.System).Mediator.Tell(new Unsubscribe(UpdatesTopic.Name, Self));
        linkedNodes = update;
        cachedLinkedViews = null;
        term = Math.Max(term, update.Term);
    }

    private void OnMemberReloaded(MemberReloaded news)
    {
        var isOutdated = news.Profile.Revision <= profiles.GetValueOrDefault(news.From)?.Revision;
        if (isOutdated || members.Values.All(m => IncarnationOf(m) != news.From))
            return;
        profiles[news.From] = news.Profile;
        CompareSettings();
    }

    private NodeProfile? ProfileOf(Member member) => profiles.GetValueOrDefault(IncarnationOf(member));

    private void CompareSettings()
    {
        settingsMismatches = AgreedSettings.FindDisagreements(
            members.Values.Select(m => (NameOf(m), ProfileOf(m)?.Settings ?? NodeRoles.DecodeSettings(m.Roles)))
        );
        mismatchTimer.WakeAt(clock.Now() + SettingsMismatchGracePeriod);
    }

    // Each mismatch is logged once while it lasts.
    private void WarnOfMismatches()
    {
        var now = settingsMismatches.Select(d => d.Description).ToHashSet();
        loggedSettingsMismatches.IntersectWith(now);
        foreach (var text in now)
            if (loggedSettingsMismatches.Add(text))
                log.Warning("Configuration mismatch between nodes: {0}.", text);
    }

    private void OnUnreachable(Member member)
    {
        if (unreachableAddresses.Add(member.Address))
            log.Warning("Node {0} ({1}) is unreachable.", NameOf(member), AddressOf(member.Address));
    }

    private void OnReachable(Member member)
    {
        if (unreachableAddresses.Remove(member.Address))
            log.Info("Node {0} ({1}) is reachable again.", NameOf(member), AddressOf(member.Address));
    }

    private bool IsSelf(Member member) => member.UniqueAddress == cluster.SelfUniqueAddress;

    private void UpdateTerm(UpdateBatch batch)
    {
        foreach (var began in batch.Updates.OfType<Update.TermBegan>())
            term = Math.Max(term, began.Term);
    }

    private void HandleLeaveCluster(LeaveCluster asked)
    {
        log.Info(asked.Rejoin ? "Leaving and rejoining the cluster: {0}." : "Leaving the cluster: {0}.", asked.Why);
        Sender.Tell(new Departing());
        // Not awaited, because the shutdown stops this actor too.
        _ = CoordinatedShutdown
            .Get(Context.System)
            .Run(asked.Rejoin ? RejoinShutdownReason.Instance : CoordinatedShutdown.ClusterLeavingReason.Instance);
    }

    private void HandleDownNodes(DownNodes asked)
    {
        // Forward the request to a node that can write the membership table. Downing through gossip alone would leave
        // the nodes in the table, which lets them keep starting work.
        if (membership is null && FindMembershipTableWriter(asked.Nodes) is { } keeper)
        {
            Context
                .ActorSelection(new RootActorPath(keeper.Address) / "user" / ClusterPeers.NodeDirectoryName)
                .Tell(asked, Sender);
            return;
        }

        foreach (var hub in new ClusterPeers(Context.System).GetGateways())
            hub.Tell(asked, Self);
        var dead = members.Values.Where(m => asked.Nodes.Contains(NameOf(m))).ToList();
        foreach (var member in dead)
        {
            var address = AddressOf(member.Address);
            log.Warning("Node {0} ({1}) is now considered down: {2}.", NameOf(member), address, asked.Why);
            if (!isMembershipTableAuthoritative)
                NodeRemoval.Remove(cluster, member);
        }

        if (isMembershipTableAuthoritative)
            membership.Tell(new RemovalRequested([.. dead.Select(IncarnationOf)], asked.Why));
        Sender.Tell(new Departing());
    }

    private Member? FindMembershipTableWriter(IReadOnlyCollection<string> excluded) =>
        members
            .Values.Where(m =>
                m.Status == MemberStatus.Up
                && NodeRoles.SupportsMembershipTable(m.Roles)
                && !unreachableAddresses.Contains(m.Address)
                && !excluded.Contains(NameOf(m))
            )
            .OrderBy(m => m, Member.AgeOrdering)
            .FirstOrDefault();

    // Only the oldest scheduler node publishes, so that subscribers get each update once.
    private void PublishIfOldestScheduler(Update update)
    {
        var publisher = members
            .Values.Where(m => m.HasRole(NodeRoles.Scheduler) && m.Status == MemberStatus.Up)
            .OrderBy(m => m, Member.AgeOrdering)
            .FirstOrDefault();
        if (publisher is not null && IsSelf(publisher))
            DistributedPubSub
                .Get(Context.System)
                .Mediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch([update])));
    }

    private ImmutableArray<NodeView> BuildNodeViews(string onlyExecutor)
    {
        var linked = cachedLinkedViews ??= BuildLinkedViews();
        List<NodeView> shown =
            onlyExecutor.Length == 0 ? [.. linked.Values]
            : linked.TryGetValue(onlyExecutor, out var found) ? [found]
            : [];
        foreach (var member in members.Values.Select(BuildMemberView))
        {
            var place = shown.BinarySearch(member, NodeNameComparer);
            if (place >= 0 && shown[place].IsLinked)
                shown[place] = member;
            else
                shown.Insert(place < 0 ? ~place : place, member);
        }

        return linkedNodes.NameClashes.IsEmpty ? [.. shown] : [.. shown.Select(WithNameClashProblem)];
    }

    private NodeView WithNameClashProblem(NodeView node) =>
        linkedNodes.NameClashes.TryGetValue(node.Name, out var clash)
            ? node with
            {
                Problems = node.Problems.SetItem(NodeProblems.NameClashKey, clash),
            }
            : node;

    private SortedList<string, NodeView> BuildLinkedViews()
    {
        var drained = drains.Nodes.ToDictionary(drain => drain.Node);
        var views = linkedNodes.Nodes.Select(node =>
            drained.TryGetValue(node.Name, out var drain) ? node with { Drain = drain } : node
        );
        return new(views.ToDictionary(node => node.Name), StringComparer.Ordinal);
    }

    private NodeView BuildMemberView(Member member)
    {
        var load = loads.GetValueOrDefault(IncarnationOf(member));
        var pulse = load?.Pulse;
        var status = unreachableAddresses.Contains(member.Address)
            ? NodeStatus.Unreachable
            : NodeStatusNames.Parse(member.Status.ToString());
        var name = NameOf(member);
        var differs = settingsMismatches.Where(d => d.InvolvesNode(name)).Select(d => d.DescribeForNode(name)).ToList();
        return new NodeView(
            name,
            AddressOf(member.Address),
            NodeRoles.DecodeRoles(member.Roles),
            ProfileOf(member)?.Tags ?? NodeRoles.DecodeTags(member.Roles),
            status,
            pulse?.Armed,
            pulse?.Running,
            pulse?.Queued,
            load?.ClockOffset
        )
        {
            MaxRunning = pulse?.Capacity is > 0 and var most ? most : null,
            MaxRequests = pulse?.MaxRequests ?? 0,
            RunningRequests = pulse?.RunningRequests ?? 0,
            InheritsAllVariables = pulse is { InheritsAllVariables: true },
            CouldAdopt = pulse is { CouldAdopt: true },
            Adoptable = pulse?.Adoptable ?? 0,
            Problems = NodeProblems.Create(pulse?.ShimProblem, ProfileOf(member), pulse?.CrontabProblem),
            Drain = drains.Find(name),
            Version = member.AppVersion is { } version && !version.Equals(AppVersion.Zero) ? version.ToString() : null,
            Disagreement = differs.Count > 0 ? string.Join("; ", differs) : null,
        };
    }

    private sealed record Load(PulseRequest Pulse, TimeSpan ClockOffset);
}
