using System.Collections.Immutable;
using Akka.Cluster;
using Dcron.Actors.Nodes;
using Dcron.Core.Links;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Builds the view of cluster gossip that a gateway sends to executors.</summary>
internal static class GatewayViewBuilder
{
    public static GatewayView Of(Cluster cluster, long term, ExecutorRegistry roll)
    {
        var members = cluster.State.Members.Where(m => m.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed)).ToList();
        var offer = members.Exists(m => m.UniqueAddress == cluster.SelfUniqueAddress) ? OfferOf(members.Select(m => m.Roles)) : LinkOffer.Later;
        var self = ClusterMembers.AddressOf(cluster.SelfAddress);
        return new GatewayView(self, term, offer, Hubs(areUp: true), Hubs(areUp: false), LinkTimeouts.SpreadOf(roll.Nodes.Count));

        ImmutableArray<string> Hubs(bool areUp) =>
        [
            .. members.Where(m => m.HasRole(NodeRoles.Scheduler) && m.Status is MemberStatus.Up or MemberStatus.Leaving == areUp)
                .Select(m => m.Address).Order(Member.AddressOrdering).Select(ClusterMembers.AddressOf),
        ];
    }

    /// <param name="members">Each member's roles, according to gossip.</param>
    public static LinkOffer OfferOf(IEnumerable<IReadOnlyCollection<string>> members)
    {
        var ignorant = members.Where(roles => !NodeRoles.KnowsLinks(roles)).SelectMany(roles => roles).ToHashSet();
        if (ignorant.Contains(NodeRoles.Scheduler)) return LinkOffer.MembersOnly;
        return ignorant.Contains(NodeRoles.Api) ? LinkOffer.Limited : LinkOffer.Open;
    }

    public static bool AreAlike(GatewayView a, GatewayView b) =>
        (a.Term, a.Offer, a.Spread) == (b.Term, b.Offer, b.Spread) && a.Hubs.SequenceEqual(b.Hubs) && a.Coming.SequenceEqual(b.Coming);
}
