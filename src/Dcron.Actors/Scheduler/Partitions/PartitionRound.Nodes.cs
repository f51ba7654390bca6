using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>While more executors than this have yet to report, jobs waiting for a node are retried every second instead of in every round.</summary>
    private const int FewNodes = 50;

    private bool hasNewNodes;

    private JobsByNode ByNode => field ??= new JobsByNode(partition.Jobs, partition.Nodes);

    private void Take(NodesAwaited awaited)
    {
        partition.Nodes.Await(awaited.Processes);
        (context, hasNewNodes) = (partition.Context(now), true);
    }

    private void Take(NodeUnavailable unavailable)
    {
        MakeUnavailable(unavailable.On, unavailable.Removed ? NodeStanding.Gone : NodeStanding.Unreachable);
    }

    private void Take(NodeLeaving leaving)
    {
        // Only an undrained node counts as stopping: the absence of a drained one is expected.
        if (partition.Nodes.Working(leaving.On) is { } node) partition.Stopped.Stops(node, now);
        MakeUnavailable(leaving.On, NodeStanding.Draining);
        ForJobsOn(leaving.On, d => Results.NodeLeaving(d, leaving.On));
    }

    private void Take(Drains drains)
    {
        var changed = partition.Nodes.Take(drains);
        context = partition.Context(now);
        foreach (var on in changed)
        {
            NoteStanding(on);
            TakeBackIfDrained(on);
            AskToSync(Crontabs.Find(on));
        }

        // An undrained node may be able to run the waiting jobs.
        if (changed.Count > 0) TakeDue([.. partition.Waiting]);
    }

    private void TakeBackIfDrained(Incarnation on)
    {
        if (partition.Nodes.IsDrained(on)) ForJobsOn(on, d => Results.NodeLeaving(d, on));
    }

    private void Take(NodeGone gone)
    {
        ForgetCrontabsOf(gone.On);
        // If the node has returned, its new process reports on these attempts.
        if (!partition.Nodes.IsAnsweredFor(gone.On)) Settle(gone);
        foreach (var earlier in partition.ReturnGraces.InheritedBy(gone.On).ToList())
        {
            // Its commands were supervised until now, so their grace starts again.
            partition.UncertainNodes.Settled(earlier);
            Take(gone with { On = earlier });
        }
    }

    private void Settle(NodeGone gone)
    {
        partition.Stopped.Gone(gone.On, now);
        MakeUnavailable(gone.On, NodeStanding.Gone);
        var hasWork = HasOpenOn(gone.On);
        var predecessors = partition.Nodes.Gone(gone.On);
        context = partition.Context(now);
        if (hasWork) ForJobsOn(gone.On, d => Results.NodeGone(d, gone.On, gone.StoppedBy, DoubtAbout(gone.On)));
        if (hasWork && HasOpenOn(gone.On)) StartWaiting(gone);
        else partition.ReturnGraces.Forget(gone.On);
        foreach (var predecessor in predecessors) Take(new NodeGone(predecessor, gone.StoppedBy));
    }

    /// <summary>Runs after the round's messages. Plans waiting jobs on new nodes, and marks attempts as lost if their node did not return in time.</summary>
    public void TakeDoubts()
    {
        if (hasNewNodes && !(context.AwaitsNodes && partition.Nodes.Awaited > FewNodes)) TakeDue([.. partition.Waiting]);
        foreach (var gone in partition.UncertainNodes.TakeDue(now)) StopWaiting(gone);
    }

    private void Take(NodesKnown known)
    {
        var gone = partition.Jobs.All.SelectMany(j => j.Open).SelectMany(o => o.Attempts)
            .Where(a => a.Phase is AttemptPhase.Armed or AttemptPhase.Revoking && !known.Members.Contains(a.On)).Select(a => a.On).ToHashSet();
        gone.Remove(Incarnation.Local);
        // A successor that has not reported to this scheduler yet may still supervise their commands, so they are settled when it is gone.
        gone.RemoveWhere(process => known.Members.Contains(partition.ReturnGraces.SupervisorOf(process)));
        foreach (var incarnation in gone) Take(known.List?.IsFree(incarnation) != false ? new NodeGone(incarnation) : NodeGone.WithoutWord(incarnation));
    }

    private void MakeUnavailable(Incarnation on, NodeStanding why)
    {
        partition.Nodes.Unavailable(on, why);
        NoteStanding(on);
        context = partition.Context(now);
    }

    private void NoteStanding(Incarnation on)
    {
        if (partition.Nodes.StandingOf(on, now) is { } standing) partition.Roster.Note(standing);
    }

    private void ForJobsOn(Incarnation on, Action<Decision> rule)
    {
        foreach (var job in ByNode.On(on))
        {
            // The job's displayed waiting reason may have changed.
            partition.Feed.Note(job.Name);
            Decide(job.Name, before => Ruled(before, rule));
        }
    }

    private bool HasOpenOn(Incarnation on) => ByNode.On(on).Count > 0;

    // Makes this decision's placements visible to the round's next decision.
    private void SeeLoads()
    {
        partition.Nodes.Recount();
        context = partition.Context(now);
    }
}
