using System.Collections.Immutable;
using Akka.Cluster;
using Dcron.Actors.AkkaInternals;

namespace Dcron.Actors.Nodes;

/// <summary>
/// Which members live on when some do not hear each other: those that hear each other and have most of the scheduler nodes. Pure, and the
/// same for all who know the same. Where the parts are not clean, since some hear both, the members with the most trouble go first: one
/// node that is deaf, or that others do not hear, is not to take all of them with it.
/// </summary>
internal static class Survivors
{
    /// <param name="members">All that are not down or exiting, the lowest address first.</param>
    /// <param name="complaints">Who does not hear whom.</param>
    /// <param name="watchers">How many others watch each member.</param>
    /// <returns>Empty: no part has most of the scheduler nodes, so none can know that it is the only one.</returns>
    public static ImmutableHashSet<UniqueAddress> Of(IReadOnlyList<Voter> members, IEnumerable<Unheard> complaints, int watchers)
    {
        return Living(sparesSchedulers: false) ?? Living(sparesSchedulers: true) ?? [];

        ImmutableHashSet<UniqueAddress>? Living(bool sparesSchedulers)
        {
            var all = complaints.ToList();
            var (here, there) = Split(members, all, all, watchers, sparesSchedulers);
            return here.Count == members.Count || HasMost(members, here) ? here : HasMost(members, there) ? there : null;
        }
    }

    /// <summary>Who is not heard by the part of the cluster that a node belongs to, whatever part that is; null: the node itself is the one with the trouble.</summary>
    /// <param name="lasting">Those complaints that have lasted.</param>
    /// <param name="complaints">All there are: one that began a little later bears out the others.</param>
    public static ImmutableHashSet<UniqueAddress>? SilentTo(
        UniqueAddress self, IReadOnlyList<Voter> members, IEnumerable<Unheard> lasting, IReadOnlyCollection<Unheard> complaints, int watchers)
    {
        var (here, _) = Split(members, lasting, complaints, watchers, sparesSchedulers: false);
        return here.Contains(self) ? [.. members.Select(m => m.Id).Where(m => !here.Contains(m))] : null;
    }

    // Those who hear each other, and those whom they do not hear; who has trouble with both is in neither.
    private static (ImmutableHashSet<UniqueAddress> Here, ImmutableHashSet<UniqueAddress> There) Split(
        IReadOnlyList<Voter> members, IEnumerable<Unheard> lasting, IReadOnlyCollection<Unheard> complaints, int watchers, bool sparesSchedulers)
    {
        var here = members.Select(m => m.Id).ToImmutableHashSet();
        var left = lasting.Where(c => c.By != c.Of && here.Contains(c.By) && here.Contains(c.Of)).ToList();
        while (true)
        {
            var there = left.Select(c => c.Of).ToImmutableHashSet();
            var suspects = left.Where(c => there.Contains(c.By)).Select(c => c.By).ToHashSet();
            // Nobody is complained of who complains. Where all watch all, it takes most of a part to say that another is gone.
            if (suspects.Count == 0 && members.Count <= watchers + 1) suspects = Deaf(left, complaints, [.. members.Where(m => m.Listens && here.Contains(m.Id) && !there.Contains(m.Id)).Select(m => m.Id)]);
            if (suspects.Count == 0) return (here.Except(there), there);

            var worst = Worst(members, left, suspects, sparesSchedulers);
            here = here.Remove(worst);
            left.RemoveAll(c => c.By == worst || c.Of == worst);
        }
    }

    // Those who do not hear one that most of their own part hears.
    private static HashSet<UniqueAddress> Deaf(List<Unheard> lasting, IReadOnlyCollection<Unheard> complaints, HashSet<UniqueAddress> part) =>
        lasting.GroupBy(c => c.Of, c => c.By).Where(g => 2 * complaints.Count(c => c.Of == g.Key && part.Contains(c.By)) < part.Count).SelectMany(g => g).ToHashSet();

    /// <summary>The one that has trouble with the most others.</summary>
    private static UniqueAddress Worst(IReadOnlyList<Voter> members, List<Unheard> complaints, HashSet<UniqueAddress> suspects, bool sparesSchedulers)
    {
        var peers = complaints.Concat(complaints.Select(c => new Unheard(c.Of, c.By))).Distinct().ToLookup(c => c.By);
        // Of equals an executor goes before a scheduler, and the highest address before lower ones.
        return members.Reverse().Where(m => suspects.Contains(m.Id))
            .OrderBy(m => sparesSchedulers && m.Schedules).ThenByDescending(m => peers[m.Id].Count()).ThenBy(m => m.Schedules).First().Id;
    }

    // A member that was joining or leaving may be one more, or one less, for those who are not heard: it counts against.
    private static bool HasMost(IReadOnlyList<Voter> members, ImmutableHashSet<UniqueAddress> part)
    {
        var schedulers = members.Where(m => m.Schedules).ToList();
        var (inside, outside) = (schedulers.Count(m => m.IsUp && part.Contains(m.Id)), schedulers.Count(m => !part.Contains(m.Id)));
        return inside > outside || (inside == outside && schedulers.Find(m => m.IsUp) is { } lowest && part.Contains(lowest.Id));
    }
}

/// <summary>A member, as far as it matters for who lives on.</summary>
/// <param name="Schedules">It has role scheduler.</param>
/// <param name="IsUp">Neither joining nor leaving.</param>
internal sealed record Voter(UniqueAddress Id, bool Schedules, bool IsUp)
{
    /// <summary>It has been a member for long enough to know whom it does not hear.</summary>
    public bool Listens { get; init; } = true;
}
