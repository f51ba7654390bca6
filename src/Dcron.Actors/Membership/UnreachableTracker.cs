using System.Collections.Immutable;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Membership;

/// <summary>Determines which members have been unreachable long enough to be removed from the membership table. A joining node can take over the scheduler only when all members are reachable, so overlapping outages would leave the cluster without one. Once the scheduler has been missing for <paramref name="stableAfter"/>, a further outage therefore counts as soon as most other members confirm it.</summary>
/// <param name="stableAfter">How long a member must be unreachable before it counts as lost.</param>
/// <param name="watchers">Number of members that monitor each member.</param>
internal sealed class UnreachableTracker(UniqueAddress self, ReachabilityTracker hearing, TimeSpan stableAfter, int watchers)
{
    private TimeSpan? missedSince;

    /// <summary>Members that this node cannot reach.</summary>
    public ImmutableHashSet<Incarnation> Unheard => [.. hearing.All.Where(c => c.By == self).Select(c => new Incarnation(c.Of.Uid))];

    /// <param name="voters">All members that are not down or exiting, lowest address first.</param>
    /// <param name="oldest">The oldest scheduler node, which runs or last ran the scheduler. A downed one only if it has no successor yet.</param>
    /// <returns>Null if this node itself has the connectivity problem.</returns>
    public ImmutableHashSet<Incarnation>? Of(IReadOnlyList<Voter> voters, UniqueAddress? oldest, TimeSpan now)
    {
        var ids = voters.Select(v => v.Id).ToHashSet();
        var complaints = hearing.All.Where(c => ids.Contains(c.By) && ids.Contains(c.Of)).ToLookup(c => c.Of);
        var isMissed = oldest is not null && (!ids.Contains(oldest) || complaints.Contains(oldest));
        missedSince = isMissed ? missedSince ?? now : null;
        if (hearing.IsGood) return [];

        var counted = hearing.Lasting(stableAfter, now);
        // The report from the other end of a broken link arrives later. Count it too, or the end that was never cut off would be blamed.
        counted = [.. counted.Union(counted.Select(c => new Unheard(c.Of, c.By)).Where(hearing.All.Contains))];
        if (now - missedSince >= stableAfter)
        {
            var heard = ids.Where(id => !complaints.Contains(id)).ToHashSet();
            var borneOut = complaints.Where(of => 2 * of.Count(c => heard.Contains(c.By)) > Math.Min(heard.Count, watchers));
            counted = [.. counted.Union(borneOut.SelectMany(of => of).Where(c => heard.Contains(c.By)))];
        }

        return Survivors.SilentTo(self, voters, counted, hearing.All, watchers)?.Select(s => new Incarnation(s.Uid)).ToImmutableHashSet();
    }
}
