namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    /// <summary>
    /// While more executors than this have yet to report, jobs waiting for a node are retried every second instead of
    /// in every round.
    /// </summary>
    private const int MaxAwaitedForEagerPlanning = 50;

    private bool hasNewNodes;

    private JobsByNode ByNode => field ??= new JobsByNode(partition.Jobs, partition.Nodes);

    private void HandleNodesAwaited(NodesAwaited awaited)
    {
        partition.Nodes.Await(awaited.Processes);
        context = partition.CreateContext(now);
        hasNewNodes = true;
    }

    private void HandleNodeUnavailable(NodeUnavailable unavailable)
    {
        MakeUnavailable(unavailable.On, unavailable.Removed ? NodeStanding.Gone : NodeStanding.Unreachable);
    }

    private void HandleNodeLeaving(NodeLeaving leaving)
    {
        // Only an undrained node counts as stopping: the absence of a drained one is expected.
        if (partition.Nodes.FindUndrained(leaving.On) is { } node)
            partition.Stopped.MarkStopping(node, now);
        MakeUnavailable(leaving.On, NodeStanding.Draining);
        ApplyToJobsOn(leaving.On, d => Results.HandleNodeLeaving(d, leaving.On));
    }

    private void HandleDrains(Drains drains)
    {
        var changed = partition.Nodes.ApplyDrains(drains);
        context = partition.CreateContext(now);
        foreach (var on in changed)
        {
            RecordStanding(on);
            RevokeIfDrained(on);
            AskToSync(Crontabs.Find(on));
        }

        // An undrained node may be able to run the waiting jobs.
        if (changed.Count > 0)
            PlanDueJobs([.. partition.Waiting]);
    }

    private void RevokeIfDrained(Incarnation on)
    {
        if (partition.Nodes.IsDrained(on))
            ApplyToJobsOn(on, d => Results.HandleNodeLeaving(d, on));
    }

    private void HandleNodeGone(NodeGone gone)
    {
        ForgetCrontabsOf(gone.On);
        // If the node has returned, its new process reports on these attempts.
        if (!partition.Nodes.HasSuccessor(gone.On))
            SettleGoneNode(gone);
        foreach (var earlier in partition.ReturnGraces.InheritedBy(gone.On).ToList())
        {
            // Its commands were supervised until now, so their grace starts again.
            partition.UncertainNodes.CancelWait(earlier);
            HandleNodeGone(gone with { On = earlier });
        }
    }

    private void SettleGoneNode(NodeGone gone)
    {
        partition.Stopped.MarkGone(gone.On, now);
        MakeUnavailable(gone.On, NodeStanding.Gone);
        var hasWork = HasOpenAttemptsOn(gone.On);
        var predecessors = partition.Nodes.RemoveProcess(gone.On);
        context = partition.CreateContext(now);
        if (hasWork)
            ApplyToJobsOn(gone.On, d => Results.HandleNodeGone(d, gone.On, gone.StoppedBy, GetDoubtMode(gone.On)));
        if (hasWork && HasOpenAttemptsOn(gone.On))
            StartWaiting(gone);
        else
            partition.ReturnGraces.Forget(gone.On);
        foreach (var predecessor in predecessors)
            HandleNodeGone(new NodeGone(predecessor, gone.StoppedBy));
    }

    /// <summary>
    /// Runs after the round's messages. Plans waiting jobs on new nodes, and marks attempts as lost if their node did
    /// not return in time.
    /// </summary>
    public void ProcessNodeWaits()
    {
        if (hasNewNodes && !(context.AwaitsNodes && partition.Nodes.AwaitedCount > MaxAwaitedForEagerPlanning))
            PlanDueJobs([.. partition.Waiting]);
        foreach (var gone in partition.UncertainNodes.TakeDue(now))
            StopWaiting(gone);
    }

    private void HandleNodesKnown(NodesKnown known)
    {
        var gone = partition
            .Jobs.All.SelectMany(j => j.Open)
            .SelectMany(o => o.Attempts)
            .Where(a => a.Phase is AttemptPhase.Armed or AttemptPhase.Revoking && !known.Members.Contains(a.On))
            .Select(a => a.On)
            .ToHashSet();
        gone.Remove(Incarnation.Local);
        // A successor that has not reported to this scheduler yet may still supervise their commands, so they are
        // settled when it is gone.
        gone.RemoveWhere(process => known.Members.Contains(partition.ReturnGraces.SupervisorOf(process)));
        foreach (var incarnation in gone)
            HandleNodeGone(
                known.List?.CanReassignWork(incarnation) != false
                    ? new NodeGone(incarnation)
                    : NodeGone.Unfenced(incarnation)
            );
    }

    private void MakeUnavailable(Incarnation on, NodeStanding why)
    {
        partition.Nodes.MarkUnavailable(on, why);
        RecordStanding(on);
        context = partition.CreateContext(now);
    }

    private void RecordStanding(Incarnation on)
    {
        if (partition.Nodes.StandingOf(on, now) is { } standing)
            partition.Roster.Record(standing);
    }

    private void ApplyToJobsOn(Incarnation on, Action<Decision> rule)
    {
        foreach (var job in ByNode.GetJobsOn(on))
        {
            // The job's displayed waiting reason may have changed.
            partition.Feed.MarkChanged(job.Name);
            Decide(job.Name, before => ApplyRuleAndPlan(before, rule));
        }
    }

    private bool HasOpenAttemptsOn(Incarnation on) => ByNode.GetJobsOn(on).Count > 0;

    // Makes this decision's placements visible to the round's next decision.
    private void RefreshLoads()
    {
        partition.Nodes.Recount();
        context = partition.CreateContext(now);
    }
}
