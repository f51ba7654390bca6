using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// Maintains the <see cref="MemberList"/> on a scheduler node: decides which nodes are added or downed, which node
/// founds a cluster, and when this node must stop. It does no I/O: the caller supplies gossip, store reads and the
/// time, and runs the returned steps. Every decision needs a recent store read.
/// </summary>
/// <param name="seeds">Addresses of a possible existing cluster that has no membership table yet.</param>
/// <param name="newId">Generates IDs for changes and for a new cluster.</param>
/// <param name="acceptableHeartbeatPause">The longest tolerated pause of a live node. The seeds are probed for at least this
/// long.</param>
/// <param name="usesDefaultStableAfter">Whether the user has left <c>stable-after</c> unset.</param>
public sealed class MembershipCoordinator(
    ListedNode self,
    string clusterName,
    ImmutableArray<string> seeds,
    Func<string> newId,
    TimeSpan acceptableHeartbeatPause = default,
    bool usesDefaultStableAfter = false
)
{
    /// <summary>A store read older than this is too stale to act on.</summary>
    public static readonly TimeSpan MaxObservationAge = TimeSpan.FromSeconds(3);

    /// <summary>Timeout for a membership table read or write. A slower read must have spanned a pause of this
    /// process.</summary>
    public static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(4);

    /// <summary>A member that is not in the table after this long has joined the losing side of a split.</summary>
    public static readonly TimeSpan NotInTableTimeout = TimeSpan.FromSeconds(10);

    // Staggers writes, so that the oldest member normally writes a change.
    private static readonly TimeSpan WriteDelayPerOlderMember = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BusyPollInterval = TimeSpan.FromMilliseconds(350);

    // Early downing waits for up to two intervals: one for the missing heartbeat, and one to read the last one.
    private static readonly TimeSpan EarlyDowningPollInterval = TimeSpan.FromMilliseconds(500);

    // A user who sets stable-after, or raises the pause of hocon/dcron.conf, has chosen how long a node may be silent.
    private readonly bool allowsEarlyDowning =
        usesDefaultStableAfter && acceptableHeartbeatPause <= TimeSpan.FromSeconds(3);

    private readonly HeartbeatMonitor heartbeats = new(self.Process);
    private readonly LeaseTracker leases = new();
    private readonly DowningPolicy downingPolicy = new();
    private readonly GossipSplitDetector splitDetector = new(self);
    private readonly RevocationCheck revocationCheck = new();
    private readonly ClusterDiscovery discovery = new(self, clusterName, seeds, acceptableHeartbeatPause);
    private readonly HashSet<Incarnation> seenInGossip = [];
    private GossipView gossip = GossipView.None;
    private MembershipObservation? lastStoreRead;
    private MemberList? pendingTableWrite;
    private bool isWriteInFlight;
    private string? storeRollbackReason;
    private bool wasInTable;
    private bool hasLegacySchedulers;
    private bool isLeaving;
    private bool hasLeft;
    private (ImmutableHashSet<Incarnation> Nodes, string Why)? requestedRemoval;
    private TimeSpan? memberSince;
    private TimeSpan? changeNeededSince;

    /// <summary>The latest known membership table, or null if none has been read.</summary>
    public MemberList? Table { get; private set; }

    /// <summary>True if the node has a certificate, in which case it reads the revocations before it founds or joins a
    /// cluster.</summary>
    public bool ChecksRevocations { get; init; }

    public bool IsMember => gossip.Find(self.Process) is not null;

    /// <summary>Whether the table decides membership. While a scheduler node of an older release is a member, the
    /// majority rule applies instead.</summary>
    public bool IsTableAuthoritative => Table is not null && gossip.AllUseMembershipTable;

    private TimeSpan? HeartbeatInterval =>
        allowsEarlyDowning && Table is { Members.Length: > 1 } ? EarlyDowningPollInterval : null;

    private TimeSpan IdlePollInterval => HeartbeatInterval ?? PollInterval;

    private bool IsMembershipChanging => !IsMember || pendingTableWrite is not null || !downingPolicy.AllReachable;

    private string MixedClusterReason => hasLegacySchedulers ? MemberList.MixedReleasesReason : "";

    /// <summary>When to poll the store next. The interval counts from the start of the last poll, so that a slow or
    /// failed poll, such as one that spanned a freeze, does not delay the next heartbeat further.</summary>
    /// <param name="suspectsFailure">Whether a member is unreachable or refuses connections.</param>
    public TimeSpan GetNextPollTime(TimeSpan lastStartedAt, bool suspectsFailure)
    {
        var next = lastStartedAt + (suspectsFailure || IsMembershipChanging ? BusyPollInterval : IdlePollInterval);
        return heartbeats.FindNextOverdueTime(lastStartedAt) is { } overdueAt && overdueAt < next ? overdueAt : next;
    }

    public StoreHeartbeat CreateHeartbeat(long count, TimeSpan now) =>
        new(self, count, IsMember, HeartbeatInterval)
        {
            LeaseTrace = Table is { } table && IsTableAuthoritative ? leases.CreateTrace(table, now) : null,
        };

    public void RecordGossip(GossipView seen, TimeSpan now)
    {
        gossip = seen;
        foreach (var node in seen.Nodes)
            seenInGossip.Add(node.Node.Process);
        memberSince = IsMember ? memberSince ?? now : null;
        if (IsMember && !isLeaving)
            hasLegacySchedulers = !seen.AllUseMembershipTable;
        downingPolicy.RecordGossip(seen, now);
        leases.RecordGossip(seen, now);
    }

    public void RecordObservation(MembershipObservation seen)
    {
        // This process was paused during the read. Other nodes may have replaced the table and founded a cluster
        // meanwhile.
        if (seen.Duration > StoreTimeout)
            return;
        lastStoreRead = seen;
        heartbeats.RecordObservation(seen);
        if (
            Table is { } known
            && (seen.Table is null || seen.Table.Cluster != known.Cluster || seen.Table.Number < known.Number)
        )
        {
            var found = seen.Table is null
                ? "no membership table"
                : $"membership table version {seen.Table.Number} of cluster '{seen.Table.Name}'";
            storeRollbackReason ??=
                $"the store has reverted to an older state or belongs to another cluster: found {found}, expected version {known.Number}";
            return;
        }

        Table = seen.Table;
        wasInTable |= Table?.Contains(self.Process) == true;
        var isTrusted = IsTableAuthoritative && storeRollbackReason is null;
        leases.RecordRead(isTrusted ? Table : null, heartbeats, seen.StartedAt + seen.Duration);
    }

    /// <inheritdoc cref="LeaseTracker.TakeExpiredLeases"/>
    public ImmutableArray<ExpiredLease> TakeExpiredLeases(TimeSpan now, DateTimeOffset at) =>
        leases.TakeExpiredLeases(now, at);

    /// <summary>Records the result of <see cref="MembershipStep.ReadRevocations"/>: null if it failed.</summary>
    public void RecordRevocations(RevokedNodes? read, TimeSpan now) => revocationCheck.RecordRead(read, now);

    /// <summary>Records that a node refuses connections. This is certain if a majority has observed it, and not only
    /// this node.</summary>
    public void RecordConnectionRefusal(Incarnation process, bool isCertain, TimeSpan now) =>
        downingPolicy.RecordConnectionRefusal(process, isCertain, now);

    /// <summary>Whether store reads since <c>from</c> have shown no heartbeat of the node for <c>length</c>.</summary>
    public bool IsHeartbeatStalled(Incarnation process, TimeSpan from, TimeSpan length) =>
        heartbeats.IsStalledFor(process, from, length);

    /// <summary>Begins a graceful leave, after which removal from the table is expected.</summary>
    public void BeginLeaving() => isLeaving = true;

    /// <summary>Records that this node has left. It then removes itself from the table, so the next node need not wait
    /// for it.</summary>
    public void MarkLeft()
    {
        isLeaving = true;
        hasLeft = true;
    }

    /// <summary>Downs nodes that an operator has declared dead.</summary>
    public void RequestRemoval(IEnumerable<Incarnation> nodes, string why) => requestedRemoval = ([.. nodes], why);

    /// <summary>Records the result of the last <see cref="MembershipStep.Write"/>. Only the next store read updates the
    /// known table.</summary>
    /// <param name="isStored">Null if the result is unknown.</param>
    public void RecordWriteResult(bool? isStored)
    {
        isWriteInFlight = false;
        if (isStored is not null)
            pendingTableWrite = null;
    }

    public ImmutableArray<MembershipStep> DecideNextSteps(TimeSpan now, DateTimeOffset at)
    {
        if (lastStoreRead is null || now - lastStoreRead.StartedAt > MaxObservationAge + lastStoreRead.Duration)
            return [];
        if (GetShutdownReason(now) is { } why)
            return [new MembershipStep.StopProcess(why)];
        if (isWriteInFlight)
            return [];
        if (hasLeft)
            return Table?.Contains(self.Process) == true
                ? BeginTableWrite(Table.WithChange(CreateChange(ListChangeKind.Left, MixedClusterReason, [self], at)))
                : [];
        if (!IsMember)
            return isLeaving ? [] : JoinOrFoundCluster(now, at);
        if (Table is null)
            return BeginTableWrite(CreateTableAfterUpgrade(now, at));
        var steps = ApplyRemovalsToGossip(Table);
        if (!Table.Contains(self.Process))
            return BeginTableWrite(ResumeAbandonedTable(Table, now, at));
        // The pending write may still be applied. Resend only that write until a store read shows its result.
        if (pendingTableWrite is { } sent && sent.Number == Table.Number + 1)
            return steps.AddRange(BeginTableWrite(sent));
        pendingTableWrite = null;
        return steps.AddRange(BeginTableWrite(ComputeNextTable(Table, now, at)));
    }

    /// <summary>This node's answer to an executor's request for an execution lease.</summary>
    /// <param name="clockLead">How far the executor's wall clock is ahead of this node's.</param>
    public MembershipVerdict AnswerLeaseRequest(Incarnation executor, TimeSpan now, TimeSpan clockLead = default)
    {
        var verdict = GetLeaseVerdict(executor, now);
        if (verdict.IsExecutorMember || !verdict.HasMembershipTable)
            leases.RecordConfirmation(executor, clockLead, now);
        return verdict;
    }

    private MembershipVerdict GetLeaseVerdict(Incarnation executor, TimeSpan now)
    {
        if (Table is not { } list || !IsTableAuthoritative)
            return MembershipVerdict.NoMembershipTable;
        var isIn =
            gossip.Find(executor) is { Status: not GossipMemberStatus.Down }
            && list.FindDowningChange(executor) is null
            && pendingTableWrite?.FindDowningChange(executor) is null;
        // This node must be in the table, but need not be Up. Gossip moves no node to Up while a member is unreachable,
        // and that is exactly when this verdict is needed.
        var isSure =
            isIn
            && storeRollbackReason is null
            && list.Contains(self.Process)
            && gossip.Find(self.Process) is { Status: not GossipMemberStatus.Down };
        return new MembershipVerdict(true, isIn, isSure ? now - lastStoreRead!.StartedAt : null);
    }

    private string? GetShutdownReason(TimeSpan now)
    {
        if (storeRollbackReason is not null)
            return storeRollbackReason;
        if (revocationCheck.KnownRevocations.IncludesSelf)
            return "its certificate is revoked";
        if (Table is null || isLeaving)
            return null;
        if (Table.Contains(self.Process))
            return splitDetector.WhyMustStop(Table, gossip, heartbeats, downingPolicy.AllReachable, now);
        // A downed node must stop even if it has not finished joining, because the other nodes already ignore its
        // process.
        if (Table.FindDowningChange(self.Process) is { } change)
            return $"node {change.By} removed it from the cluster: {change.Why}";
        if (wasInTable)
            return "it is no longer in the membership table";
        return memberSince is { } since && now - since > NotInTableTimeout
            ? "it joined the losing side of a cluster split"
            : null;
    }

    // Applies the table's removals to gossip, regardless of which node wrote them.
    private ImmutableArray<MembershipStep> ApplyRemovalsToGossip(MemberList list)
    {
        var steps = ImmutableArray.CreateBuilder<MembershipStep>();
        if (!list.Contains(self.Process))
            return [];
        foreach (var change in list.Changes.Where(c => c.Kind == ListChangeKind.TakenOut))
        {
            var still = change.Nodes.RemoveAll(n =>
                gossip.Find(n.Process) is not { Status: not GossipMemberStatus.Down }
            );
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
            && downingPolicy.FindNodesToDown(list, self.Process, heartbeats, lastStoreRead!, now) is { } removal
        )
        {
            // Unseen nodes go first and alone, so that the attempts of the others can still move.
            return removal.Nodes.Where(IsUnseen).ToImmutableArray() is { IsEmpty: false } unseen
                ? WithSplitNodes(list, unseen, at)
                : WithDownedNodes(list, removal.Why, removal.Nodes, at);
        }

        var isStable = downingPolicy.AllReachable;
        var missing = splitDetector.FindNodesMissingFromGossip(list, gossip, heartbeats, IsUnseen, isStable, now);
        if (!missing.IsEmpty && gossip.AllUseMembershipTable)
            return WithSplitNodes(list, missing, at);

        // When Akka's cluster stops on this node, it reports all members as removed, one at a time.
        var isStopping =
            isLeaving || gossip.Find(self.Process) is { Status: GossipMemberStatus.Leaving or GossipMemberStatus.Down };
        ImmutableArray<ListedNode> gone = isStopping ? [] : [.. list.Members.Where(HasLeft)];
        ImmutableArray<ListedNode> come = [.. gossip.Nodes.Where(n => ShouldAddToTable(n, list)).Select(n => n.Node)];
        if (gone.IsEmpty && come.IsEmpty)
        {
            changeNeededSince = null;
            return null;
        }

        changeNeededSince ??= now;
        var before = list
            .Members.TakeWhile(m => m.Process != self.Process)
            .Count(m => gossip.Find(m.Process) is not null && !downingPolicy.IsSuspected(m.Process));
        if (now - changeNeededSince < before * WriteDelayPerOlderMember)
            return null;
        changeNeededSince = null;
        return gone.IsEmpty
            ? list.WithChange(CreateChange(ListChangeKind.Joined, MixedClusterReason, come, at))
            : list.WithChange(CreateChange(ListChangeKind.Left, MixedClusterReason, gone, at));
    }

    private MemberList? ApplyRequestedRemoval(MemberList list, DateTimeOffset at)
    {
        if (requestedRemoval is not { } asked)
            return null;
        requestedRemoval = null;
        var requested = gossip.Nodes.Select(n => n.Node).Where(n => asked.Nodes.Contains(n.Process));
        ImmutableArray<ListedNode> nodes = [.. requested.Where(n => list.FindDowningChange(n.Process) is null)];
        return nodes.IsEmpty ? null : WithDownedNodes(list, asked.Why, nodes, at);
    }

    private MemberList WithDownedNodes(MemberList list, string why, ImmutableArray<ListedNode> nodes, DateTimeOffset at)
    {
        var change = CreateChange(ListChangeKind.TakenOut, why, nodes, at);
        var isKnownToAll =
            gossip.Find(self.Process) is { Status: GossipMemberStatus.Up }
            && !nodes.Any(node => MayNotKnowThisNode(node.Process));
        return list.WithChange(change with { Free = isKnownToAll });
    }

    // This change does not set ListChange.Free, so the removed nodes' attempts are not reassigned. Those nodes may not
    // know this node, and so may start work without its lease confirmation.
    private MemberList WithSplitNodes(MemberList list, ImmutableArray<ListedNode> nodes, DateTimeOffset at) =>
        list.WithChange(CreateChange(ListChangeKind.TakenOut, ListChange.SplitReason, nodes, at));

    // Only a lease request proves that an executor knows this node. If its welcome was lost, it may have joined a former
    // scheduler node instead, which then renews its lease alone.
    private bool MayNotKnowThisNode(Incarnation member) =>
        gossip.Find(member) is { IsExecutor: true } && !leases.HasConfirmed(member);

    // Beside a release without a table, this node downs nobody. An unseen member has then left if its heartbeat has
    // stopped while the cluster is otherwise healthy.
    private bool HasLeft(ListedNode member)
    {
        if (!IsUnseen(member))
            return gossip.Find(member.Process) is null;
        return !gossip.AllUseMembershipTable
            && downingPolicy.AllReachable
            && heartbeats.IsStalledFor(member.Process, memberSince ?? TimeSpan.Zero, NotInTableTimeout);
    }

    // A member never seen in gossip may be on the other side of a split, unless another process has its address.
    private bool IsUnseen(ListedNode member) =>
        !seenInGossip.Contains(member.Process)
        && !gossip.Nodes.Any(n => n.Node.Address == member.Address && n.Node.Process != member.Process);

    // Creates the first table of an upgraded cluster as soon as all its scheduler nodes support it.
    private MemberList? CreateTableAfterUpgrade(TimeSpan now, DateTimeOffset at)
    {
        var schedulers = gossip.Nodes.Where(n => n.IsScheduler).ToList();
        var isReady =
            downingPolicy.AllReachable
            && schedulers.TrueForAll(n => n is { UsesMembershipTable: true, Status: GossipMemberStatus.Up });
        if (!isReady || schedulers.MinBy(n => n.Node.Address, StringComparer.Ordinal)?.Node.Process != self.Process)
        {
            changeNeededSince = null;
            return null;
        }

        changeNeededSince ??= now;
        if (now - changeNeededSince < MaxObservationAge)
            return null;
        ImmutableArray<ListedNode> founders = [.. schedulers.Select(n => n.Node)];
        var founded = CreateChange(ListChangeKind.Founded, MemberList.CreatedAfterUpgradeReason, founders, at);
        return MemberList.CreateInitial(newId(), clusterName, founded with { Free = true });
    }

    // After a rollback to a release without a membership table, the first node that is upgraded again finds an
    // abandoned table. No other node would add it to that table, so it adds itself.
    private MemberList? ResumeAbandonedTable(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (!hasLegacySchedulers || isLeaving || !list.MayBeRunningLegacyRelease)
            return null;
        var isKept = list.Members.Any(m =>
            gossip.Find(m.Process) is { UsesMembershipTable: true }
            || now - heartbeats.LastAdvancedAt(m.Process) < MaxObservationAge
        );
        if (isKept)
            return null;
        var founded = CreateChange(ListChangeKind.Founded, MemberList.MixedReleasesReason, [self], at);
        return list.WithChange(founded with { Free = true });
    }

    private ImmutableArray<MembershipStep> JoinOrFoundCluster(TimeSpan now, DateTimeOffset at)
    {
        // Found a cluster only after a store read shows this node's founding change, because this process may have been
        // suspended since it wrote the change. A node that is in the table but is not the founder was added while
        // joining, and its join will complete.
        var isListed = Table?.Contains(self.Process) == true;
        if (isListed && Table?.LastFoundingChange is { } founding && founding.IncludesProcess(self.Process))
            return [new MembershipStep.FoundCluster(founding.Why)];
        if (ChecksRevocations && !revocationCheck.AllowsClusterDiscovery(lastStoreRead!, at))
            return BeginRevocationReadIfDue(now, at);
        var next = discovery.DecideNextStep(Table, lastStoreRead!, heartbeats, revocationCheck.KnownRevocations, now);
        if (next is not SearchStep.FormCluster)
            revocationCheck.CancelFounding();
        switch (next)
        {
            case SearchStep.Join join:
                return [new MembershipStep.Join(join.Addresses)];
            case SearchStep.FormCluster when ChecksRevocations && !revocationCheck.AllowsFounding(lastStoreRead!, now):
                return BeginRevocationReadIfDue(now, at);
            case SearchStep.FormCluster found:
                var founded = CreateChange(ListChangeKind.Founded, found.Reason, [self], at) with
                {
                    Free = found.AllPreviousSchedulersDead,
                };
                var table = Table?.WithChange(founded) ?? MemberList.CreateInitial(newId(), clusterName, founded);
                return BeginTableWrite(table);
            case SearchStep.GiveUp no:
                return [new MembershipStep.StopProcess(no.Reason)];
            default:
                return BeginRevocationReadIfDue(now, at);
        }
    }

    private ImmutableArray<MembershipStep> BeginRevocationReadIfDue(TimeSpan now, DateTimeOffset at) =>
        ChecksRevocations ? revocationCheck.BeginReadIfDue(lastStoreRead!, now, at) : [];

    private bool ShouldAddToTable(GossipMember seen, MemberList list) =>
        seen is { IsScheduler: true, Status: GossipMemberStatus.Joining or GossipMemberStatus.Up }
        && !list.Contains(seen.Node.Process)
        && list.FindDowningChange(seen.Node.Process) is null
        && !downingPolicy.IsSuspected(seen.Node.Process);

    private ListChange CreateChange(
        ListChangeKind kind,
        string why,
        ImmutableArray<ListedNode> nodes,
        DateTimeOffset at
    ) => new(newId(), kind, self.Name, why, at, nodes);

    private ImmutableArray<MembershipStep> BeginTableWrite(MemberList? next)
    {
        if (next is null)
            return [];
        pendingTableWrite = next;
        isWriteInFlight = true;
        var expired = heartbeats.StaleNodeNames.Where(n => next.Members.All(m => m.Name != n));
        return [new MembershipStep.Write(next, [.. expired])];
    }
}
