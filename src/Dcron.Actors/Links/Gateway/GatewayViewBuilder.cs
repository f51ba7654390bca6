using Dcron.Actors.Nodes;

namespace Dcron.Actors.Links.Gateway;

/// <summary>Builds the view of cluster gossip that a gateway sends to executors.</summary>
internal static class GatewayViewBuilder
{
    public static GatewayView Build(Cluster cluster, long term, ExecutorRegistry roll)
    {
        static bool IsActive(Member m) =>
            m.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed);
        var members = cluster.State.Members.Where(IsActive).ToList();
        var offer = members.Exists(m => m.UniqueAddress == cluster.SelfUniqueAddress)
            ? DetermineLinkOffer(members.Select(m => m.Roles))
            : LinkOffer.Later;
        var self = ClusterMembers.AddressOf(cluster.SelfAddress);
        var reconnectWindow = LinkTimeouts.GetReconnectWindow(roll.Nodes.Count);
        return new GatewayView(
            self,
            term,
            offer,
            ListGateways(areUp: true),
            ListGateways(areUp: false),
            reconnectWindow
        );

        ImmutableArray<string> ListGateways(bool areUp)
        {
            var schedulers = members.Where(m => m.HasRole(NodeRoles.Scheduler));
            var gateways = schedulers.Where(m => (m.Status is MemberStatus.Up or MemberStatus.Leaving) == areUp);
            return [.. gateways.Select(m => m.Address).Order(Member.AddressOrdering).Select(ClusterMembers.AddressOf)];
        }
    }

    /// <param name="members">Each member's roles, according to gossip.</param>
    public static LinkOffer DetermineLinkOffer(IEnumerable<IReadOnlyCollection<string>> members)
    {
        var rolesWithoutLinks = members.Where(roles => !NodeRoles.SupportsLinks(roles)).SelectMany(r => r).ToHashSet();
        if (rolesWithoutLinks.Contains(NodeRoles.Scheduler))
            return LinkOffer.MembersOnly;
        return rolesWithoutLinks.Contains(NodeRoles.Api) ? LinkOffer.Limited : LinkOffer.Open;
    }

    public static bool AreEquivalent(GatewayView a, GatewayView b) =>
        (a.Term, a.Offer, a.Spread) == (b.Term, b.Offer, b.Spread)
        && a.Hubs.SequenceEqual(b.Hubs)
        && a.Coming.SequenceEqual(b.Coming);
}
