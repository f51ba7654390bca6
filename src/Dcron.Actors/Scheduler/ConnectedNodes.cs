using Dcron.Actors.ClusterState;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Scheduler;

/// <summary>Combines gossip and the executor registry: which nodes are connected, and why the others are not.</summary>
internal sealed class ConnectedNodes(IEnumerable<Member> initialMembers)
{
    private const string ShutDownReason = "it was shut down";
    private static readonly ImmutableArray<string> LinkedRoles = [NodeRoles.Executor];

    private readonly Dictionary<Incarnation, Member> members = initialMembers.ToDictionary(IncarnationOf);
    private Incarnation? lastExitedMember;

    public void Apply(ClusterEvent.IMemberEvent change)
    {
        var process = IncarnationOf(change.Member);
        if (change is ClusterEvent.MemberRemoved)
            members.Remove(process);
        else
            members[process] = change.Member;
        if (change is ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Leaving or MemberStatus.Exiting })
            lastExitedMember = process;
    }

    public IEnumerable<string> ListNames(ExecutorRegistry registry) =>
        members.Values.Select(NameOf).Concat(registry.AdmittedByName.Keys);

    /// <summary>The executors that may have connected or disconnected.</summary>
    public static IEnumerable<string> ListChangedNames(ExecutorRegistry before, ExecutorRegistry after)
    {
        if (after.LastChange is not { Since: > 0 } change || change.Since != before.Version)
            return before.AdmittedByName.Keys.Concat(after.AdmittedByName.Keys);
        var departed = change.Gone.Concat(change.Barred.Select(bar => bar.Process)).Where(before.Nodes.ContainsKey);
        return change.Added.Concat(departed.Select(process => before.Nodes[process])).Select(node => node.Name);
    }

    /// <summary>The connected nodes among these names.</summary>
    public Dictionary<string, NodeRecord> FindAll(HashSet<string> names, ExecutorRegistry registry)
    {
        Dictionary<string, NodeRecord> nodes = [];
        var named = members.Values.Where(m => m.Status != MemberStatus.Joining && names.Contains(NameOf(m)));
        // A restarted node's old process may still be a member, so the newer process overwrites it.
        foreach (var member in named.Order(Member.AgeOrdering))
            nodes[NameOf(member)] = new(
                NameOf(member),
                IncarnationOf(member),
                AddressOf(member.Address),
                NodeRoles.DecodeRoles(member.Roles),
                NodeRoles.DecodeTags(member.Roles)
            )
            {
                ForgetAfter = NodeRoles.DecodeForgetAfter(member.Roles),
            };
        foreach (var name in names)
            if (registry.AdmittedByName.TryGetValue(name, out var node))
                nodes[name] = new(name, node.Process, node.Address, LinkedRoles, node.Tags)
                {
                    ForgetAfter = node.ForgetAfter,
                };
        return nodes;
    }

    public string WhyGone(Incarnation process, SchedulerFacts facts)
    {
        if (facts.DepartedExecutors?.FirstOrDefault(end => end.Process == process) is { StoppedBy: not null } stop)
            return stop.HasLeft ? ShutDownReason : ListChange.CrashedReason;
        var change = facts.Members?.Changes.LastOrDefault(one => one.IncludesProcess(process));
        if (change is { Kind: ListChangeKind.TakenOut })
            return change.Why;
        if (change is { Kind: ListChangeKind.Left } || process == lastExitedMember)
            return ShutDownReason;
        return facts.Executors.BarReasonsByProcess.GetValueOrDefault(process, "it is no longer connected");
    }
}
