using System.Collections.Immutable;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Actors.Nodes;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Membership;

/// <summary>
/// Whose silence has lasted long enough for the list to go on without them. A node that joins can take the scheduler only when all are heard, so
/// one silence after the other would keep the cluster without it for as long as they overlap. Once it has been missed for as long as a
/// silence has to last, a further one counts as soon as most of the others bear it out.
/// </summary>
/// <param name="stableAfter">Silence that has lasted for so long counts.</param>
/// <param name="watchers">How many others watch each member.</param>
internal sealed class UnreachableTracker(UniqueAddress self, ReachabilityTracker hearing, TimeSpan stableAfter, int watchers)
{
    private TimeSpan? missedSince;

    /// <summary>Whom this node does not hear now.</summary>
    public ImmutableHashSet<Incarnation> Unheard => [.. hearing.All.Where(c => c.By == self).Select(c => new Incarnation(c.Of.Uid))];

    /// <param name="voters">All that are not down or exiting, the lowest address first.</param>
    /// <param name="oldest">Of the members with role scheduler, a downed one only where none can follow it yet: where the scheduler is or was.</param>
    /// <returns>Null: this node is the one with the trouble.</returns>
    public ImmutableHashSet<Incarnation>? Of(IReadOnlyList<Voter> voters, UniqueAddress? oldest, TimeSpan now)
    {
        var ids = voters.Select(v => v.Id).ToHashSet();
        var complaints = hearing.All.Where(c => ids.Contains(c.By) && ids.Contains(c.Of)).ToLookup(c => c.Of);
        var isMissed = oldest is not null && (!ids.Contains(oldest) || complaints.Contains(oldest));
        missedSince = isMissed ? missedSince ?? now : null;
        if (hearing.IsGood) return [];

        var counted = hearing.Lasting(stableAfter, now);
        // What the other end of a broken link says is heard later, after a cut. Without it the end that was never cut off would count as deaf.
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
