using Dcron.Core.Membership;
using Dcron.Core.Nodes;
using Dcron.Core.Primitives;

namespace Dcron.Actors.Tests.Membership;

/// <summary>The active scheduler, its reassignment of work, and the invariants for both.</summary>
internal sealed class SimulatedSingleton(SimulatedWorld world)
{
    private static readonly TimeSpan MaxTimeWithoutScheduler = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan StoreCheckInterval = TimeSpan.FromSeconds(2);

    private readonly HashSet<(string Name, Incarnation Process)> reassignedNodes = [];
    private readonly Dictionary<Incarnation, TimeSpan> provenLeaseEnds = [];
    private long latestTerm;
    private TimeSpan lastScheduledAt;

    /// <summary>The scheduler of the latest term. Null if it has stopped.</summary>
    public SimulatedNode? ActiveNode => world.Nodes.FirstOrDefault(p => p.Term?.Number == latestTerm);

    public bool ReturnOfOnlyMemberResetsGap { get; set; }

    public void ResetSchedulingGap() => lastScheduledAt = world.Now;

    /// <summary>Whether the node's armed attempts have been moved to other nodes.</summary>
    public bool IsWorkReassigned(SimulatedNode node) => reassignedNodes.Contains((node.Self.Name, node.Self.Process));

    /// <summary>The earliest time by which any node has proven that the node's last lease ended.</summary>
    public TimeSpan? FindProvenLeaseEnd(SimulatedNode node) =>
        provenLeaseEnds.TryGetValue(node.Self.Process, out var end) ? end : null;

    // The simulated clocks agree, so the bound must hold without its margin for clock skew. Attempts move at once, so
    // the lease must also have ended by now.
    public void RecordExpiredLease(ExpiredLease expired)
    {
        var stated = expired.StoppedBy - Instants.MaxClockSkew - DateTimeOffset.UnixEpoch;
        TimeSpan[] ends = [stated, world.Now, provenLeaseEnds.GetValueOrDefault(expired.Process, stated)];
        provenLeaseEnds[expired.Process] = ends.Min();
    }

    public void RunSchedulers()
    {
        foreach (var node in world.Nodes.Where(p => p.HasSchedulerRole && p.IsRunning))
        {
            var oldest = node
                .View.Where(m => m.Value == SimulatedStatus.Up && world.IsSchedulerNode(m.Key))
                .Select(m => m.Key)
                .OrderBy(m => m.Value)
                .FirstOrDefault();
            if (oldest != node.Self.Process)
                node.Term = null;
            else if (node.Term is null)
                BeginTerm(node);
            else if (FindsLaterTerm(node, node.Term))
                node.Term = null;
            else
                ReassignLostWork(node, node.Term);
        }
    }

    public void CheckInvariants()
    {
        foreach (var node in world.LiveNodes.Where(p => p.HasLease))
            node.LastLeaseAt = world.Now;
        foreach (var (process, end) in provenLeaseEnds)
            if (world.GetNode(process).LastLeaseAt >= end)
                world.Require(false, $"{world.FormatName(process)} held a lease after its proven end");

        foreach (var (name, process) in reassignedNodes)
        {
            var node = world.GetNode(process);
            world.Require(
                !node.IsRunning || !node.HasLease,
                $"{name}{process} may still start what runs elsewhere by now"
            );
        }

        var eligible = world
            .Nodes.Where(p => p.HasSchedulerRole && p.IsAlive && !world.Revocations.IsRevoked(p.Host))
            .ToList();
        foreach (
            var node in eligible.Where(p =>
                !p.IsRunning || world.IsCutOffFromStore(p.Host) || world.HasSlowStore(p.Host)
            )
        )
            node.HealthySince = world.Now;
        if (
            world.Nodes.Any(p =>
                p.Term is { } nodeTerm
                && nodeTerm.Number == latestTerm
                && p.IsRunning
                && !world.IsCutOffFromStore(p.Host)
            )
        )
            lastScheduledAt = world.Now;
        if (ReturnOfOnlyMemberResetsGap && HasOnlyMemberJustReturned(eligible))
            ResetSchedulingGap();
        var since = eligible.Select(p => p.HealthySince).Append(world.Now).Min();
        var gap = world.Now - (since > lastScheduledAt ? since : lastScheduledAt);
        world.Require(
            gap <= MaxTimeWithoutScheduler,
            $"nobody has scheduled for {gap.TotalSeconds:0.0} s though a node could"
        );
    }

