namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies the arrivals, ledgers, drains and departures of executors during one round.</summary>
internal sealed class NodeChanges(Partition partition, PartitionRound round)
{
    /// <summary>
    /// While more executors than this have yet to report, jobs waiting for a node are retried every second instead of
    /// in every round.
    /// </summary>
    private const int MaxAwaitedForEagerPlanning = 50;

    private readonly JobsByNode byNode = new(partition.Jobs, partition.Nodes);
    private bool hasNewNodes;

    /// <summary>Plans the waiting jobs if this round brought new nodes.</summary>
    public void PlanWaitingJobs()
    {
        if (hasNewNodes && !(round.Context.AwaitsNodes && partition.Nodes.AwaitedCount > MaxAwaitedForEagerPlanning))
            round.PlanDueJobs([.. partition.Waiting]);
    }

    /// <summary>Reconciles an executor's ledger with the partition's plans.</summary>
    public void HandleNodeReady(NodeReady ready)
    {
        var jobsOnNode = ready
            .Predecessors.Prepend(ready.Node.Incarnation)
            .SelectMany(byNode.GetJobsOn)
            .DistinctBy(job => job.Name)
            .ToList();
        partition.Nodes.MarkReady(ready.Node, ready.Link, ready.Session, ready.Predecessors);
        partition.Stopped.MarkReady(ready.Node);
        RecordStanding(ready.Node.Incarnation);
        partition.Adoption.UpdateReturnGraces(ready, jobsOnNode);
        round.RefreshContext();
        var held = ready.Entries.ToDictionary(e => e.Id);
        DisarmForgotten(ready);
        CutOffUnwanted(ready);
        foreach (var job in jobsOnNode)
        {
            foreach (var attempt in job.Open.SelectMany(o => o.Attempts))
            {
                if (attempt.IsFinished)
                    continue;
                if (attempt.On == ready.Node.Incarnation)
                {
                    held.Remove(attempt.Id, out var entry);
                    Reconcile(job, attempt, entry);
                }
                else if (
                    ready.Predecessors.Contains(attempt.On)
                    && held.GetValueOrDefault(attempt.Id) is { Phase: LedgerPhase.Running, StartedAt: { } at }
                )
                {
                    partition.Started[attempt.Id] = at;
                    partition.Feed.MarkChanged(job.Name);
                    Effects.SendKillIfKilled(partition, job.Find(attempt.Id.Execution)!, attempt);
                    // The predecessor cannot answer the revocation, and the job is not planned until it is answered.
                    if (attempt.Phase == AttemptPhase.Revoking)
                        round.ApplyToAttempt(attempt.Id, d => Results.HandleRevocationRefused(d, attempt.Id));
                }
            }
        }

        RevokeIfDrained(ready.Node.Incarnation);
        RevokeMismatched(ready.Node, jobsOnNode);
        var knownThere = ready.Entries.Select(e => e.Id).ToHashSet();
        foreach (var predecessor in ready.Predecessors)
        {
            partition.Adoption.CancelWait(predecessor);
            ApplyToJobsOn(predecessor, d => Results.HandleNodeReturned(d, predecessor, knownThere.Contains));
        }

        if (!ready.WatchesCrontabs)
            partition.CrontabReconciler.DropCrontabsOf(round, ready.Node);
        hasNewNodes = true;
    }

    private void Reconcile(JobState job, OpenAttempt attempt, LedgerEntry? entry)
    {
        var open = job.Find(attempt.Id.Execution)!;
        if (entry is { Phase: LedgerPhase.Running, StartedAt: { } at })
        {
            partition.Started[attempt.Id] = at;
            partition.Feed.MarkChanged(job.Name);
        }

        if (entry is not null)
            Effects.SendKillIfKilled(partition, open, attempt);
        switch (attempt.Phase, entry?.Phase)
        {
            case (AttemptPhase.Armed, null):
                round.ApplyToAttempt(attempt.Id, d =>
                {
                    if (Results.TryPrepareRearm(d, attempt))
                        Effects.ArmAgain(partition, job, open, attempt);
                });
                break;
            case (AttemptPhase.Revoking, null):
                round.ApplyToAttempt(attempt.Id, d => Results.HandleDisarmed(d, attempt.Id));
                break;
            case (AttemptPhase.Revoking, LedgerPhase.Armed):
                Effects.SendDisarm(partition, attempt);
                round.Revoked = true;
                break;
            case (AttemptPhase.Revoking, _):
                round.ApplyToAttempt(attempt.Id, d => Results.HandleRevocationRefused(d, attempt.Id));
                break;
        }
    }

    // Disarms attempts that an earlier scheduler abandoned. This must precede any arm order, because the same attempt
    // may be planned again.
    private void DisarmForgotten(NodeReady ready)
    {
        foreach (var entry in ready.Entries.Where(e => e.Phase == LedgerPhase.Armed))
        {
            var open = partition.Jobs.Find(entry.Id.Execution.Job)?.Find(entry.Id.Execution);
            if (
                open is null
                || !open.Attempts.Any(a => a.Id == entry.Id && a.On == ready.Node.Incarnation && !a.IsFinished)
            )
                partition.Nodes.QueueOrder(ready.Node.Incarnation, new Order.Disarm(entry.Id, 0));
        }
    }

