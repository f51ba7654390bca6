using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Nodes;

/// <summary>Tracks which members cannot reach which others according to gossip, and since when. Each update carries the
/// full set.</summary>
internal sealed class ReachabilityTracker
{
    private Dictionary<UnreachablePair, TimeSpan> unreachableSince = [];

    /// <summary>All current unreachability reports, regardless of their age.</summary>
    public IReadOnlyCollection<UnreachablePair> UnreachablePairs => unreachableSince.Keys;

    public bool AreAllReachable => unreachableSince.Count == 0;

    public void Update(IReadOnlyList<UnreachablePair> all, TimeSpan now) =>
        unreachableSince = all.ToDictionary(u => u, u => unreachableSince.GetValueOrDefault(u, now));

    /// <summary>Reports that have lasted for the given time, with a tolerance for a timer that fires early.</summary>
    public List<UnreachablePair> GetPairsUnreachableFor(TimeSpan length, TimeSpan now) =>
        [.. unreachableSince.Where(u => now - u.Value >= 0.9 * length).Select(u => u.Key)];

    /// <summary>Members whose reachability matters: all that are not down, exiting or removed.</summary>
    public static List<Member> GetActiveMembers(Cluster cluster)
    {
        var concerned = cluster.State.Members.Where(m =>
            m.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed)
        );
        return [.. concerned.OrderBy(m => m.Address, Member.AddressOrdering)];
    }

    public static Voter ToVoter(Member member) =>
        new(member.UniqueAddress, member.HasRole(NodeRoles.Scheduler), member.Status == MemberStatus.Up);
}
