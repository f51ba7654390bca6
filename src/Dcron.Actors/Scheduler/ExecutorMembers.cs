using Dcron.Actors.Nodes;

namespace Dcron.Actors.Scheduler;

/// <summary>Tracks the links of member executors. A removed member is kept for one more lease period, in which it may
/// still start work.</summary>
internal sealed class ExecutorMembers
{
    private readonly Dictionary<Incarnation, IActorRef> links = [];
    private readonly Dictionary<Incarnation, DateTimeOffset> leaseExpiries = [];
    private readonly Dictionary<Incarnation, DateTimeOffset?> stopTimesOfDeadProcesses = [];

    public IEnumerable<IActorRef> Links => links.Values;

    public IActorRef? FindLink(Member member) => links.GetValueOrDefault(ClusterMembers.IncarnationOf(member));

    public void Add(Member member, IActorRef link) => links[ClusterMembers.IncarnationOf(member)] = link;

    /// <param name="leaseEnds">When its last execution lease expires.</param>
    public void Remove(Member member, DateTimeOffset leaseEnds)
    {
        var incarnation = ClusterMembers.IncarnationOf(member);
        links.Remove(incarnation);
        var isDead = stopTimesOfDeadProcesses.ContainsKey(incarnation);
        leaseExpiries[incarnation] = isDead ? DateTimeOffset.MinValue : leaseEnds;
    }

    /// <summary>Records a confirmed death, so the lease need not expire first. A process that is still a member counts
    /// as gone once it is removed.</summary>
    public void RecordDeath(NodeDied died)
    {
        stopTimesOfDeadProcesses[died.Node] = died.StoppedNoLaterThan;
        if (!links.ContainsKey(died.Node))
            leaseExpiries[died.Node] = DateTimeOffset.MinValue;
    }

    public DateTimeOffset? NextLeaseExpiry => leaseExpiries.Count == 0 ? null : leaseExpiries.Values.Min();

    /// <param name="list">The membership table. Null if the cluster has none.</param>
    public IReadOnlyList<NodeGone> TakeMembersWithExpiredLeases(DateTimeOffset now, MemberList? list)
    {
        var gone = leaseExpiries.Where(x => x.Value <= now).Select(x => x.Key).ToList();
        foreach (var incarnation in gone)
            leaseExpiries.Remove(incarnation);
        return gone.ConvertAll(g =>
            list?.FindDowningChange(g) is { Free: false } && !stopTimesOfDeadProcesses.ContainsKey(g)
                ? NodeGone.CreateUnfenced(g)
                : new NodeGone(g, stopTimesOfDeadProcesses.GetValueOrDefault(g))
        );
    }

    /// <summary>Processes that may still start armed attempts.</summary>
    public ImmutableHashSet<Incarnation> GetPossiblyActiveProcesses(DateTimeOffset now) =>
        [.. links.Keys, .. leaseExpiries.Where(x => x.Value > now).Select(x => x.Key)];
}
