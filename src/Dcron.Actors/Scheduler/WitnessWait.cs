using Dcron.Actors.Nodes;

namespace Dcron.Actors.Scheduler;

/// <summary>The executors that a new term hears before it plans, because one may know of a store rollback.</summary>
internal sealed class WitnessWait(
    ClusterEvent.CurrentClusterState cluster,
    bool awaitsRegistry,
    DateTimeOffset deadline
)
{
    private readonly HashSet<Incarnation> awaited =
    [
        .. from member in cluster.Members.Except(cluster.Unreachable)
        where member.HasRole(NodeRoles.Executor) && member.Status is MemberStatus.Up or MemberStatus.WeaklyUp
        select ClusterMembers.IncarnationOf(member),
    ];
    private bool isRegistryKnown = !awaitsRegistry;

    public DateTimeOffset Deadline => deadline;

    public bool HaveAllReported => isRegistryKnown && awaited.Count == 0;

    public void RecordRegistry(ExecutorRegistry registry)
    {
        if (!isRegistryKnown)
            awaited.UnionWith(registry.AdmittedByName.Values.Select(node => node.Process));
        isRegistryKnown = true;
    }

    public void RecordReport(NodeReady ready) => awaited.ExceptWith(ready.Predecessors.Add(ready.Node.Incarnation));
}
