using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Nodes;

/// <summary>Decides which members survive a network partition: those that reach each other and include a majority of
/// the scheduler nodes. A pure function, so nodes with the same gossip agree. In a partial partition, the members with
/// the most broken links are excluded first, so that one faulty node does not bring down the rest.</summary>
internal static class Survivors
{
    /// <param name="members">All members that are not down or exiting, lowest address first.</param>
    /// <param name="complaints">Unreachability reports.</param>
    /// <param name="watchers">Number of members that monitor each member.</param>
    /// <returns>Empty if no side has a majority of the scheduler nodes, because none can then be sure that it is the
    /// only one.</returns>
    public static ImmutableHashSet<UniqueAddress> FindSurvivingMembers(
        IReadOnlyList<Voter> members,
        IEnumerable<UnreachablePair> complaints,
        int watchers
    )
    {
        return FindMajoritySide(sparesSchedulers: false) ?? FindMajoritySide(sparesSchedulers: true) ?? [];

        ImmutableHashSet<UniqueAddress>? FindMajoritySide(bool sparesSchedulers)
        {
            var all = complaints.ToList();
            var (here, there) = SplitByReachability(members, all, all, watchers, sparesSchedulers);
            return here.Count == members.Count || HasMajority(members, here) ? here
                : HasMajority(members, there) ? there
                : null;
        }
    }

    /// <summary>Members that this node's side of the partition cannot reach, majority or not. Null if this node itself
    /// is faulty.</summary>
    /// <param name="lasting">The reports that have persisted.</param>
    /// <param name="complaints">All reports, including newer ones, which can confirm the persistent ones.</param>
    public static ImmutableHashSet<UniqueAddress>? FindUnreachableFrom(
        UniqueAddress self,
        IReadOnlyList<Voter> members,
        IEnumerable<UnreachablePair> lasting,
        IReadOnlyCollection<UnreachablePair> complaints,
        int watchers
    )
    {
        var (here, _) = SplitByReachability(members, lasting, complaints, watchers, sparesSchedulers: false);
        return here.Contains(self) ? [.. members.Select(m => m.Id).Where(m => !here.Contains(m))] : null;
    }

    // Returns the members that reach each other, and those that they cannot reach. A member with broken links to both
    // sides is in neither.
    private static (ImmutableHashSet<UniqueAddress> Here, ImmutableHashSet<UniqueAddress> There) SplitByReachability(
        IReadOnlyList<Voter> members,
        IEnumerable<UnreachablePair> lasting,
        IReadOnlyCollection<UnreachablePair> complaints,
        int watchers,
        bool sparesSchedulers
    )
    {
        var here = members.Select(m => m.Id).ToImmutableHashSet();
        var remaining = lasting
            .Where(c => c.Observer != c.Subject && here.Contains(c.Observer) && here.Contains(c.Subject))
            .ToList();
        while (true)
        {
            var there = remaining.Select(c => c.Subject).ToImmutableHashSet();
            var suspects = remaining.Where(c => there.Contains(c.Observer)).Select(c => c.Observer).ToHashSet();
            // If no observer is itself unreachable and all members monitor each other, look for faulty observers: at
            // least half of a side must agree that a member is unreachable.
            if (suspects.Count == 0 && members.Count <= watchers + 1)
            {
                var observers = members.Where(m =>
                    m.CanDetectUnreachable && here.Contains(m.Id) && !there.Contains(m.Id)
                );
                suspects = FindObserversInMinority(remaining, complaints, [.. observers.Select(m => m.Id)]);
            }
            if (suspects.Count == 0)
                return (here.Except(there), there);

            var worst = FindWorstConnected(members, remaining, suspects, sparesSchedulers);
            here = here.Remove(worst);
            remaining.RemoveAll(c => c.Observer == worst || c.Subject == worst);
        }
    }

    // Observers that cannot reach a member that most of their own side can reach.
    private static HashSet<UniqueAddress> FindObserversInMinority(
        List<UnreachablePair> lasting,
        IReadOnlyCollection<UnreachablePair> complaints,
        HashSet<UniqueAddress> part
    ) =>
        lasting
            .GroupBy(c => c.Subject, c => c.Observer)
            .Where(g => 2 * complaints.Count(c => c.Subject == g.Key && part.Contains(c.Observer)) < part.Count)
            .SelectMany(g => g)
            .ToHashSet();

    /// <summary>The suspect with broken links to the most other members.</summary>
    private static UniqueAddress FindWorstConnected(
        IReadOnlyList<Voter> members,
        List<UnreachablePair> complaints,
        HashSet<UniqueAddress> suspects,
        bool sparesSchedulers
    )
    {
        var peers = complaints
            .Concat(complaints.Select(c => new UnreachablePair(c.Subject, c.Observer)))
            .Distinct()
            .ToLookup(c => c.Observer);
        // On a tie, exclude an executor before a scheduler node, and then the highest address.
        return members
            .Reverse()
            .Where(m => suspects.Contains(m.Id))
            .OrderBy(m => sparesSchedulers && m.IsScheduler)
            .ThenByDescending(m => peers[m.Id].Count())
            .ThenBy(m => m.IsScheduler)
            .First()
            .Id;
    }

    // Whether a side has a majority of the scheduler nodes. A joining or leaving member counts only if it is on the
    // other side, because the two sides may see its status differently.
    private static bool HasMajority(IReadOnlyList<Voter> members, ImmutableHashSet<UniqueAddress> part)
    {
        var schedulers = members.Where(m => m.IsScheduler).ToList();
        var inside = schedulers.Count(m => m.IsUp && part.Contains(m.Id));
        var outside = schedulers.Count(m => !part.Contains(m.Id));
        return inside > outside
            || (inside == outside && schedulers.Find(m => m.IsUp) is { } lowest && part.Contains(lowest.Id));
    }
}

/// <summary>The properties of a member that matter for split-brain resolution.</summary>
/// <param name="IsUp">Neither joining nor leaving.</param>
internal sealed record Voter(UniqueAddress Id, bool IsScheduler, bool IsUp)
{
    /// <summary>Whether the node has been a member long enough to detect unreachable members.</summary>
    public bool CanDetectUnreachable { get; init; } = true;
}