    private bool HasOnlyMemberJustReturned(List<SimulatedNode> schedulers) =>
        schedulers.Where(p => p.IsMember && p.HealthySince < world.Now).Min(p => (TimeSpan?)p.HealthySince)
        == world.Now - SimulatedWorld.Tick;

    // The store monitor's check, which SupersededSchedulerSpec tests on the real actors.
    private bool FindsLaterTerm(SimulatedNode node, Term nodeTerm) =>
        nodeTerm.Number < latestTerm
        && !world.IsCutOffFromStore(node.Host)
        && (world.Now - nodeTerm.Since).Ticks % StoreCheckInterval.Ticks == 0;

    // The node recovers the journal, checks its own membership, and only then writes its new term.
    private void BeginTerm(SimulatedNode node)
    {
        if (node.IsBeginningTerm)
            return;
        node.IsBeginningTerm = true;
        var recovered = latestTerm;
        world.AskStore(
            node,
            store => store.List,
            (list, _) =>
            {
                if (list?.Contains(node.Self.Process) == true)
                    world.AskStore(node, TryWriteTerm, (isWritten, _) => OnTermWritten(list, isWritten), Finish);
                else
                    Finish();
            },
            Finish
        );

        // The journal accepts each sequence number once.
        bool TryWriteTerm(SimulatedStore store)
        {
            if (latestTerm != recovered)
                return false;
            store.HasTerms = true;
            latestTerm = recovered + 1;
            return true;
        }

        void OnTermWritten(MemberList list, bool isWritten)
        {
            Finish();
            if (isWritten)
                node.Term = new Term(recovered + 1, world.Now, list);
        }

        void Finish() => node.IsBeginningTerm = false;
    }

    private void ReassignLostWork(SimulatedNode node, Term nodeTerm)
    {
        // The journal rejects writes from an earlier term.
        if (nodeTerm.Number < latestTerm || world.IsCutOffFromStore(node.Host))
            return;
        ReassignWorkOfEarlierTerms(node, nodeTerm);
        foreach (
            var member in node
                .Members.Where(m => m.Value == SimulatedStatus.Removed)
                .Select(m => new Incarnation(m.Key))
        )
        {
            if (
                nodeTerm.ReassignAt.ContainsKey(member)
                || node.Coordinator!.Table?.FindDowningChange(member) is not { Free: true }
            )
                continue;
            nodeTerm.ReassignAt[member] = world.Now + SimulatedWorld.Lease;
        }

        foreach (var (member, at) in nodeTerm.ReassignAt)
            if (at <= world.Now)
                reassignedNodes.Add((world.GetNode(member).Self.Name, member));
    }

    // The new scheduler does not wait for downed members to be removed.
    private void ReassignWorkOfEarlierTerms(SimulatedNode node, Term nodeTerm)
    {
        if (nodeTerm.HasResolvedOldWork)
            return;
        var table = new[] { nodeTerm.VerifiedTable, node.Coordinator!.Table }
            .OfType<MemberList>()
            .MaxBy(t => t.Number)!;
        nodeTerm.OldLeases.Update(table, node.View.Keys, world.UtcNow);
        nodeTerm.Executors.UnionWith(node.View.Where(m => m.Value != SimulatedStatus.Down).Select(m => m.Key));
        nodeTerm.HasResolvedOldWork = nodeTerm.OldLeases.EndsAt <= world.UtcNow;
        if (!nodeTerm.HasResolvedOldWork)
            return;
        foreach (var executor in world.Nodes.Where(p => p.FirstLeaseAt <= nodeTerm.Since).Select(p => p.Self.Process))
            if (!nodeTerm.Executors.Contains(executor) && table.CanReassignWork(executor))
                nodeTerm.ReassignAt[executor] = world.Now;
    }
}
