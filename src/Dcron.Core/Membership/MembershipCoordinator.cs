using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>Maintains the <see cref="MemberList"/> on a scheduler node: decides which nodes are added or downed, which node founds a cluster, and when this node must stop. It does no I/O: the caller supplies gossip, store reads and the time, and runs the returned steps. Every decision needs a recent store read.</summary>
/// <param name="seeds">Addresses of a possible existing cluster that has no membership table yet.</param>
/// <param name="newId">Generates IDs for changes and for a new cluster.</param>
/// <param name="mayPause">The longest tolerated pause of a live node. The seeds are probed for at least this long.</param>
public sealed class MembershipCoordinator(ListedNode self, string clusterName, ImmutableArray<string> seeds, Func<string> newId, TimeSpan mayPause = default)
{
    /// <summary>An older store read is too stale to act on.</summary>
    public static readonly TimeSpan LookCounts = TimeSpan.FromSeconds(3);

    /// <summary>Timeout for a membership table read or write. A slower read must have spanned a pause of this process.</summary>
    public static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(4);

    /// <summary>A member that is still not in the table after this long has joined the losing side of a cluster split.</summary>
    public static readonly TimeSpan UnlistedFor = TimeSpan.FromSeconds(10);

    // Delay per older member before this node writes a change, so that the oldest member normally writes it.
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    // Heartbeats are written without a disk flush, so a store crash may lose this many.
    private const int UnflushedBeats = 3;

    private readonly HeartbeatMonitor beats = new();
    private readonly Removals removals = new();
    private readonly GossipSplit split = new(self);
    private readonly RevocationCheck revocations = new();
    private readonly ClusterDiscovery search = new(self, clusterName, seeds, mayPause);
    private readonly HashSet<Incarnation> seenInGossip = [];
    private GossipView gossip = GossipView.None;
    private MembershipObservation? look;
    private MemberList? pending;
    private bool isSent;
    private string? wentBack;
    private bool wasOn;
    private bool isMixed;
    private bool leaves;
    private bool hasLeft;
    private (ImmutableHashSet<Incarnation> Nodes, string Why)? wantedOut;
    private TimeSpan? memberSince;
    private TimeSpan? wantedSince;

    /// <summary>The latest known membership table, or null if none has been read.</summary>
    public MemberList? List { get; private set; }

    /// <summary>The node has a certificate, so it reads the revocations before it founds or joins a cluster.</summary>
    public bool ChecksRevocations { get; init; }

    public bool IsMember => gossip.Find(self.Process) is not null;

    /// <summary>Whether the table decides membership. While a scheduler node of an older release is a member, the majority rule applies instead.</summary>
    public bool Rules => List is not null && gossip.AllKeepList;

    /// <summary>Whether membership is changing, so the store should be polled more often.</summary>
    public bool IsBusy => !IsMember || pending is not null || !removals.IsQuiet;

    private string Company => isMixed ? MemberList.Mixed : "";

    public void Note(GossipView seen, TimeSpan now)
    {
        gossip = seen;
        foreach (var node in seen.Nodes) seenInGossip.Add(node.Node.Process);
        memberSince = IsMember ? memberSince ?? now : null;
        if (IsMember && !leaves) isMixed = !seen.AllKeepList;
        removals.Note(seen, now);
    }

    public void Note(MembershipObservation seen)
    {
        // Other nodes may have replaced this list, and founded a cluster, during the pause.
        if (seen.Took > StoreTimeout) return;
        // The table may be unchanged for months, so detect a rollback by this node's heartbeat count. Only unlisted nodes' heartbeats are ever deleted.
        var missing = List?.Has(self.Process) == true && seen.List?.Number == List.Number ? look!.OwnBeats - seen.OwnBeats : 0;
        if (missing > UnflushedBeats) wentBack ??= $"the store has reverted to an older state, possibly after a restore: about {missing} s of data is missing";
        look = seen;
        beats.Note(seen);
        if (List is { } known && (seen.List is null || seen.List.Cluster != known.Cluster || seen.List.Number < known.Number))
        {
            var found = seen.List is null ? "no membership table" : $"membership table version {seen.List.Number} of cluster '{seen.List.Name}'";
            wentBack ??= $"the store has reverted to an older state or belongs to another cluster: found {found}, expected version {known.Number}";
            return;
        }

        List = seen.List;
        wasOn |= List?.Has(self.Process) == true;
    }

    /// <summary>Records the result of <see cref="MembershipStep.ReadRevocations"/>, which is null if the read failed.</summary>
    public void NoteRevocations(RevokedNodes? read, TimeSpan now) => revocations.Note(read, now);

    /// <summary>Records that a node refuses connections. This is certain if a majority has observed it, and not only this node.</summary>
    public void NoteRefusal(Incarnation process, bool isCertain, TimeSpan now) => removals.Refuses(process, isCertain, now);

    /// <summary>Whether store reads since <paramref name="from"/> have shown no heartbeat of the node for <paramref name="length"/>.</summary>
    public bool StandsStill(Incarnation process, TimeSpan from, TimeSpan length) => beats.StandsStill(process, from, length);

