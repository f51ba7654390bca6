using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Decides which nodes to down, and when. The majority side of a split acts at once. A minority first gives
/// the other side time to act, unless that side's heartbeats have stopped. An unreachable node is lost after
/// <c>stable-after</c>, or as soon as its heartbeat is overdue too.</summary>
internal sealed class DowningPolicy
{
    /// <summary>A minority waits this long, plus three store reads, so that the majority can act first.</summary>
    private static readonly TimeSpan MinorityDowningDelay = TimeSpan.FromSeconds(4);

    /// <summary>How long the heartbeat of a node that refuses connections must be stalled.</summary>
    private static readonly TimeSpan ConnectionRefusedStallThreshold = TimeSpan.FromMilliseconds(700);

    /// <summary>How long the heartbeat of a merely unreachable node must be stalled: three intervals.</summary>
    private static readonly TimeSpan UnreachableStallThreshold = TimeSpan.FromSeconds(3);

    /// <summary>TCP backs off its retransmissions, so a connection may stay silent this long after a brief outage that
    /// this node survived.</summary>
    private static readonly TimeSpan ReconnectGrace = TimeSpan.FromSeconds(7);

    private readonly Dictionary<Incarnation, (bool IsCertain, TimeSpan At)> connectionRefusals = [];
    private readonly Dictionary<Incarnation, TimeSpan> unreachableSince = [];
    private GossipView gossip = GossipView.None;

    public bool AllReachable => gossip.PersistentlyUnreachable is { IsEmpty: true } && connectionRefusals.Count == 0;

    public void RecordGossip(GossipView seen, TimeSpan now)
    {
        gossip = seen;
        var departed = connectionRefusals.Keys.Where(r => seen.Find(r) is null or { Status: GossipMemberStatus.Down });
        foreach (var process in departed.ToList())
            connectionRefusals.Remove(process);
        var recovered = unreachableSince.Keys.Where(s => seen.PersistentlyUnreachable?.Contains(s) != true);
        foreach (var process in recovered.ToList())
            unreachableSince.Remove(process);
        foreach (var process in seen.PersistentlyUnreachable ?? [])
            unreachableSince.TryAdd(process, now);
    }

    public void RecordConnectionRefusal(Incarnation process, bool isCertain, TimeSpan now)
    {
        if (!connectionRefusals.TryGetValue(process, out var known))
            connectionRefusals[process] = (isCertain, now);
        else if (isCertain)
            connectionRefusals[process] = known with { IsCertain = true };
    }

    public bool IsSuspected(Incarnation process) =>
        connectionRefusals.ContainsKey(process) || unreachableSince.ContainsKey(process);

    /// <summary>The nodes to down and the reason, or null if there are none yet.</summary>
    public (ImmutableArray<ListedNode> Nodes, string Why)? FindNodesToDown(
        MemberList list,
        Incarnation self,
        HeartbeatMonitor beats,
        MembershipObservation look,
        TimeSpan now
    )
    {
        if (gossip.PersistentlyUnreachable is null)
            return null;
        foreach (var (process, refusal) in connectionRefusals)
            if (!refusal.IsCertain && beats.LastAdvancedAt(process) > refusal.At + ConnectionRefusedStallThreshold)
                connectionRefusals.Remove(process);

        var remaining = gossip
            .Nodes.Where(n => n.Status != GossipMemberStatus.Down && list.FindDowningChange(n.Node.Process) is null)
            .ToList();
        ImmutableArray<ListedNode> gone = [.. remaining.Select(n => n.Node).Where(n => HasFailed(n.Process, beats))];
        // If this node lost both the store and most peers, it was itself cut off, and its connections need time to
        // recover. A joining node may have connected after the outage, so reaching it proves nothing.
        var witnesses = remaining.Count(n =>
            n.Status != GossipMemberStatus.Joining || n.Node.Process == self || gone.Contains(n.Node)
        );
        var silent = gone.Count(g => !connectionRefusals.ContainsKey(g.Process));
        if (2 * silent >= witnesses && now - beats.ReadsResumedAt < MinorityDowningDelay)
            return null;
        gone = gone.RemoveAll(g => MayReconnectSoon(g.Process, beats, now));
        if (gone.IsEmpty)
            return null;
        var lost = gone.Select(g => g.Process).ToHashSet();
        // Unreachable nodes time out one after another, so count all of them as lost once one has timed out. Otherwise
        // a minority could down them one by one.
        if (lost.Any(p => HasTimedOut(p, beats)))
            lost.UnionWith(gossip.Unreachable);
        var ownSide = list.Members.RemoveAll(m => gossip.Find(m.Process) is null || lost.Contains(m.Process));
        if (!ownSide.Any(m => m.Process == self))
            return null;
        var otherSide = list.Members.Except(ownSide);
        if (!HasMajority(ownSide, list) && !otherSide.All(m => CanMinorityDownNode(m.Process, beats, look, now)))
            return null;
        // Also down the nodes that have joined the other side since the split.
        gone = [.. gone, .. list.Members.Where(m => gossip.Find(m.Process) is null)];
        var hasLostContact = gone.Any(g => HasTimedOut(g.Process, beats));
        return (gone, hasLostContact ? ListChange.LostContactReason : ListChange.CrashedReason);
    }

    private bool IsSilent(Incarnation process, HeartbeatMonitor beats) =>
        gossip.CurrentlyUnreachable.Contains(process) && beats.IsOverdue(process);

    private bool HasTimedOut(Incarnation process, HeartbeatMonitor beats) =>
        unreachableSince.ContainsKey(process) || IsSilent(process, beats);

    private bool HasFailed(Incarnation process, HeartbeatMonitor beats) =>
        HasTimedOut(process, beats)
        || (
            connectionRefusals.TryGetValue(process, out var refusal)
            && (refusal.IsCertain || beats.IsStalledFor(process, refusal.At, ConnectionRefusedStallThreshold))
        );

    // If this node recently lost the store, it may itself have been cut off, so wait for executors to reconnect.
    // Executors have no store heartbeat that would show them alive, and waiting for them delays no failover.
    private bool MayReconnectSoon(Incarnation process, HeartbeatMonitor beats, TimeSpan now) =>
        now - beats.ReadsResumedAt < ReconnectGrace
        && !connectionRefusals.ContainsKey(process)
        && gossip.Find(process) is { IsScheduler: false };

    private bool CanMinorityDownNode(
        Incarnation process,
        HeartbeatMonitor beats,
        MembershipObservation look,
        TimeSpan now
    )
    {
        if (IsSilent(process, beats))
            return true;
        var isRefusing = connectionRefusals.TryGetValue(process, out var refusal);
        if (isRefusing && beats.IsStalledFor(process, refusal.At, ConnectionRefusedStallThreshold))
            return true;
        // A node on the other side that was never seen has no unreachable-since time, so use the earliest one.
        var since =
            unreachableSince.TryGetValue(process, out var at) ? at
            : unreachableSince.Count > 0 ? unreachableSince.Values.Min()
            : now;
        return beats.IsStalledFor(process, since - UnreachableStallThreshold, UnreachableStallThreshold)
            || now - since >= MinorityDowningDelay + 3 * look.Duration;
    }

    private static bool HasMajority(ImmutableArray<ListedNode> ownSide, MemberList list) =>
        2 * ownSide.Length > list.Members.Length
        || (2 * ownSide.Length == list.Members.Length && ownSide.Contains(list.Members[0]));
}
