using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// Maintains the <see cref="MemberList"/> on a scheduler node: decides which nodes are added or downed, which node
/// founds a cluster, and when this node must stop. It does no I/O: the caller supplies gossip, store reads and the
/// time, and runs the returned steps. Every decision needs a recent store read.
/// </summary>
/// <param name="seeds">Addresses of a possible existing cluster that has no membership table yet.</param>
/// <param name="newId">Generates IDs for changes and for a new cluster.</param>
/// <param name="toleratedPause">The longest tolerated pause of a live node. The seeds are probed for at least this
/// long.</param>
public sealed class MembershipCoordinator(
    ListedNode self,
    string clusterName,
    ImmutableArray<string> seeds,
    Func<string> newId,
    TimeSpan toleratedPause = default
)
{
    /// <summary>An older store read is too stale to act on.</summary>
    public static readonly TimeSpan MaxObservationAge = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Timeout for a membership table read or write. A slower read must have spanned a pause of this process.
    /// </summary>
    public static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(4);

    /// <summary>
    /// A member that is still not in the table after this long has joined the losing side of a cluster split.
    /// </summary>
    public static readonly TimeSpan UnlistedTimeout = TimeSpan.FromSeconds(10);

    // Staggers writes, so that the oldest member normally writes a change.
    private static readonly TimeSpan WriteStagger = TimeSpan.FromSeconds(1);

    // Heartbeats are written without a disk flush, so a store crash may lose this many.
    private const int MaxUnflushedHeartbeats = 3;

    private readonly HeartbeatMonitor heartbeats = new();
    private readonly Removals removals = new();
    private readonly GossipSplit split = new(self);
    private readonly RevocationCheck revocations = new();
    private readonly ClusterDiscovery discovery = new(self, clusterName, seeds, toleratedPause);
    private readonly HashSet<Incarnation> seenInGossip = [];
    private GossipView gossip = GossipView.None;
    private MembershipObservation? observation;
    private MemberList? pending;
    private bool isWriteInFlight;
    private string? storeRollbackReason;
    private bool wasListed;
    private bool hasLegacySchedulers;
    private bool isLeaving;
    private bool hasLeft;
    private (ImmutableHashSet<Incarnation> Nodes, string Why)? requestedRemoval;
    private TimeSpan? memberSince;
    private TimeSpan? changeNeededSince;

    /// <summary>The latest known membership table, or null if none has been read.</summary>
    public MemberList? List { get; private set; }

    /// <summary>The node has a certificate, so it reads the revocations before it founds or joins a cluster.</summary>
    public bool ChecksRevocations { get; init; }

    public bool IsMember => gossip.Find(self.Process) is not null;

    /// <summary>
    /// Whether the table decides membership. While a scheduler node of an older release is a member, the majority rule
    /// applies instead.
    /// </summary>
    public bool IsTableAuthoritative => List is not null && gossip.AllUseMembershipTable;

    /// <summary>While true, the store should be polled more often.</summary>
    public bool IsBusy => !IsMember || pending is not null || !removals.AllReachable;

    private string MixedClusterReason => hasLegacySchedulers ? MemberList.MixedReleasesReason : "";

    public void RecordGossip(GossipView seen, TimeSpan now)
    {
        gossip = seen;
        foreach (var node in seen.Nodes)
            seenInGossip.Add(node.Node.Process);
        memberSince = IsMember ? memberSince ?? now : null;
        if (IsMember && !isLeaving)
            hasLegacySchedulers = !seen.AllUseMembershipTable;
        removals.RecordGossip(seen, now);
    }

    public void RecordObservation(MembershipObservation seen)
    {
        // This process was paused during the read. Other nodes may have replaced the table and founded a cluster
        // meanwhile.
        if (seen.Duration > StoreTimeout)
            return;
        // The table may be unchanged for months, so detect a rollback by this node's heartbeat count. Only unlisted
        // nodes' heartbeats are ever deleted.
        var missing =
            List?.Contains(self.Process) == true && seen.List?.Number == List.Number
                ? observation!.OwnBeats - seen.OwnBeats
                : 0;
        if (missing > MaxUnflushedHeartbeats)
            storeRollbackReason ??=
                $"the store has reverted to an older state, possibly after a restore: about {missing} s of data is missing";
        observation = seen;
        heartbeats.RecordObservation(seen);
        if (
            List is { } known
            && (seen.List is null || seen.List.Cluster != known.Cluster || seen.List.Number < known.Number)
        )
        {
            var found = seen.List is null
                ? "no membership table"
                : $"membership table version {seen.List.Number} of cluster '{seen.List.Name}'";
            storeRollbackReason ??=
                $"the store has reverted to an older state or belongs to another cluster: found {found}, expected version {known.Number}";
            return;
        }

        List = seen.List;
        wasListed |= List?.Contains(self.Process) == true;
    }

    /// <summary>
    /// Records the result of <see cref="MembershipStep.ReadRevocations"/>, which is null if the read failed.
    /// </summary>
    public void RecordRevocations(RevokedNodes? read, TimeSpan now) => revocations.RecordRead(read, now);

    /// <summary>
    /// Records that a node refuses connections. This is certain if a majority has observed it, and not only this node.
    /// </summary>
    public void RecordRefusal(Incarnation process, bool isCertain, TimeSpan now) =>
        removals.RecordRefusal(process, isCertain, now);

    /// <summary>
    /// Whether store reads since <paramref name="from"/> have shown no heartbeat of the node for
    /// <paramref name="length"/>.
    /// </summary>
    public bool IsHeartbeatStalled(Incarnation process, TimeSpan from, TimeSpan length) =>
        heartbeats.IsStalledFor(process, from, length);

    /// <summary>Begins a graceful leave, after which removal from the table is expected.</summary>
    public void Leave() => isLeaving = true;

    /// <summary>
    /// Records that this node has left. It then removes itself from the table, so the next node need not wait for it.
    /// </summary>
    public void MarkLeft()
    {
        isLeaving = true;
        hasLeft = true;
    }

    /// <summary>Downs nodes that an operator has declared dead.</summary>
    public void RemoveMembers(IEnumerable<Incarnation> nodes, string why) => requestedRemoval = ([.. nodes], why);

    /// <summary>
    /// Records the result of the last <see cref="MembershipStep.Write"/>. Only the next store read updates the known
    /// table.
    /// </summary>
    /// <param name="isStored">Null if the result is unknown.</param>
    public void RecordWriteResult(bool? isStored)
    {
        isWriteInFlight = false;
        if (isStored is not null)
            pending = null;
    }

    public ImmutableArray<MembershipStep> Decide(TimeSpan now, DateTimeOffset at)
    {
        if (observation is null || now - observation.StartedAt > MaxObservationAge + observation.Duration)
            return [];
        if (GetShutdownReason(now) is { } why)
            return [new MembershipStep.StopProcess(why, StoreRolledBack: storeRollbackReason is not null)];
        if (isWriteInFlight)
            return [];
        if (hasLeft)
            return List?.Contains(self.Process) == true
                ? Write(List.With(CreateChange(ListChangeKind.Left, MixedClusterReason, [self], at)))
                : [];
        if (!IsMember)
            return isLeaving ? [] : JoinOrFoundCluster(now, at);
        if (List is null)
            return Write(CreateTableAfterUpgrade(now, at));
        var steps = PropagateRemovals(List);
        if (!List.Contains(self.Process))
            return Write(ResumeAbandonedTable(List, now, at));
        // The pending write may still be applied. Resend only that write until a store read shows its result.
        if (pending is { } sent && sent.Number == List.Number + 1)
            return steps.AddRange(Write(sent));
        pending = null;
        return steps.AddRange(Write(ComputeNextTable(List, now, at)));
    }

    /// <summary>This node's answer to an executor's request for an execution lease.</summary>
    public MembershipVerdict GetLeaseVerdict(Incarnation executor, TimeSpan now)
    {
        if (List is not { } list || !IsTableAuthoritative)
            return MembershipVerdict.NoList;
        var isIn =
            gossip.Find(executor) is { Status: not SeenStatus.Down }
            && list.FindDowning(executor) is null
            && pending?.FindDowning(executor) is null;
        // Being in the table is enough: gossip moves no node to Up while a member is unreachable, which is when this
        // verdict is needed.
        var isSure =
            isIn
            && storeRollbackReason is null
            && list.Contains(self.Process)
            && gossip.Find(self.Process) is { Status: not SeenStatus.Down };
        return new MembershipVerdict(true, isIn, isSure ? now - observation!.StartedAt : null);
    }

    private string? GetShutdownReason(TimeSpan now)
    {
        if (storeRollbackReason is not null)
            return storeRollbackReason;
        if (revocations.Known.IncludesSelf)
            return "its certificate is revoked";
        if (List is null || isLeaving)
            return null;
        if (List.Contains(self.Process))
            return split.WhyMustStop(List, gossip, heartbeats, removals.AllReachable, now);
        // This applies even before the join completes, because the other nodes already ignore this process.
        if (List.FindDowning(self.Process) is { } change)
            return $"node {change.By} removed it from the cluster: {change.Why}";
        if (wasListed)
            return "it is no longer in the membership table";
        return memberSince is { } since && now - since > UnlistedTimeout
            ? "it joined the losing side of a cluster split"
            : null;
    }

    // Applies the table's removals to gossip, regardless of which node wrote them.
    private ImmutableArray<MembershipStep> PropagateRemovals(MemberList list)
    {
        var steps = ImmutableArray.CreateBuilder<MembershipStep>();
        if (!list.Contains(self.Process))
            return [];
        foreach (var change in list.Changes.Where(c => c.Kind == ListChangeKind.TakenOut))
        {
            ImmutableArray<ListedNode> still =
            [
                .. change.Nodes.Where(n => gossip.Find(n.Process) is { Status: not SeenStatus.Down }),
            ];
            if (!still.IsEmpty)
                steps.Add(new MembershipStep.RemoveMembers(still, change.Why));
        }

        return steps.ToImmutable();
    }

    private MemberList? ComputeNextTable(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (ApplyRequestedRemoval(list, at) is { } wanted)
            return wanted;
        if (
            gossip.AllUseMembershipTable
            && removals.FindNodesToDown(list, self.Process, heartbeats, observation!, now) is { } removal
        )
            return WithDownedNodes(list, removal.Why, removal.Nodes, at);
        // Not marked Free: those nodes may not know this one, so they may start work without its lease confirmation.
        if (
            split.FindUnseenNodes(list, gossip, heartbeats, removals.AllReachable, now) is { IsEmpty: false } unseen
            && gossip.AllUseMembershipTable
        )
            return list.With(CreateChange(ListChangeKind.TakenOut, ListChange.LostContactReason, unseen, at));

        ImmutableArray<ListedNode> gone = [.. list.Members.Where(HasLeft)];
        ImmutableArray<ListedNode> come = [.. gossip.Nodes.Where(n => ShouldAddToTable(n, list)).Select(n => n.Node)];
        if (gone.IsEmpty && come.IsEmpty)
        {
            changeNeededSince = null;
            return null;
        }

        changeNeededSince ??= now;
        var before = list
            .Members.TakeWhile(m => m.Process != self.Process)
            .Count(m => gossip.Find(m.Process) is not null && !removals.IsSuspected(m.Process));
        if (now - changeNeededSince < before * WriteStagger)
            return null;
        changeNeededSince = null;
        return gone.IsEmpty
            ? list.With(CreateChange(ListChangeKind.Joined, MixedClusterReason, come, at))
            : list.With(CreateChange(ListChangeKind.Left, MixedClusterReason, gone, at));
    }

    private MemberList? ApplyRequestedRemoval(MemberList list, DateTimeOffset at)
    {
        if (requestedRemoval is not { } asked)
            return null;
        requestedRemoval = null;
        var seen = gossip.Nodes.Select(n => n.Node);
        ImmutableArray<ListedNode> nodes =
        [
            .. seen.Where(n => asked.Nodes.Contains(n.Process) && list.FindDowning(n.Process) is null),
        ];
        return nodes.IsEmpty ? null : WithDownedNodes(list, asked.Why, nodes, at);
    }

    private MemberList WithDownedNodes(
        MemberList list,
        string why,
        ImmutableArray<ListedNode> nodes,
        DateTimeOffset at
    ) =>
        list.With(
            CreateChange(ListChangeKind.TakenOut, why, nodes, at) with
            {
                Free = gossip.Find(self.Process) is { Status: SeenStatus.Up },
            }
        );

    // A member never seen in gossip may be on the other side of a split. It has left only if another process has its
    // address, or if its heartbeat has stopped while the cluster is otherwise healthy.
    private bool HasLeft(ListedNode member)
    {
        if (gossip.Find(member.Process) is not null)
            return false;
        if (seenInGossip.Contains(member.Process))
            return true;
        return gossip.Nodes.Any(n => n.Node.Address == member.Address && n.Node.Process != member.Process)
            || (
                removals.AllReachable
                && heartbeats.IsStalledFor(member.Process, memberSince ?? TimeSpan.Zero, UnlistedTimeout)
            );
    }

    // Creates the first table of an upgraded cluster as soon as all its scheduler nodes support it.
    private MemberList? CreateTableAfterUpgrade(TimeSpan now, DateTimeOffset at)
    {
        var schedulers = gossip.Nodes.Where(n => n.IsScheduler).ToList();
        var isReady =
            removals.AllReachable
            && schedulers.TrueForAll(n => n is { UsesMembershipTable: true, Status: SeenStatus.Up });
        if (!isReady || schedulers.MinBy(n => n.Node.Address, StringComparer.Ordinal)?.Node.Process != self.Process)
        {
            changeNeededSince = null;
            return null;
        }

        changeNeededSince ??= now;
        if (now - changeNeededSince < MaxObservationAge)
            return null;
        var founded = CreateChange(
            ListChangeKind.Founded,
            MemberList.AdoptedReason,
            [.. schedulers.Select(n => n.Node)],
            at
        );
        return MemberList.CreateInitial(newId(), clusterName, founded with { Free = true });
    }

    // After a release rollback, the first node that is upgraded again finds an abandoned table. No other node would add
    // it there.
    private MemberList? ResumeAbandonedTable(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (!hasLegacySchedulers || isLeaving || !list.MayHaveRolledBack)
            return null;
        var isKept = list.Members.Any(m =>
            gossip.Find(m.Process) is { UsesMembershipTable: true }
            || now - heartbeats.LastAdvancedAt(m.Process) < MaxObservationAge
        );
        return isKept
            ? null
            : list.With(
                CreateChange(ListChangeKind.Founded, MemberList.MixedReleasesReason, [self], at) with
                {
                    Free = true,
                }
            );
    }

    private ImmutableArray<MembershipStep> JoinOrFoundCluster(TimeSpan now, DateTimeOffset at)
    {
        // Found a cluster only after reading the write back, because this process may have been suspended since it
        // wrote. A listed node that is not the founder was added while joining, and its join will complete.
        if (List?.Contains(self.Process) == true && List.Founding is { } founding && founding.Includes(self.Process))
            return [new MembershipStep.FoundCluster(founding.Why)];
        if (ChecksRevocations && !revocations.AllowsSearch(observation!, at))
            return ReadRevocations(now, at);
        var next = discovery.NextStep(List, observation!, heartbeats, revocations.Known, now);
        if (next is not SearchStep.FormCluster)
            revocations.CancelFounding();
        switch (next)
        {
            case SearchStep.Join join:
                return [new MembershipStep.Join(join.Addresses)];
            case SearchStep.FormCluster when ChecksRevocations && !revocations.AllowsFounding(observation!, now):
                return ReadRevocations(now, at);
            case SearchStep.FormCluster found:
                var founded = CreateChange(ListChangeKind.Founded, found.Why, [self], at) with
                {
                    Free = found.AllAreDead,
                };
                return Write(
                    List is null ? MemberList.CreateInitial(newId(), clusterName, founded) : List.With(founded)
                );
            case SearchStep.GiveUp no:
                return [new MembershipStep.StopProcess(no.Why)];
            default:
                return ReadRevocations(now, at);
        }
    }

    private ImmutableArray<MembershipStep> ReadRevocations(TimeSpan now, DateTimeOffset at) =>
        ChecksRevocations ? revocations.Refresh(observation!, now, at) : [];

    private bool ShouldAddToTable(SeenNode seen, MemberList list) =>
        seen is { IsScheduler: true, Status: SeenStatus.Joining or SeenStatus.Up }
        && !list.Contains(seen.Node.Process)
        && list.FindDowning(seen.Node.Process) is null
        && !removals.IsSuspected(seen.Node.Process);

    private ListChange CreateChange(
        ListChangeKind kind,
        string why,
        ImmutableArray<ListedNode> nodes,
        DateTimeOffset at
    ) => new(newId(), kind, self.Name, why, at, nodes);

    private ImmutableArray<MembershipStep> Write(MemberList? next)
    {
        if (next is null)
            return [];
        pending = next;
        isWriteInFlight = true;
        return
        [
            new MembershipStep.Write(
                next,
                [.. heartbeats.StaleNodeNames.Where(n => next.Members.All(m => m.Name != n))]
            ),
        ];
    }
}