    /// <summary>Begins a graceful leave, after which removal from the table is expected.</summary>
    public void Leave() => leaves = true;

    /// <summary>Records that this node has left. It then removes itself from the table, so the next node need not wait for it.</summary>
    public void HasLeft() => (leaves, hasLeft) = (true, true);

    /// <summary>Downs nodes that an operator has declared dead.</summary>
    public void RemoveMembers(IEnumerable<Incarnation> nodes, string why) => wantedOut = ([.. nodes], why);

    /// <summary>Records the result of the last <see cref="MembershipStep.Write"/>. Only the next store read updates the known table.</summary>
    /// <param name="isStored">Null if the result is unknown.</param>
    public void NoteWritten(bool? isStored)
    {
        isSent = false;
        if (isStored is not null) pending = null;
    }

    public ImmutableArray<MembershipStep> Decide(TimeSpan now, DateTimeOffset at)
    {
        if (look is null || now - look.StartedAt > LookCounts + look.Took) return [];
        if (WhyEnd(now) is { } why) return [new MembershipStep.End(why, StoreRolledBack: wentBack is not null)];
        if (isSent) return [];
        if (hasLeft) return List?.Has(self.Process) == true ? Write(List.With(New(ListChangeKind.Left, Company, [self], at))) : [];
        if (!IsMember) return leaves ? [] : Seek(now, at);
        if (List is null) return Write(Adopt(now, at));
        var steps = Carry(List);
        if (!List.Has(self.Process)) return Write(TakeUp(List, now, at));
        // The pending write may still be applied. Resend only that write until a store read shows its result.
        if (pending is { } sent && sent.Number == List.Number + 1) return steps.AddRange(Write(sent));
        pending = null;
        return steps.AddRange(Write(Change(List, now, at)));
    }

    /// <summary>This node's answer to an executor's request for an execution lease.</summary>
    public MembershipVerdict WordOn(Incarnation executor, TimeSpan now)
    {
        if (List is not { } list || !Rules) return MembershipVerdict.NoList;
        var isIn = gossip.Find(executor) is { Status: not SeenStatus.Down } && list.TakingOut(executor) is null && pending?.TakingOut(executor) is null;
        // Being in the table is enough: gossip moves no node to Up while a member is unreachable, which is when this verdict is needed.
        var isSure = isIn && wentBack is null && list.Has(self.Process) && gossip.Find(self.Process) is { Status: not SeenStatus.Down };
        return new MembershipVerdict(true, isIn, isSure ? now - look!.StartedAt : null);
    }

    private string? WhyEnd(TimeSpan now)
    {
        if (wentBack is not null) return wentBack;
        if (revocations.Known.IncludesSelf) return "its certificate is revoked";
        if (List is null || leaves) return null;
        if (List.Has(self.Process)) return split.WhyEnd(List, gossip, beats, removals.IsQuiet, now);
        // This applies even before the join completes, because the other nodes already ignore this process.
        if (List.TakingOut(self.Process) is { } change) return $"node {change.By} removed it from the cluster: {change.Why}";
        if (wasOn) return "it is no longer in the membership table";
        return memberSince is { } since && now - since > UnlistedFor ? "it joined the losing side of a cluster split" : null;
    }

    // Applies the table's removals to gossip, regardless of which node wrote them.
    private ImmutableArray<MembershipStep> Carry(MemberList list)
    {
        var steps = ImmutableArray.CreateBuilder<MembershipStep>();
        if (!list.Has(self.Process)) return [];
        foreach (var change in list.Changes.Where(c => c.Kind == ListChangeKind.TakenOut))
        {
            ImmutableArray<ListedNode> still = [.. change.Nodes.Where(n => gossip.Find(n.Process) is { Status: not SeenStatus.Down })];
            if (!still.IsEmpty) steps.Add(new MembershipStep.RemoveMembers(still, change.Why));
        }

        return steps.ToImmutable();
    }

    private MemberList? Change(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (Wanted(list, at) is { } wanted) return wanted;
        if (gossip.AllKeepList && removals.Of(list, self.Process, beats, look!, now) is { } removal)
            return TakenOut(list, removal.Why, removal.Nodes, at);
        // Not marked Free: those nodes may not know this one, so they may start work without its lease confirmation.
        if (split.Unseen(list, gossip, beats, removals.IsQuiet, now) is { IsEmpty: false } unseen && gossip.AllKeepList)
            return list.With(New(ListChangeKind.TakenOut, ListChange.LostContact, unseen, at));

        ImmutableArray<ListedNode> gone = [.. list.Members.Where(HasLeft)];
        ImmutableArray<ListedNode> come = [.. gossip.Nodes.Where(n => IsNew(n, list)).Select(n => n.Node)];
        if (gone.IsEmpty && come.IsEmpty)
        {
            wantedSince = null;
            return null;
        }

        wantedSince ??= now;
        var before = list.Members.TakeWhile(m => m.Process != self.Process).Count(m => gossip.Find(m.Process) is not null && !removals.IsGone(m.Process));
        if (now - wantedSince < before * Turn) return null;
        wantedSince = null;
        return gone.IsEmpty ? list.With(New(ListChangeKind.Joined, Company, come, at)) : list.With(New(ListChangeKind.Left, Company, gone, at));
    }

