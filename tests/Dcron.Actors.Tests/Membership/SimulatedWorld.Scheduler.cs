using Dcron.Core.Membership;
using Dcron.Core.Nodes;

namespace Dcron.Actors.Tests.Membership;

// The active scheduler, its reassignment of work, and the invariants for both.
internal sealed partial class SimulatedWorld
{
    private void Schedule()
    {
        foreach (var node in processes.Where(p => p.Schedules && p.IsRunning))
        {
            var oldest = node.View.Where(m => m.Value == Standing.Up && SchedulesOf(m.Key)).Select(m => m.Key).OrderBy(m => m.Value).FirstOrDefault();
            if (oldest != node.Self.Process) node.Term = null;
            else if (node.Term is null) BeginTerm(node);
            else GiveUp(node, node.Term);
        }
    }

    // The node recovers the journal, checks that it is in the membership table, and only then writes its new term.
    private void BeginTerm(SimulatedNode node)
    {
        if (node.IsBeginning) return;
        node.IsBeginning = true;
        var recovered = term;
        AskStore(node, store => store.List, (list, _) =>
        {
            if (list?.Has(node.Self.Process) == true) AskStore(node, Write, (isWritten, _) => Begun(list, isWritten), Over);
            else Over();
        }, Over);

        // The journal accepts each sequence number once.
        bool Write(SimulatedStore store)
        {
            if (term != recovered) return false;
            (store.HasTerms, term) = (true, recovered + 1);
            return true;
        }

        void Begun(MemberList list, bool isWritten)
        {
            Over();
            if (!isWritten) return;
            node.Term = new Term(recovered + 1, Now);
            // The new scheduler does not wait for downed members to be removed.
            foreach (var executor in processes.Where(p => p.HadWarrant && node.View.GetValueOrDefault(p.Self.Process, Standing.Down) == Standing.Down))
                if (list.IsFree(executor.Self.Process)) node.Term.GivesUp[executor.Self.Process] = Now + Warrant;
        }

        void Over() => node.IsBeginning = false;
    }

    private void GiveUp(SimulatedNode node, Term reign)
    {
        // The journal rejects writes from an earlier term.
        if (reign.Number < term || withoutStore.Contains(node.Host)) return;
        foreach (var member in node.Members.Where(m => m.Value == Standing.Removed).Select(m => new Incarnation(m.Key)))
        {
            if (reign.GivesUp.ContainsKey(member) || node.Keeper!.List?.TakingOut(member) is not { Free: true }) continue;
            reign.GivesUp[member] = Now + Warrant;
        }

        foreach (var (member, at) in reign.GivesUp)
            if (at <= Now) givenUp.Add((byProcess[member].Self.Name, member));
    }

    private void Check()
    {
        foreach (var (name, process) in givenUp)
        {
            var node = byProcess[process];
            Require(!node.IsRunning || !node.HasWarrant, $"{name}{process} may still start what runs elsewhere by now");
        }

        var able = processes.Where(p => p.Schedules && p.IsAlive && !revoked.ContainsKey(p.Host)).ToList();
        foreach (var node in able.Where(p => !p.IsRunning || withoutStore.Contains(p.Host) || delays.ContainsKey(p.Host))) node.AbleSince = Now;
        if (processes.Exists(p => p.Term is { } reign && reign.Number == term && p.IsRunning && !withoutStore.Contains(p.Host))) unscheduledSince = Now;
        var since = able.Select(p => p.AbleSince).Append(Now).Min();
        var gap = Now - (since > unscheduledSince ? since : unscheduledSince);
        Require(gap <= WithoutScheduler, $"nobody has scheduled for {gap.TotalSeconds:0.0} s though a node could");
    }
}
