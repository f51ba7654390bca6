using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;
using static Dcron.Actors.Nodes.ClusterMembers;

namespace Dcron.Actors.Membership;

/// <summary>Translates Akka's gossip into the input for the membership table's rules.</summary>
internal sealed class GossipReader
{
    private readonly Cluster cluster;
    private readonly TimeSpan unreachableThreshold;
    private readonly ReachabilityTracker reachability = new();
    private readonly UnreachableTracker unreachableTracker;
    private readonly Dictionary<UniqueAddress, TimeSpan> firstSeenAt = [];

    /// <param name="stableAfter">How long a member must be unreachable before that counts.</param>
    public GossipReader(Cluster cluster, TimeSpan stableAfter)
    {
        this.cluster = cluster;
        unreachableThreshold = stableAfter;
        var monitorsPerMember = cluster.Settings.MonitoredByNrOfMembers;
        unreachableTracker = new(cluster.SelfUniqueAddress, reachability, stableAfter, monitorsPerMember);
    }

    public void HandleEvent(ClusterEvent.IClusterDomainEvent happened, TimeSpan now)
    {
        if (Reachability.ReadUnreachablePairs(happened) is { } unheard)
            reachability.Update(unheard, now);
    }

    public GossipView Read(TimeSpan now)
    {
        var members = cluster.State.Members;
        if (!members.Any(m => m.UniqueAddress == cluster.SelfUniqueAddress))
            return GossipView.None;
        // Members that were present before this node joined are assumed to have been members long enough to detect
        // unreachable nodes.
        var metOthers = firstSeenAt.Count == 0 ? TimeSpan.MinValue / 2 : now;
        foreach (var address in members.Select(m => m.UniqueAddress))
            firstSeenAt.TryAdd(address, address == cluster.SelfUniqueAddress ? now : metOthers);
        var voters = ReachabilityTracker
            .GetActiveMembers(cluster)
            .ConvertAll(m =>
                ReachabilityTracker.ToVoter(m) with
                {
                    CanDetectUnreachable = HasObservedLongEnough(m, now),
                }
            );
        var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler)).Order(Member.AgeOrdering).ToList();
        var oldest = schedulers.Find(m =>
            m.Status is not (MemberStatus.Down or MemberStatus.Joining or MemberStatus.WeaklyUp)
        ) ?? schedulers.FirstOrDefault();
        return new GossipView(
            [.. members.Select(ToSeenNode)],
            unreachableTracker.FindLostMembers(voters, oldest?.UniqueAddress, now)
        )
        {
            Unreachable = unreachableTracker.UnreachableMembers,
            CurrentlyUnreachable = unreachableTracker.FindCurrentlyUnreachable(voters),
        };
    }

    private bool HasObservedLongEnough(Member member, TimeSpan now) =>
        now - firstSeenAt.GetValueOrDefault(member.UniqueAddress, now) > 2 * unreachableThreshold;

    private static GossipMember ToSeenNode(Member member) =>
        new(
            new ListedNode(IncarnationOf(member), NameOf(member), AddressOf(member.Address)),
            member.HasRole(NodeRoles.Scheduler),
            NodeRoles.SupportsMembershipTable(member.Roles),
            member.Status switch
            {
                MemberStatus.Joining or MemberStatus.WeaklyUp => GossipMemberStatus.Joining,
                MemberStatus.Up => GossipMemberStatus.Up,
                MemberStatus.Leaving or MemberStatus.Exiting => GossipMemberStatus.Leaving,
                _ => GossipMemberStatus.Down,
            }
        )
        {
            IsExecutor = member.HasRole(NodeRoles.Executor),
            LeaseDuration = NodeRoles.DecodeLeaseDuration(member.Roles),
        };
}
