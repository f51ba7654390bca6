using Akka.Cluster;
using Dcron.Actors.AkkaInternals;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Nodes;

/// <summary>Who does not hear whom, as gossip tells it, and since when. Told all of it at each change.</summary>
internal sealed class ReachabilityTracker
{
    private Dictionary<Unheard, TimeSpan> unheard = [];

    /// <summary>All who are not heard by somebody, however long.</summary>
    public IReadOnlyCollection<Unheard> All => unheard.Keys;

    /// <summary>Everybody is heard.</summary>
    public bool IsGood => unheard.Count == 0;

    public void Note(IReadOnlyList<Unheard> all, TimeSpan now) => unheard = all.ToDictionary(u => u, u => unheard.GetValueOrDefault(u, now));

    /// <summary>What has lasted for so long; a timer may be a little early.</summary>
    public List<Unheard> Lasting(TimeSpan length, TimeSpan now) => [.. unheard.Where(u => now - u.Value >= 0.9 * length).Select(u => u.Key)];

    /// <summary>Those who can be heard or not: all but who is about to go.</summary>
    public static List<Member> Concerned(Cluster cluster)
    {
        var concerned = cluster.State.Members.Where(m => m.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed));
        return [.. concerned.OrderBy(m => m.Address, Member.AddressOrdering)];
    }

    public static Voter Voter(Member member) => new(member.UniqueAddress, member.HasRole(NodeRoles.Scheduler), member.Status == MemberStatus.Up);
}
