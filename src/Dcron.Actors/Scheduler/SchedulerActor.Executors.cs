using Akka.Actor;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler;

// Keeps one link per executor. Member executors come from gossip, and linked ones from the executor registry.
internal sealed partial class SchedulerActor
{
    private readonly Dictionary<Incarnation, IActorRef> linked = [];
    private readonly HashSet<Incarnation> linkedThatAnswered = [];

    /// <summary>Null until it has been read. No executor may be declared gone before that.</summary>
    private ExecutorRegistry? registry;

    // Each member with role executor has a link, from when it is up until it is removed.
    private void OnMember(ClusterEvent.IMemberEvent e)
    {
        var member = e.Member;
        // The directories of scheduler nodes serve the node list, so they need the drains.
        if (e is ClusterEvent.MemberUp && member.HasRole(NodeRoles.Scheduler))
            Context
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
                    Context.Stop(link);
                TellPartitions(new NodeUnavailable(ClusterMembers.ProcessOf(member), Removed: true));
                members.Remove(member, clock.Now() + settings.Lease);
                SetTimer();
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
        var executor = Context.System.ActorSelection(
            new RootActorPath(member.Address) / "user" / ClusterPeers.ExecutorName
        );
        var term = state.Term;
        var link = Context.ActorOf(
            Props.Create(() => new ExecutorLink(term, node, executor, partitions, clock)),
            $"link-{node.Incarnation}"
        );
        members.Add(member, link);
        return link;
    }

    private void OnNodeReady(NodeReady ready)
    {
        // An executor that reconnects within this term reports the current term, which says nothing about earlier ones.
        if (ready.PreviousTerm < state.Term)
            start.RecordEarlierTerm(ready.PreviousTerm);
        if (linked.ContainsKey(ready.Node.Incarnation))
            linkedThatAnswered.Add(ready.Node.Incarnation);
        start.RecordNodeUp();
        CheckClusterStart();
    }

    private NodesKnown BuildNodesKnown(ExecutorRegistry read) =>
        new(members.GetPossiblyActive(clock.Now()).Union(read.Nodes.Keys)) { List = membershipTable };

    private NodesAwaited BuildNodesAwaited(ExecutorRegistry read) =>
        new([
            .. members.GetPossiblyActive(DateTimeOffset.MaxValue),
            .. read.Admitted.Values.Select(node => node.Process),
        ]);

    private void OnRegistry(RegistryPersisted persisted)
    {
        var ends = persisted.Absences.ToDictionary(end => end.Process, end => end.StoppedBy);
        foreach (var barred in persisted.Registry.Barred.Keys)
            Unlink(barred, gone: null);
        foreach (var (process, node) in (registry ?? ExecutorRegistry.Empty).Nodes)
        {
            if (persisted.Registry.Nodes.ContainsKey(process))
                continue;
            var stoppedBy = ends.GetValueOrDefault(process);
            var isFree =
                linkedThatAnswered.Remove(process)
                || stoppedBy is not null
                || !node.MayHaveLeaseFromOldCluster(membershipTable);
            Unlink(process, isFree ? new NodeGone(process, stoppedBy) : NodeGone.Unfenced(process));
        }

        if (registry is null)
            TellPartitions(BuildNodesAwaited(persisted.Registry));
        registry = persisted.Registry;
        features.Publish(Facts);
        SetTimer();
    }

    private void OnRoute(LinkRouted routed)
    {
        if (!linked.TryGetValue(routed.Node.Process, out var link))
        {
            if (routed.Gateway is null)
                return;
            var node = new NodeInfo(routed.Node.Name, routed.Node.Process, routed.Node.Tags);
            // Avoid the expression overload of Props.Create, which is too slow for thousands of links.
            linked[node.Incarnation] = link = Context.ActorOf(
                Props.Create<ExecutorLink>(state.Term, node, routed.Gateway, partitions, clock)
            );
        }

        link.Tell(routed);
    }

    private void Unlink(Incarnation process, NodeGone? gone)
    {
        if (linked.Remove(process, out var link))
            link.Tell(new LinkEnded(gone));
        else if (gone is not null)
            TellPartitions(gone);
    }
}