    // Stops adopted commands without an open attempt: their result would be ignored, and the job's next run may have
    // started.
    private void CutOffUnwanted(NodeReady ready)
    {
        foreach (var entry in ready.Entries.Where(e => e is { Adopted: true, Phase: LedgerPhase.Running }))
        {
            var isWanted =
                partition.Jobs.FindOpenAttempt(entry.Id)
                    is { Phase: AttemptPhase.Armed or AttemptPhase.Revoking } attempt
                && partition.Reports.MayReportOn(ready.Node.Incarnation, attempt, null);
            if (!isWanted)
                partition.Nodes.QueueOrder(ready.Node.Incarnation, new Order.CutOff(entry.Id));
        }
    }

    // Runs for every ledger, because the tags may have changed while no scheduler was active.
    private void RevokeMismatched(NodeInfo node, List<JobState> jobsOnNode)
    {
        foreach (
            var job in jobsOnNode.Where(job =>
                !Targeting.Matches(job.Definition.EffectiveTarget, node) && partition.Jobs.Find(job.Name) is not null
            )
        )
            round.Decide(job.Name, before =>
                round.ApplyRuleAndPlan(before, d =>
                    Results.RevokeUnstarted(d, node.Incarnation, "its node no longer has the target's tags")
                )
            );
    }

    public void HandleNodesAwaited(NodesAwaited awaited)
    {
        partition.Nodes.Await(awaited.Processes);
        round.RefreshContext();
        hasNewNodes = true;
    }

    public void HandleNodeUnavailable(NodeUnavailable unavailable)
    {
        MakeUnavailable(unavailable.On, unavailable.Removed ? NodeStanding.Gone : NodeStanding.Unreachable);
    }

    public void HandleNodeLeaving(NodeLeaving leaving)
    {
        // Only an undrained node counts as stopping: the absence of a drained one is expected.
        if (partition.Nodes.FindUndrained(leaving.On) is { } node)
            partition.Stopped.MarkStopping(node, round.Now);
        MakeUnavailable(leaving.On, NodeStanding.Draining);
        ApplyToJobsOn(leaving.On, d => Results.HandleNodeLeaving(d, leaving.On));
    }

    public void HandleDrains(Drains drains)
    {
        var changed = partition.Nodes.ApplyDrains(drains);
        round.RefreshContext();
        foreach (var on in changed)
        {
            RecordStanding(on);
            RevokeIfDrained(on);
            partition.CrontabReconciler.AskToSync(partition.Crontabs.Find(on));
        }

        // An undrained node may be able to run the waiting jobs.
        if (changed.Count > 0)
            round.PlanDueJobs([.. partition.Waiting]);
    }

    private void RevokeIfDrained(Incarnation on)
    {
        if (partition.Nodes.IsDrained(on))
            ApplyToJobsOn(on, d => Results.HandleNodeLeaving(d, on));
    }

    public void HandleNodeGone(NodeGone gone)
    {
        partition.CrontabReconciler.ForgetCrontabsOf(gone.On);
        // If the node has returned, its new process reports on these attempts.
        if (!partition.Nodes.HasSuccessor(gone.On))
            SettleGoneNode(gone);
        foreach (var earlier in partition.ReturnGraces.InheritedBy(gone.On).ToList())
        {
            // The departed process supervised its predecessor's commands, so their grace period restarts.
            partition.Adoption.CancelWait(earlier);
            HandleNodeGone(gone with { On = earlier });
        }
    }

    private void SettleGoneNode(NodeGone gone)
    {
        partition.Stopped.MarkGone(gone.On, round.Now);
        MakeUnavailable(gone.On, NodeStanding.Gone);
        var hasWork = HasOpenAttemptsOn(gone.On);
        var predecessors = partition.Nodes.RemoveProcess(gone.On);
        round.RefreshContext();
        if (hasWork)
            ApplyToJobsOn(gone.On, d =>
                Results.HandleNodeGone(d, gone.On, gone.StoppedBy, partition.Adoption.GetDoubtMode(gone.On))
            );
        if (hasWork && HasOpenAttemptsOn(gone.On))
            partition.Adoption.StartWaiting(gone, round.Now);
        else
            partition.ReturnGraces.Forget(gone.On);
        foreach (var predecessor in predecessors)
            HandleNodeGone(new NodeGone(predecessor, gone.StoppedBy));
    }

    public void HandleNodesKnown(NodesKnown known)
    {
        var gone = partition
            .Jobs.All.SelectMany(j => j.Open)
            .SelectMany(o => o.Attempts)
            .Where(a => a.Phase is AttemptPhase.Armed or AttemptPhase.Revoking && !known.Members.Contains(a.On))
            .Select(a => a.On)
            .ToHashSet();
        gone.Remove(Incarnation.Local);
        // A successor that has not reported to this scheduler yet may still supervise these processes' commands, so
        // resolve them only when it is gone.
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
        round.RefreshContext();
    }

    private void RecordStanding(Incarnation on)
    {
        if (partition.Nodes.StandingOf(on, round.Now) is { } standing)
            partition.Roster.Record(standing);
    }

    public void ApplyToJobsOn(Incarnation on, Action<Decision> rule)
    {
        foreach (var job in byNode.GetJobsOn(on))
        {
            // The job's displayed waiting reason may have changed.
            partition.Feed.MarkChanged(job.Name);
            round.Decide(job.Name, before => round.ApplyRuleAndPlan(before, rule));
        }
    }

    public bool HasOpenAttemptsOn(Incarnation on) => byNode.GetJobsOn(on).Count > 0;
}
