using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// A scheduler node's part in keeping the <see cref="MemberList"/>: who is taken out, noted or struck off, who begins a cluster, and when this
/// node itself does not belong any more. Pure: it is told what gossip and the store say and what time it is, and says what to do. Without a
/// look at the store nothing changes.
/// </summary>
/// <param name="seeds">Addresses where a cluster may live that keeps no list yet.</param>
/// <param name="newId">Makes the ids of changes.</param>
/// <param name="mayPause">A node that is silent for no longer than this lives: the seeds are asked at least as long.</param>
public sealed class MembershipCoordinator(ListedNode self, string clusterName, ImmutableArray<string> seeds, Func<string> newId, TimeSpan mayPause = default)
{
    /// <summary>A look that is older says nothing of now.</summary>
    public static readonly TimeSpan LookCounts = TimeSpan.FromSeconds(3);

    /// <summary>The timeout of a read or write of the list. A read that took longer spanned a pause of this process.</summary>
    public static readonly TimeSpan StoreTimeout = TimeSpan.FromSeconds(4);

    /// <summary>A member that nobody has put on the list for so long joined a part of the cluster that is gone.</summary>
    public static readonly TimeSpan UnlistedFor = TimeSpan.FromSeconds(10);

    // Each further member of the list waits so much longer before it writes what the first should have written.
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1);

    // So many a store may lose in a crash of its own, since they are written without waiting for its disk.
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

    /// <summary>The latest that is known; null: none has been seen.</summary>
    public MemberList? List { get; private set; }

    /// <summary>The node has a certificate, so it reads the revocations before it founds or joins a cluster.</summary>
    public bool ChecksRevocations { get; init; }

    public bool IsMember => gossip.Find(self.Process) is not null;

    /// <summary>The list decides who belongs. Where a scheduler node of an earlier version is a member, what held before it holds.</summary>
    public bool Rules => List is not null && gossip.AllKeepList;

    /// <summary>Something is going on that wants quicker looks.</summary>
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
        // The list may have been the same for months; only the beats of those who are not on it are ever removed.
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

    /// <summary>The result of <see cref="MembershipStep.ReadRevocations"/>; null: the read failed.</summary>
    public void NoteRevocations(RevokedNodes? read, TimeSpan now) => revocations.Note(read, now);

    /// <summary>A node refuses connections: by this node's own finding, or for certain, since most have found it.</summary>
    public void NoteRefusal(Incarnation process, bool isCertain, TimeSpan now) => removals.Refuses(process, isCertain, now);

    /// <summary>Whether a node has shown no sign of life in the store for so long from an instant on, as this one's looks have found.</summary>
    public bool StandsStill(Incarnation process, TimeSpan from, TimeSpan length) => beats.StandsStill(process, from, length);

    /// <summary>The node leaves in order, and is not surprised to be off the list.</summary>
    public void Leave() => leaves = true;

    /// <summary>It is no member any more: whoever comes next need not wait for it.</summary>
    public void HasLeft() => (leaves, hasLeft) = (true, true);

    /// <summary>A person says that these are dead.</summary>
    public void RemoveMembers(IEnumerable<Incarnation> nodes, string why) => wantedOut = ([.. nodes], why);

    /// <summary>What became of the last <see cref="MembershipStep.Write"/>. Whatever it was, the next look tells what holds.</summary>
    /// <param name="isStored">Null: that is not known.</param>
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
        // What was sent may yet be stored: the same again, or nothing, until a look has shown what became of it.
        if (pending is { } sent && sent.Number == List.Number + 1) return steps.AddRange(Write(sent));
        pending = null;
        return steps.AddRange(Write(Change(List, now, at)));
    }

    /// <summary>What this node can say of an executor's leave to start armed work.</summary>
    public MembershipVerdict WordOn(Incarnation executor, TimeSpan now)
    {
        if (List is not { } list || !Rules) return MembershipVerdict.NoList;
        var isIn = gossip.Find(executor) is { Status: not SeenStatus.Down } && list.TakingOut(executor) is null && pending?.TakingOut(executor) is null;
        // On the list is enough: gossip calls nobody Up while any member is silent, which is when this word is needed.
        var isSure = isIn && wentBack is null && list.Has(self.Process) && gossip.Find(self.Process) is { Status: not SeenStatus.Down };
        return new MembershipVerdict(true, isIn, isSure ? now - look!.StartedAt : null);
    }

    private string? WhyEnd(TimeSpan now)
    {
        if (wentBack is not null) return wentBack;
        if (revocations.Known.IncludesSelf) return "its certificate is revoked";
        if (List is null || leaves) return null;
        if (List.Has(self.Process)) return split.WhyEnd(List, gossip, beats, removals.IsQuiet, now);
        // Also before it was welcomed: no other node listens to this process any more.
        if (List.TakingOut(self.Process) is { } change) return $"node {change.By} removed it from the cluster: {change.Why}";
        if (wasOn) return "it is no longer in the membership table";
        return memberSince is { } since && now - since > UnlistedFor ? "it joined the losing side of a cluster split" : null;
    }

    // What the list says holds, whoever wrote it.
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
        // Not free: they may not know this node either, and then never needed its word to start work.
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

    // One that this node has never seen may be a member of another part; that its place is taken says the truth, and so does silence that
    // nothing else explains.
    private bool HasLeft(ListedNode member)
    {
        if (gossip.Find(member.Process) is not null) return false;
        if (seenInGossip.Contains(member.Process)) return true;
        return gossip.Nodes.Any(n => n.Node.Address == member.Address && n.Node.Process != member.Process)
            || (removals.IsQuiet && beats.StandsStill(member.Process, memberSince ?? TimeSpan.Zero, UnlistedFor));
    }

    // A cluster that has lived without a list gets one as soon as all its scheduler nodes know it.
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

    // The first node of a second upgrade finds a list that nobody keeps, and so nobody would put it there.
    private MemberList? TakeUp(MemberList list, TimeSpan now, DateTimeOffset at)
    {
        if (!isMixed || leaves || !list.MayHaveGoneBack) return null;
        var isKept = list.Members.Any(m => gossip.Find(m.Process) is { KeepsList: true } || now - beats.MovedAt(m.Process) < LookCounts);
        return isKept ? null : list.With(New(ListChangeKind.Founded, MemberList.Mixed, [self], at) with { Free = true });
    }

    private ImmutableArray<MembershipStep> Seek(TimeSpan now, DateTimeOffset at)
    {
        // Only what has just been read: whoever slept after it had written may wake in another time. Whoever is on the list without having
        // founded it has been seen as it joins, and will be welcomed.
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
