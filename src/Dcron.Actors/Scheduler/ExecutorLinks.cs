using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Scheduler;

/// <summary>Keeps one link per executor: member executors come from gossip, and linked ones from the executor
/// registry.</summary>
internal sealed class ExecutorLinks(
    IActorContext context,
    DcronSettings settings,
    SchedulerState state,
    PartitionRouter partitions,
    Action setTimer,
    TimeProvider clock
)
{
    private readonly ExecutorMembers memberExecutors = new();
    private readonly OldLeaseWait oldLeases = new(settings.LeaseDuration);
    private readonly Dictionary<Incarnation, IActorRef> linkedExecutorLinks = [];
    private readonly HashSet<Incarnation> readyLinkedExecutors = [];

    /// <summary>Null until it has been read. No executor may be declared gone before that.</summary>
    private ExecutorRegistry? registry = settings.AcceptsLinkedExecutors ? null : ExecutorRegistry.Empty;
    private bool hasSentNodesKnown;

    public ExecutorRegistry Registry => registry ?? ExecutorRegistry.Empty;

    /// <inheritdoc cref="ClusterState.SchedulerFacts.DepartedExecutors"/>
    public ImmutableArray<Absence>? DepartedExecutors { get; private set; } =
        settings.AcceptsLinkedExecutors ? null : [];

    /// <summary>Null if the cluster has none.</summary>
    public MemberList? MembershipTable { get; set; }

    public DateTimeOffset? NextLeaseExpiry =>
        Instants.Earliest(
            memberExecutors.NextLeaseExpiry,
            hasSentNodesKnown || registry is null ? null : oldLeases.EndsAt
        );

    /// <summary>Call it when the term has begun, and after each change to the membership table.</summary>
    public void UpdateOldLeaseWait(params IEnumerable<Incarnation> schedulerNodes)
    {
        oldLeases.Update(MembershipTable, schedulerNodes, clock.Now());
        setTimer();
    }

    // Each member with role executor has a link, from when it is up until it is removed.
    public void HandleMemberEvent(ClusterEvent.IMemberEvent e)
    {
        var member = e.Member;
        if (member.HasRole(NodeRoles.Scheduler))
            UpdateOldLeaseWait(ClusterMembers.IncarnationOf(member));
        // Scheduler nodes serve the node list, so their node directories need the drains.
        if (e is ClusterEvent.MemberUp && member.HasRole(NodeRoles.Scheduler))
            context
                .ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.NodeDirectoryName)
                .Tell(state.Drains);
        if (!member.HasRole(NodeRoles.Executor))
            return;
        switch (e)
        {
            case ClusterEvent.MemberUp or ClusterEvent.MemberWeaklyUp:
                GetOrCreateLink(member);
                break;
            case ClusterEvent.MemberLeft or ClusterEvent.MemberExited:
                // A new scheduler may find the member already leaving, and still needs its results.
                GetOrCreateLink(member).Tell(new NodeLeaving(ClusterMembers.IncarnationOf(member)));
                break;
            case ClusterEvent.MemberRemoved:
                if (memberExecutors.FindLink(member) is { } link)
                    context.Stop(link);
                partitions.TellAll(new NodeUnavailable(ClusterMembers.IncarnationOf(member), IsRemoved: true));
                memberExecutors.Remove(member, clock.Now() + settings.LeaseDuration);
                setTimer();
                break;
        }
    }

    private IActorRef GetOrCreateLink(Member member)
    {
        if (memberExecutors.FindLink(member) is { } known)
            return known;
        var name = ClusterMembers.NameOf(member);
        var node = new NodeInfo(name, ClusterMembers.IncarnationOf(member), NodeRoles.DecodeTags(member.Roles));
        var path = new RootActorPath(member.Address) / "user" / ClusterPeers.ExecutorName;
        var executor = context.System.ActorSelection(path);
        var term = state.Term;
        var all = partitions.Partitions;
        var props = Props.Create(() => new ExecutorLink(term, node, executor, all, clock));
        var link = context.ActorOf(props, $"link-{node.Incarnation}");
        memberExecutors.Add(member, link);
        return link;
    }

    public void SetReachable(Member member, bool isReachable) =>
        memberExecutors.FindLink(member)?.Tell(new LinkReachable(isReachable));

    public void RecordDeath(NodeDied died) => memberExecutors.RecordDeath(died);

    public void RecordExecutorReady(Incarnation process)
    {
        if (linkedExecutorLinks.ContainsKey(process))
            readyLinkedExecutors.Add(process);
    }

    // Brings the partition up to date on the executors, because a partition that has restarted has missed the earlier
    // messages about them.
    public void OnPartitionUp(PartitionUp up)
    {
        if (settings.AcceptsLinkedExecutors && registry is { } linkedOnes)
            partitions.Partitions[up.Index].Tell(BuildNodesAwaited(linkedOnes));
        foreach (var link in memberExecutors.Links.Concat(linkedExecutorLinks.Values))
            link.Tell(up);
    }

    public void SendNodesKnownIfDue(IActorRef partition)
    {
        if (oldLeases.EndsAt <= clock.Now() && registry is { } read)
            partition.Tell(BuildNodesKnown(read));
    }

    public void ReportExpiredLeases(DateTimeOffset now)
    {
        foreach (var gone in memberExecutors.TakeMembersWithExpiredLeases(now, MembershipTable))
            partitions.TellAll(gone);
        if (!hasSentNodesKnown && now >= oldLeases.EndsAt && registry is { } read)
        {
            hasSentNodesKnown = true;
            partitions.TellAll(BuildNodesKnown(read));
        }
    }

    private NodesKnown BuildNodesKnown(ExecutorRegistry read) =>
        new(memberExecutors.GetPossiblyActiveProcesses(clock.Now()).Union(read.Nodes.Keys))
        {
            MembershipTable = MembershipTable,
        };

    private NodesAwaited BuildNodesAwaited(ExecutorRegistry read) =>
        new([
            .. memberExecutors.GetPossiblyActiveProcesses(DateTimeOffset.MaxValue),
            .. read.AdmittedByName.Values.Select(node => node.Process),
        ]);

    public void HandleRegistryPersisted(RegistryPersisted persisted)
    {
        var ends = persisted.DepartedExecutors.ToDictionary(end => end.Process);
        foreach (var barred in persisted.Registry.BarReasonsByProcess.Keys)
            CloseLink(barred, gone: null);
        foreach (var (process, node) in Registry.Nodes)
        {
            if (persisted.Registry.Nodes.ContainsKey(process))
                continue;
            var stoppedBy = ends.TryGetValue(process, out var end) ? end.StoppedBy ?? GetLeaseEnd(node, end) : null;
            var isFree =
                readyLinkedExecutors.Remove(process)
                || stoppedBy is not null
                || !node.MayHaveLeaseFromOldCluster(MembershipTable);
            CloseLink(process, isFree ? new NodeGone(process, stoppedBy) : NodeGone.CreateUnfenced(process));
        }

        if (registry is null)
            partitions.TellAll(BuildNodesAwaited(persisted.Registry));
        registry = persisted.Registry;
        DepartedExecutors = persisted.DepartedExecutors;
    }

    /// <summary>When the last lease of a silent executor ended, by its own clock. Null if that is unknown.</summary>
    private DateTimeOffset? GetLeaseEnd(LinkedNode node, Absence removal)
    {
        if (removal.ExecutorClock is not { } measured || node.MayHaveLeaseFromOldCluster(MembershipTable))
            return null;
        var latestClock = Instants.Later(clock.Now(), measured) + Instants.MaxClockSkew;
        return latestClock - removal.LeaseAge + node.Lease;
    }

    public void HandleLinkRouted(LinkRouted routed)
    {
        if (!linkedExecutorLinks.TryGetValue(routed.Node.Process, out var link))
        {
            if (routed.Gateway is null)
                return;
            var node = new NodeInfo(routed.Node.Name, routed.Node.Process, routed.Node.Tags);
            // Avoid the expression overload of Props.Create, which is too slow for thousands of links.
            var props = Props.Create<ExecutorLink>(state.Term, node, routed.Gateway, partitions.Partitions, clock);
            linkedExecutorLinks[node.Incarnation] = link = context.ActorOf(
                props.WithDispatcher(LinkDispatcher.DispatcherId)
            );
        }

        link.Tell(routed);
    }

    private void CloseLink(Incarnation process, NodeGone? gone)
    {
        if (linkedExecutorLinks.Remove(process, out var link))
            link.Tell(new LinkEnded(gone));
        else if (gone is not null)
            partitions.TellAll(gone);
    }
}
