using System.Collections.Immutable;
using Dcron.Core.Nodes;

namespace Dcron.Core.Membership;

/// <summary>
/// Who is to be taken out, and when a part of the cluster may do so: at once with most of the list, else when it has given the others time to,
/// or nothing moves that they would leave in the store.
/// </summary>
internal sealed class Removals
{
    /// <summary>A part that is smaller lets the others go first for so long, and three looks.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(4);

    /// <summary>So long the beat of one that refuses connections has to stand still.</summary>
    private static readonly TimeSpan Still = TimeSpan.FromMilliseconds(700);

    /// <summary>The same for one that is only silent: three beats.</summary>
    private static readonly TimeSpan LongStill = TimeSpan.FromSeconds(3);

    /// <summary>TCP tries again ever more rarely: so long a connection may stay silent after a cut that was too short to cost this node its place.</summary>
    private static readonly TimeSpan ConnectionsReturn = TimeSpan.FromSeconds(7);

    private readonly Dictionary<Incarnation, (bool IsCertain, TimeSpan At)> refusals = [];
    private readonly Dictionary<Incarnation, TimeSpan> silentSince = [];
    private GossipView gossip = GossipView.None;

    /// <summary>Everybody is heard by everybody.</summary>
    public bool IsQuiet => gossip.Silent is { IsEmpty: true } && refusals.Count == 0;

    public void Note(GossipView seen, TimeSpan now)
    {
        gossip = seen;
        foreach (var process in refusals.Keys.Where(r => seen.Find(r) is null or { Status: SeenStatus.Down }).ToList()) refusals.Remove(process);
        foreach (var process in silentSince.Keys.Where(s => seen.Silent?.Contains(s) != true).ToList()) silentSince.Remove(process);
        foreach (var process in seen.Silent ?? []) silentSince.TryAdd(process, now);
    }

    public void Refuses(Incarnation process, bool isCertain, TimeSpan now)
    {
        if (!refusals.TryGetValue(process, out var known)) refusals[process] = (isCertain, now);
        else if (isCertain) refusals[process] = known with { IsCertain = true };
    }

    public bool IsGone(Incarnation process) => refusals.ContainsKey(process) || silentSince.ContainsKey(process);

    /// <summary>Null: nobody, or not yet.</summary>
    public (ImmutableArray<ListedNode> Nodes, string Why)? Of(MemberList list, Incarnation self, HeartbeatMonitor beats, MembershipObservation look,
        TimeSpan now)
    {
        if (gossip.Silent is null) return null;
        foreach (var (process, refusal) in refusals)
            if (!refusal.IsCertain && beats.MovedAt(process) > refusal.At + Still) refusals.Remove(process);

        var there = gossip.Nodes.Where(n => n.Status != SeenStatus.Down && list.TakingOut(n.Node.Process) is null).ToList();
        ImmutableArray<ListedNode> gone = [.. there.Select(n => n.Node).Where(n => IsOut(n.Process, beats))];
        // One that heard neither most others nor the store was cut off itself, and its connections take a moment to come back.
        // A node that is joining may have connected after the cut, so hearing it proves nothing.
        var witnesses = there.Count(n => n.Status != SeenStatus.Joining || n.Node.Process == self || gone.Contains(n.Node));
        if (2 * gone.Count(g => !refusals.ContainsKey(g.Process)) >= witnesses && now - beats.BackAt < Patience) return null;
        gone = gone.RemoveAll(g => MayBeHeardSoon(g.Process, beats, now));
        if (gone.IsEmpty) return null;
        var lost = gone.Select(g => g.Process).ToHashSet();
        // Silences do not come of age together. Counted as its own meanwhile, the others would let a smaller part take them out one by one.
        if (lost.Any(silentSince.ContainsKey)) lost.UnionWith(gossip.Unheard);
        ImmutableArray<ListedNode> here = [.. list.Members.Where(m => gossip.Find(m.Process) is not null && !lost.Contains(m.Process))];
        if (!here.Any(m => m.Process == self)) return null;
        if (!HasMost(here, list) && !list.Members.Except(here).All(m => MayGoWithout(m.Process, beats, look, now))) return null;
        // Whoever has joined the other part since then goes with it.
        gone = [.. gone, .. list.Members.Where(m => gossip.Find(m.Process) is null)];
        return (gone, gone.Any(g => silentSince.ContainsKey(g.Process)) ? ListChange.LostContact : ListChange.Crashed);
    }

    private bool IsOut(Incarnation process, HeartbeatMonitor beats) =>
        silentSince.ContainsKey(process)
        || (refusals.TryGetValue(process, out var refusal) && (refusal.IsCertain || beats.StandsStill(process, refusal.At, Still)));

    // Whoever has just been without the store may have been cut off itself. An executor has no beat to speak for it, and holds up no takeover.
    private bool MayBeHeardSoon(Incarnation process, HeartbeatMonitor beats, TimeSpan now) =>
        now - beats.BackAt < ConnectionsReturn && !refusals.ContainsKey(process) && gossip.Find(process) is { Schedules: false };

    private bool MayGoWithout(Incarnation process, HeartbeatMonitor beats, MembershipObservation look, TimeSpan now)
    {
        if (refusals.TryGetValue(process, out var refusal) && beats.StandsStill(process, refusal.At, Still)) return true;
        // Of another part, which this one has never seen.
        var since = silentSince.TryGetValue(process, out var at) ? at : silentSince.Count > 0 ? silentSince.Values.Min() : now;
        return beats.StandsStill(process, since - LongStill, LongStill) || now - since >= Patience + 3 * look.Took;
    }

    private static bool HasMost(ImmutableArray<ListedNode> here, MemberList list) =>
        2 * here.Length > list.Members.Length || (2 * here.Length == list.Members.Length && here.Contains(list.Members[0]));
}
