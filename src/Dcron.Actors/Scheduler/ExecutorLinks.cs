using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Scheduler;

/// <summary>
/// Keeps one link per executor: member executors come from gossip, and linked ones from the executor registry.
/// </summary>
internal sealed class ExecutorLinks(
    IActorContext context,
    DcronSettings settings,
    SchedulerState state,
    PartitionRouter partitions,
    Action setTimer,
    TimeProvider clock
)
{
    private readonly ExecutorMembers members = new();
    private readonly Dictionary<Incarnation, IActorRef> linked = [];
    private readonly HashSet<Incarnation> linkedThatAnswered = [];

    /// <summary>Null until it has been read. No executor may be declared gone before that.</summary>
    private ExecutorRegistry? registry = settings.AcceptsLinks ? null : ExecutorRegistry.Empty;
    private bool hasSentNodesKnown;

    public ExecutorRegistry Registry => registry ?? ExecutorRegistry.Empty;

    /// <summary>Null if the cluster has none.</summary>
    public MemberList? MembershipTable { get; set; }

    public DateTimeOffset? NextLeaseExpiry =>
        Instants.Earliest(members.NextGone, hasSentNodesKnown || registry is null ? null : OldLeasesExpireAt);

    // One lease period into the term, executors that left before it can no longer start anything.
    private DateTimeOffset OldLeasesExpireAt => state.Terms[^1].At + settings.Lease;

    // Each member with role executor has a link, from when it is up until it is removed.
    public void OnMember(ClusterEvent.IMemberEvent e)
    {
        var member = e.Member;
        // Scheduler nodes serve the node list, so their node directories need the drains.
        if (e is ClusterEvent.MemberUp && member.HasRole(NodeRoles.Scheduler))
            context
                .ActorSelection(new RootActorPath(member.Address) / "user" / ClusterPeers.DirectoryName)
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
                GetOrCreateLink(member).Tell(new NodeLeaving(ClusterMembers.ProcessOf(member)));
                break;
            case ClusterEvent.MemberRemoved:
                if (members.LinkOf(member) is { } link)
                    context.Stop(link);
                partitions.TellAll(new NodeUnavailable(ClusterMembers.ProcessOf(member), Removed: true));
                members.Remove(member, clock.Now() + settings.Lease);
                setTimer();
                break;
        }
    }

    private IActorRef GetOrCreateLink(Member member)
    {
        if (members.LinkOf(member) is { } known)
            return known;
        var node = new NodeInfo(
            ClusterMembers.NameOf(member),
            ClusterMembers.ProcessOf(member),
            NodeRoles.TagsOf(member.Roles)
        );
        var executor = context.System.ActorSelection(
            new RootActorPath(member.Address) / "user" / ClusterPeers.ExecutorName
        );
        var term = state.Term;
        var all = partitions.All;
        var link = context.ActorOf(
            Props.Create(() => new ExecutorLink(term, node, executor, all, clock)),
            $"link-{node.Incarnation}"
        );
        members.Add(member, link);
        return link;
    }

    public void SetReachable(Member member, bool isReachable) =>
        members.LinkOf(member)?.Tell(new LinkReachable(isReachable));

    public void RecordDeath(NodeDied died) => members.RecordDeath(died);

    public void RecordReady(Incarnation process)
    {
        if (linked.ContainsKey(process))
            linkedThatAnswered.Add(process);
    }

    // A restarted partition has missed earlier messages.
    public void OnPartitionUp(PartitionUp up)
    {
        if (settings.AcceptsLinks && registry is { } linkedOnes)
            partitions.All[up.Index].Tell(BuildNodesAwaited(linkedOnes));
        foreach (var link in members.Links.Concat(linked.Values))
            link.Tell(up);
    }

    public void SendNodesKnownIfDue(IActorRef partition)
    {
        if (OldLeasesExpireAt <= clock.Now() && registry is { } read)
            partition.Tell(BuildNodesKnown(read));
    }

    public void ReportExpiredLeases(DateTimeOffset now)
    {
        foreach (var gone in members.TakeGone(now, MembershipTable))
            partitions.TellAll(gone);
        if (!hasSentNodesKnown && now >= OldLeasesExpireAt && registry is { } read)
        {
            hasSentNodesKnown = true;
            partitions.TellAll(BuildNodesKnown(read));
        }
    }

    private NodesKnown BuildNodesKnown(ExecutorRegistry read) =>
        new(members.GetPossiblyActive(clock.Now()).Union(read.Nodes.Keys)) { List = MembershipTable };

    private NodesAwaited BuildNodesAwaited(ExecutorRegistry read) =>
        new([
            .. members.GetPossiblyActive(DateTimeOffset.MaxValue),
            .. read.Admitted.Values.Select(node => node.Process),
        ]);

    public void OnRegistry(RegistryPersisted persisted)
    {
        var ends = persisted.Absences.ToDictionary(end => end.Process, end => end.StoppedBy);
        foreach (var barred in persisted.Registry.Barred.Keys)
            Unlink(barred, gone: null);
        foreach (var (process, node) in Registry.Nodes)
        {
            if (persisted.Registry.Nodes.ContainsKey(process))
                continue;
            var stoppedBy = ends.GetValueOrDefault(process);
            var isFree =
                linkedThatAnswered.Remove(process)
                || stoppedBy is not null
                || !node.MayHaveLeaseFromOldCluster(MembershipTable);
            Unlink(process, isFree ? new NodeGone(process, stoppedBy) : NodeGone.Unfenced(process));
        }

        if (registry is null)
            partitions.TellAll(BuildNodesAwaited(persisted.Registry));
        registry = persisted.Registry;
    }

    public void OnRoute(LinkRouted routed)
    {
        if (!linked.TryGetValue(routed.Node.Process, out var link))
        {
            if (routed.Gateway is null)
                return;
            var node = new NodeInfo(routed.Node.Name, routed.Node.Process, routed.Node.Tags);
            // Avoid the expression overload of Props.Create, which is too slow for thousands of links.
            linked[node.Incarnation] = link = context.ActorOf(
                Props.Create<ExecutorLink>(state.Term, node, routed.Gateway, partitions.All, clock)
            );
        }

        link.Tell(routed);
    }

    private void Unlink(Incarnation process, NodeGone? gone)
    {
        if (linked.Remove(process, out var link))
            link.Tell(new LinkEnded(gone));
        else if (gone is not null)
            partitions.TellAll(gone);
    }
}
