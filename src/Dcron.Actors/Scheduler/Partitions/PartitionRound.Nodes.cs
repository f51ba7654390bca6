using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>While more executors are about to report, what waits for one is looked at each second, and not in each round.</summary>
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
        // A node that somebody has taken out of work is missed by nobody when it stops.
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

        // There may be a node again for what waits for one.
        if (changed.Count > 0) TakeDue([.. partition.Waiting]);
    }

    private void TakeBackIfDrained(Incarnation on)
    {
        if (partition.Nodes.IsDrained(on)) ForJobsOn(on, d => Results.NodeLeaving(d, on));
    }

    private void Take(NodeGone gone)
    {
        ForgetCrontabsOf(gone.On);
        // Otherwise its node has come back and answers for it.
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

    /// <summary>After the messages. Nodes that have come get what waited; what is in doubt on those that did not come back is lost.</summary>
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
        // A successor that has not reported to this scheduler yet may still supervise their commands. They are gone when it is.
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
            // What it waits for may be another thing now.
            partition.Feed.Note(job.Name);
            Decide(job.Name, before => Ruled(before, rule));
        }
    }

    private bool HasOpenOn(Incarnation on) => ByNode.On(on).Count > 0;

    // The next decision of this round sees what this one has placed.
    private void SeeLoads()
    {
        partition.Nodes.Recount();
        context = partition.Context(now);
    }
}
