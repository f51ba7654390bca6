namespace Dcron.Core.Membership;

/// <summary>Detects members that are alive and reachable but exchange no gossip. Akka ignores gossip from unknown
/// members, so the split is permanent once the only node that knew both sides has died. The failure detector misses it,
/// because nodes answer heartbeats from any sender.</summary>
internal sealed class GossipSplitDetector(ListedNode self)
{
    /// <summary>A live member that is missing from gossip for this long indicates a split. Gossip normally introduces a
    /// new member much sooner.</summary>
    private static readonly TimeSpan MissingFromGossipTimeout = TimeSpan.FromSeconds(10);

    /// <summary>As a last resort, a node that is still joining after this long shuts down. The timeout leaves time for
    /// the other rules to act and for a large cluster to converge.</summary>
    private static readonly TimeSpan JoiningTimeout = TimeSpan.FromSeconds(30);

    private TimeSpan? splitFromOldestMemberSince;
    private Dictionary<ListedNode, TimeSpan?> missingFromGossipSince = [];
    private TimeSpan? joiningSince;

    /// <summary>Why this node, which is in the membership table, must shut down. Null if it can stay.</summary>
    /// <param name="isStable">Whether no member is silent or refusing connections.</param>
    public string? WhyMustStop(MemberList list, GossipView gossip, HeartbeatMonitor beats, bool isStable, TimeSpan now)
    {
        var own = gossip.Find(self.Process);
        var first = list.Members.FirstOrDefault(m => gossip.Find(m.Process) is not null || IsAlive(m, beats, now));
        var isSplit = own is not null && first is not null && gossip.Find(first.Process) is null;
        splitFromOldestMemberSince = isSplit ? splitFromOldestMemberSince ?? now : null;
        if (now - splitFromOldestMemberSince > MissingFromGossipTimeout)
            return "the cluster has split, and the first node in the membership table is on the other side";

        joiningSince = TrackConditionStart(
            joiningSince,
            isStable && own is { Status: GossipMemberStatus.Joining },
            beats,
            now
        );
        return now - joiningSince > JoiningTimeout
            ? $"it is still joining after {JoiningTimeout.TotalSeconds:0} s although all members are reachable, so one of them ignores its gossip"
            : null;
    }

    /// <summary>The nodes of the table that this node is to remove because gossip does not show them. Call it after
    /// <see cref="WhyMustStop"/>.</summary>
    /// <param name="isUnseen">Whether a node may be running although gossip has never shown it. It counts even without
    /// heartbeats, because it may only have lost the store.</param>
    public ImmutableArray<ListedNode> FindNodesMissingFromGossip(
        MemberList list,
        GossipView gossip,
        HeartbeatMonitor beats,
        Func<ListedNode, bool> isUnseen,
        bool isStable,
        TimeSpan now
    )
    {
        var unseen = list
            .Members.Where(m => gossip.Find(m.Process) is null && (IsAlive(m, beats, now) || isUnseen(m)))
            .ToImmutableArray();
        // Only the side with the oldest member survives a split. The other side may also know the oldest member, and
        // would then not shut down by itself, so this side must remove it.
        var isSplit = splitFromOldestMemberSince is null && isStable && gossip.Unreachable.IsEmpty;
        missingFromGossipSince = unseen.ToDictionary(
            node => node,
            node => TrackConditionStart(missingFromGossipSince.GetValueOrDefault(node), isSplit, beats, now)
        );
        return [.. unseen.Where(node => now - missingFromGossipSince[node] > MissingFromGossipTimeout)];
    }

    private static bool IsAlive(ListedNode node, HeartbeatMonitor beats, TimeSpan now) =>
        now - beats.LastAdvancedAt(node.Process) < MembershipCoordinator.MaxObservationAge;

    // Returns since when the condition has held. The time restarts after a store outage, because nothing was observed
    // during the outage.
    private static TimeSpan? TrackConditionStart(TimeSpan? since, bool holds, HeartbeatMonitor beats, TimeSpan now)
    {
        if (!holds)
            return null;
        return since is null || since < beats.ReadsResumedAt ? now : since;
    }
}
