using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Decides when the executors that a new scheduler has never seen have lost their execution leases. That is
/// one lease period after its term began, unless the membership table lists a node that gossip has not shown. Such a
/// node may be on the other side of a split, and renews the leases of the executors there.</summary>
public sealed class OldLeaseWait(TimeSpan lease)
{
    private readonly HashSet<Incarnation> seenInGossip = [];

    /// <summary>Null before the first update, and while the table lists a node that gossip has not shown. It is final
    /// once it has passed.</summary>
    public DateTimeOffset? EndsAt { get; private set; }

    /// <summary>Call it when the term has begun, and after each change to the table or to gossip.</summary>
    /// <param name="members">Scheduler nodes that gossip has shown.</param>
    public void Update(MemberList? table, IEnumerable<Incarnation> members, DateTimeOffset now)
    {
        if (EndsAt <= now)
            return;
        seenInGossip.UnionWith(members);
        var hasUnseenNode = table?.Members.Any(member => !seenInGossip.Contains(member.Process)) == true;
        EndsAt = hasUnseenNode ? null : EndsAt ?? now + lease;
    }
}
