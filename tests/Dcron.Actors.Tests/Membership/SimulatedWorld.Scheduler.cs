using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

// The active scheduler, its reassignment of work, and the invariants for both.
internal sealed partial class SimulatedWorld
{
    private void RunSchedulers()
    {
        foreach (var node in processes.Where(p => p.HasSchedulerRole && p.IsRunning))
        {
            var oldest = node
                .View.Where(m => m.Value == SimulatedStatus.Up && IsSchedulerNode(m.Key))
                .Select(m => m.Key)
                .OrderBy(m => m.Value)
                .FirstOrDefault();
            if (oldest != node.Self.Process)
                node.Term = null;
            else if (node.Term is null)
                BeginTerm(node);
            else
                ReassignLostWork(node, node.Term);
        }
    }

    // The node recovers the journal, checks that it is in the membership table, and only then writes its new term.
    private void BeginTerm(SimulatedNode node)
    {
        if (node.IsBeginningTerm)
            return;
        node.IsBeginningTerm = true;
        var recovered = term;
        AskStore(
            node,
            store => store.List,
            (list, _) =>
            {
                if (list?.Contains(node.Self.Process) == true)
                    AskStore(node, TryWriteTerm, (isWritten, _) => OnTermWritten(list, isWritten), Finish);
                else
                    Finish();
            },
            Finish
        );

        // The journal accepts each sequence number once.
        bool TryWriteTerm(SimulatedStore store)
        {
            if (term != recovered)
                return false;
            store.HasTerms = true;
            term = recovered + 1;
            return true;
        }

        void OnTermWritten(MemberList list, bool isWritten)
        {
            Finish();
            if (!isWritten)
                return;
            node.Term = new Term(recovered + 1, Now);
            // The new scheduler does not wait for downed members to be removed.
            foreach (
                var executor in processes.Where(p =>
                    p.HadLease
                    && node.View.GetValueOrDefault(p.Self.Process, SimulatedStatus.Down) == SimulatedStatus.Down
                )
            )
                if (list.CanReassignWork(executor.Self.Process))
                    node.Term.ReassignAt[executor.Self.Process] = Now + Lease;
        }

        void Finish() => node.IsBeginningTerm = false;
    }

    private void ReassignLostWork(SimulatedNode node, Term nodeTerm)
    {
        // The journal rejects writes from an earlier term.
        if (nodeTerm.Number < term || hostsWithoutStore.Contains(node.Host))
            return;
        foreach (
            var member in node
                .Members.Where(m => m.Value == SimulatedStatus.Removed)
                .Select(m => new Incarnation(m.Key))
        )
        {
            if (
                nodeTerm.ReassignAt.ContainsKey(member)
                || node.Coordinator!.List?.FindDowning(member) is not { Free: true }
            )
                continue;
            nodeTerm.ReassignAt[member] = Now + Lease;
        }

        foreach (var (member, at) in nodeTerm.ReassignAt)
            if (at <= Now)
                reassigned.Add((byProcess[member].Self.Name, member));
    }

    private void CheckInvariants()
    {
        foreach (var (name, process) in reassigned)
        {
            var node = byProcess[process];
            Require(!node.IsRunning || !node.HasLease, $"{name}{process} may still start what runs elsewhere by now");
        }

        var eligible = processes.Where(p => p.HasSchedulerRole && p.IsAlive && !revoked.ContainsKey(p.Host)).ToList();
        foreach (
            var node in eligible.Where(p =>
                !p.IsRunning || hostsWithoutStore.Contains(p.Host) || storeDelays.ContainsKey(p.Host)
            )
        )
            node.HealthySince = Now;
        if (
            processes.Exists(p =>
                p.Term is { } reign && reign.Number == term && p.IsRunning && !hostsWithoutStore.Contains(p.Host)
            )
        )
            unscheduledSince = Now;
        var since = eligible.Select(p => p.HealthySince).Append(Now).Min();
        var gap = Now - (since > unscheduledSince ? since : unscheduledSince);
        Require(
            gap <= MaxTimeWithoutScheduler,
            $"nobody has scheduled for {gap.TotalSeconds:0.0} s though a node could"
        );
    }
}
