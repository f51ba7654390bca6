using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;

namespace Dcron.Actors.Membership;

/// <summary>
/// Determines which members have been unreachable long enough to be removed from the membership table. A joining node
/// can take over the scheduler only when all members are reachable, so overlapping outages would leave the cluster
/// without one. Once the scheduler has been missing for <paramref name="stableAfter"/>, a further outage therefore
/// counts as soon as most other members confirm it.
/// </summary>
/// <param name="stableAfter">How long a member must be unreachable before it counts as lost.</param>
/// <param name="monitorsPerMember">Number of members that monitor each member.</param>
internal sealed class UnreachableTracker(
    UniqueAddress self,
    ReachabilityTracker reachability,
    TimeSpan stableAfter,
    int monitorsPerMember
)
{
    private TimeSpan? schedulerMissingSince;

    /// <summary>Members that this node cannot reach.</summary>
    public ImmutableHashSet<Incarnation> UnreachableMembers =>
        [.. reachability.UnreachablePairs.Where(c => c.Observer == self).Select(c => new Incarnation(c.Subject.Uid))];

    /// <summary>Members that this node's side of the cluster cannot reach, however briefly. A member that is set aside
    /// only for its own reports is not among them.</summary>
    public ImmutableHashSet<Incarnation> FindCurrentlyUnreachable(IReadOnlyList<Voter> voters)
    {
        if (reachability.AreAllReachable)
            return [];
        var reports = reachability.UnreachablePairs;
        var others = Survivors.FindUnreachableFrom(self, voters, reports, reports, monitorsPerMember) ?? [];
        return [.. reports.Select(c => c.Subject).Where(others.Contains).Select(s => new Incarnation(s.Uid))];
    }

    /// <param name="voters">All members that are not down or exiting, lowest address first.</param>
    /// <param name="oldest">The oldest scheduler node, which runs or last ran the scheduler. A downed one only if it
    /// has no successor yet.</param>
    /// <returns>Null if this node itself has the connectivity problem.</returns>
    public ImmutableHashSet<Incarnation>? FindLostMembers(
        IReadOnlyList<Voter> voters,
        UniqueAddress? oldest,
        TimeSpan now
    )
    {
        var ids = voters.Select(v => v.Id).ToHashSet();
        var complaints = reachability
            .UnreachablePairs.Where(c => ids.Contains(c.Observer) && ids.Contains(c.Subject))
            .ToLookup(c => c.Subject);
        var isSchedulerMissing = oldest is not null && (!ids.Contains(oldest) || complaints.Contains(oldest));
        schedulerMissingSince = isSchedulerMissing ? schedulerMissingSince ?? now : null;
        if (reachability.AreAllReachable)
            return [];

        var counted = reachability.GetPairsUnreachableFor(stableAfter, now);
        // The two ends of a broken link report each other at different times. Count the later report too, or the node
        // that was never cut off would be considered lost.
        var reversed = counted.Select(c => new UnreachablePair(c.Subject, c.Observer));
        counted = [.. counted.Union(reversed.Where(reachability.UnreachablePairs.Contains))];
        if (now - schedulerMissingSince >= stableAfter)
        {
            var reachable = ids.Where(id => !complaints.Contains(id)).ToHashSet();
            var confirmed = complaints.Where(of =>
                2 * of.Count(c => reachable.Contains(c.Observer)) > Math.Min(reachable.Count, monitorsPerMember)
            );
            counted = [.. counted.Union(confirmed.SelectMany(of => of).Where(c => reachable.Contains(c.Observer)))];
        }

        return Survivors
            .FindUnreachableFrom(self, voters, counted, reachability.UnreachablePairs, monitorsPerMember)
            ?.Select(s => new Incarnation(s.Uid))
            .ToImmutableHashSet();
    }
}