    private MemberList? Wanted(MemberList list, DateTimeOffset at)
    {
        if (wantedOut is not { } asked) return null;
        wantedOut = null;
        var seen = gossip.Nodes.Select(n => n.Node);
        ImmutableArray<ListedNode> nodes = [.. seen.Where(n => asked.Nodes.Contains(n.Process) && list.TakingOut(n.Process) is null)];
        return nodes.IsEmpty ? null : TakenOut(list, asked.Why, nodes, at);
    }

    private MemberList TakenOut(MemberList list, string why, ImmutableArray<ListedNode> nodes, DateTimeOffset at) =>
        list.With(New(ListChangeKind.TakenOut, why, nodes, at) with { Free = gossip.Find(self.Process) is { Status: SeenStatus.Up } });

    // A member never seen in gossip may be on the other side of a split. It has left only if another process has its address, or if its heartbeat has stopped while the cluster is otherwise healthy.
    private bool HasLeft(ListedNode member)
    {
        if (gossip.Find(member.Process) is not null) return false;
        if (seenInGossip.Contains(member.Process)) return true;
        return gossip.Nodes.Any(n => n.Node.Address == member.Address && n.Node.Process != member.Process)
            || (removals.IsQuiet && beats.StandsStill(member.Process, memberSince ?? TimeSpan.Zero, UnlistedFor));
    }

    // Creates the first table of an upgraded cluster as soon as all its scheduler nodes support it.
    private MemberList? Adopt(TimeSpan now, DateTimeOffset at)
    {
        var schedulers = gossip.Nodes.Where(n => n.Schedules).ToList();
        var isReady = removals.IsQuiet && schedulers.TrueForAll(n => n is { KeepsList: true, Status: SeenStatus.Up });
        if (!isReady || schedulers.MinBy(n => n.Node.Address, StringComparer.Ordinal)?.Node.Process != self.Process)
        {
            wantedSince = null;
            return null;
        }

        wantedSince ??= now;
        if (now - wantedSince < LookCounts) return null;
        var founded = New(ListChangeKind.Founded, MemberList.Adopted, [.. schedulers.Select(n => n.Node)], at);
        return MemberList.First(newId(), clusterName, founded with { Free = true });
    }

    // After a rollback, the first node to be upgraded again finds an abandoned table, to which no other node would add it.
    private MemberList? TakeUp(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (!isMixed || leaves || !list.MayHaveGoneBack) return null;
        var isKept = list.Members.Any(m => gossip.Find(m.Process) is { KeepsList: true } || now - beats.MovedAt(m.Process) < LookCounts);
        return isKept ? null : list.With(New(ListChangeKind.Founded, MemberList.Mixed, [self], at) with { Free = true });
    }

    private ImmutableArray<MembershipStep> Seek(TimeSpan now, DateTimeOffset at)
    {
        // Found a cluster only after reading the write back, because this process may have been suspended since it wrote. A listed node that is not the founder was added while joining, and its join will complete.
        if (List?.Has(self.Process) == true && List.Founding is { } founding && founding.Names(self.Process)) return [new MembershipStep.Begin(founding.Why)];
        if (ChecksRevocations && !revocations.AllowsSearch(look!, at)) return ReadRevocations(now, at);
        var next = search.Next(List, look!, beats, revocations.Known, now);
        if (next is not SearchStep.Found) revocations.CancelFounding();
        switch (next)
        {
            case SearchStep.Join join: return [new MembershipStep.Join(join.Addresses)];
            case SearchStep.Found when ChecksRevocations && !revocations.AllowsFounding(look!, now): return ReadRevocations(now, at);
            case SearchStep.Found found:
                var founded = New(ListChangeKind.Founded, found.Why, [self], at) with { Free = found.AllAreDead };
                return Write(List is null ? MemberList.First(newId(), clusterName, founded) : List.With(founded));
            case SearchStep.GiveUp no: return [new MembershipStep.End(no.Why)];
            default: return ReadRevocations(now, at);
        }
    }

    private ImmutableArray<MembershipStep> ReadRevocations(TimeSpan now, DateTimeOffset at) => ChecksRevocations ? revocations.Refresh(look!, now, at) : [];

    private bool IsNew(SeenNode seen, MemberList list) =>
        seen is { Schedules: true, Status: SeenStatus.Joining or SeenStatus.Up }
        && !list.Has(seen.Node.Process) && list.TakingOut(seen.Node.Process) is null && !removals.IsGone(seen.Node.Process);

    private ListChange New(ListChangeKind kind, string why, ImmutableArray<ListedNode> nodes, DateTimeOffset at) =>
        new(newId(), kind, self.Name, why, at, nodes);

    private ImmutableArray<MembershipStep> Write(MemberList? next)
    {
        if (next is null) return [];
        (pending, isSent) = (next, true);
        return [new MembershipStep.Write(next, [.. beats.Lifeless.Where(n => next.Members.All(m => m.Name != n))])];
    }
}
