using System.Collections.Immutable;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies the arrivals, ledgers, drains and departures of executors during one
/// <see cref="PartitionRound"/>.</summary>
internal sealed class NodeChangeHandler(Partition partition, PartitionRound round)
{
    /// <summary>While more executors than this have yet to send their ledger, jobs that wait for a node are retried
    /// once per second instead of in every <see cref="PartitionRound"/>.</summary>
    private const int MaxMissingLedgersForEagerPlanning = 50;

    private readonly JobsByNode jobsByNode = new(partition.Jobs, partition.Nodes);
    private bool hasNewNodes;
    private readonly HashSet<string> arrivedNodes = [];

    /// <summary>Plans the jobs that wait for a node, if new nodes became ready in the current
    /// <see cref="PartitionRound"/>.</summary>
    public void PlanWaitingJobs()
    {
        if (arrivedNodes.Count > 0)
            foreach (var job in partition.Jobs.OpenJobsOnAllNodes.ToList())
                if (partition.Quarantine.GetQuarantineReason(job.Name) is null)
                    round.DecideAndCommit(job.Name, before => IncludeArrivedNodes(new(before, round.Context)));
        if (arrivedNodes.Count > 0)
            RebalanceArmedAttempts();
        if (!hasNewNodes)
            return;
        var areManyMissing = partition.Nodes.MissingLedgerCount > MaxMissingLedgersForEagerPlanning;
        if (!areManyMissing)
            round.PlanDueJobs([.. partition.JobsWaitingForNode]);
    }

    private void RebalanceArmedAttempts()
    {
        if (
            round.Context.Nodes.Count is < 2 or > Rebalancing.MaxNodes
            || partition.Jobs.CountOpenExecutions() > Rebalancing.MaxOpenExecutions
        )
            return;
        foreach (var job in partition.Jobs.GetJobsWithOpenExecutions(round.Context.PlanningHorizon).ToList())
            if (
                partition.Quarantine.GetQuarantineReason(job.Name) is null
                && Rebalancing.FindAttemptsToMove(job, round.Context) is { IsEmpty: false } moving
            )
                round.ApplyRuleToJob(job.Name, decision => Rebalancing.Revoke(decision, moving));
    }

    private Decision IncludeArrivedNodes(Decision decision)
    {
        NodeGroups.HandleNodesArrived(decision, arrivedNodes);
        if (decision.Steps.Count > 0)
            Planning.PlanDueTimes(decision);
        return decision;
    }

    /// <summary>Reconciles an executor's ledger with the partition's plans.</summary>
    public void HandleNodeReady(NodeReady ready)
    {
        var processes = ready.Predecessors.Insert(0, ready.Node.Incarnation);
        var jobsOnNode =
            processes is [var only] && IsNewProcess(only)
                ? partition.Jobs.TakeJobsOfNewProcess(only)
                : processes.SelectMany(jobsByNode.GetJobsOnProcess).DistinctBy(job => job.Name).ToList();
        var arrivedAt = partition.Nodes.GetArrivalTime(ready, round.Now, partition.ActiveSince);
        var node = ready.Node with { AvailableSince = arrivedAt };
        partition.Nodes.MarkReady(node, ready.Link, ready.Session, ready.Predecessors);
        partition.AnnouncedResults.AddFromLedger(ready, round.Now);
        partition.StoppedNodes.MarkReady(ready.Node);
        RecordNodeAvailability(ready.Node.Incarnation);
        partition.Adoption.UpdateReturnGraces(ready, jobsOnNode);
        round.RefreshPlanningContext();
        if (jobsOnNode.Count > 0 || !ready.LedgerEntries.IsEmpty || !ready.Predecessors.IsEmpty)
            ReconcileLedger(ready, processes, jobsOnNode);
        if (!ready.WatchesCrontabs)
            partition.CrontabReconciler.DeleteCrontabJobsOfNode(round, ready.Node);
        hasNewNodes = true;
    }

    // A process that was removed with open attempts is either awaited or has a successor.
    private bool IsNewProcess(Incarnation on) =>
        !partition.Nodes.ContainsProcess(on)
        && !partition.Nodes.HasSuccessor(on)
        && !partition.Adoption.IsAwaitingReturn(on);

    private void ReconcileLedger(NodeReady ready, ImmutableArray<Incarnation> processes, List<JobState> jobsOnNode)
    {
        var held = ready.LedgerEntries.ToDictionary(e => e.Id);
        DisarmOrphanedAttempts(ready);
        StopOrphanedAdoptedCommands(ready);
        foreach (var job in jobsOnNode)
        {
            foreach (var attempt in GetAttemptsOn(job, processes))
            {
                if (attempt.IsFinished)
                    continue;
                if (attempt.On == ready.Node.Incarnation)
                {
                    held.Remove(attempt.Id, out var entry);
                    ReconcileAttemptWithLedger(job, attempt, entry);
                }
                else if (
                    ready.Predecessors.Contains(attempt.On)
                    && held.GetValueOrDefault(attempt.Id) is { Phase: LedgerPhase.Running, StartedAt: { } at }
                )
                {
                    partition.AttemptStartTimes[attempt.Id] = at;
                    partition.JobFeed.MarkChanged(job.Name);
                    Effects.QueueKillOrderIfKilled(partition, job.FindOpenExecution(attempt.Id.Execution)!, attempt);
                    // Treat the revocation as refused. The node's previous process can no longer answer it, and the job
                    // is not planned until there is an answer.
                    if (attempt.Phase == AttemptPhase.Revoking)
                        round.ApplyRuleToAttempt(attempt.Id, d =>
                            AttemptResultRules.HandleRevocationRefused(d, attempt.Id)
                        );
                }
            }
        }

        RevokeIfDrained(ready.Node.Incarnation);
        RevokeAttemptsWithMismatchedTags(ready.Node, jobsOnNode);

        foreach (var predecessor in ready.Predecessors)
        {
            var knownThere = ready.LedgerEntries.Select(e => e.Id).ToHashSet();
            partition.Adoption.CancelWait(predecessor);
            ApplyRuleToJobsOnProcess(predecessor, d =>
                AttemptResultRules.HandleNodeRestarted(d, predecessor, knownThere.Contains)
            );
        }
    }

    // Allocates nothing for the job's many single attempts on other nodes.
    private static List<OpenAttempt> GetAttemptsOn(JobState job, ImmutableArray<Incarnation> processes)
    {
        List<OpenAttempt> found = [];
        foreach (var open in job.Open)
        foreach (var process in processes)
            if (open.Attempts is not [var only] || only.On == process)
                found.AddRange(open.Attempts.OnProcess(process));
        return found;
    }

    private void ReconcileAttemptWithLedger(JobState job, OpenAttempt attempt, LedgerEntry? entry)
    {
        var open = job.FindOpenExecution(attempt.Id.Execution)!;
        if (entry is { Phase: LedgerPhase.Running, StartedAt: { } at })
        {
            partition.AttemptStartTimes[attempt.Id] = at;
            partition.JobFeed.MarkChanged(job.Name);
        }

        if (entry is not null)
            Effects.QueueKillOrderIfKilled(partition, open, attempt);
        switch (attempt.Phase, entry?.Phase)
        {
            case (AttemptPhase.Armed, null):
                round.ApplyRuleToAttempt(attempt.Id, d =>
                {
                    if (AttemptResultRules.TryPrepareRearm(d, attempt))
                        Effects.ResendArmOrder(partition, round.Context, job, open, attempt);
                });
                break;
            case (AttemptPhase.Revoking, null):
                round.ApplyRuleToAttempt(attempt.Id, d => AttemptResultRules.HandleRevocationConfirmed(d, attempt.Id));
                break;
            case (AttemptPhase.Revoking, LedgerPhase.Armed):
                Effects.QueueDisarmOrder(partition, attempt);
                round.HasSentRevocation = true;
                break;
            case (AttemptPhase.Revoking, _):
                round.ApplyRuleToAttempt(attempt.Id, d => AttemptResultRules.HandleRevocationRefused(d, attempt.Id));
                break;
        }
    }

    // Disarms attempts that an earlier scheduler abandoned. This must precede any arm order, because the same attempt
    // may be planned again.
    private void DisarmOrphanedAttempts(NodeReady ready)
    {
        foreach (var entry in ready.LedgerEntries.Where(e => e.Phase == LedgerPhase.Armed))
        {
            var open = partition.Jobs.Find(entry.Id.Execution.Job)?.FindOpenExecution(entry.Id.Execution);
            var on = ready.Node.Incarnation;
            if (open?.FindAttempt(entry.Id) is not { IsFinished: false } attempt || attempt.On != on)
                partition.Nodes.QueueOrder(on, new Order.Disarm(entry.Id, 0));
        }
    }

    // Stops adopted commands without an open attempt: their result would be ignored, and the job's next run may have
    // started.
    private void StopOrphanedAdoptedCommands(NodeReady ready)
    {
        foreach (var entry in ready.LedgerEntries.Where(e => e is { Adopted: true, Phase: LedgerPhase.Running }))
        {
            var isWanted =
                partition.Jobs.FindOpenAttempt(entry.Id)
                    is { Phase: AttemptPhase.Armed or AttemptPhase.Revoking } attempt
                && partition.AttemptReports.MayReportOnAttempt(ready.Node.Incarnation, attempt, null);
            if (!isWanted)
                partition.Nodes.QueueOrder(ready.Node.Incarnation, new Order.CutOff(entry.Id));
        }
    }

    // This check runs for every ledger, because the node's tags may have changed while no scheduler was active.
    private void RevokeAttemptsWithMismatchedTags(NodeInfo node, List<JobState> jobsOnNode)
    {
        const string reason = "its node no longer has the target's tags";
        foreach (var job in jobsOnNode)
            if (!Targeting.Matches(job.Definition.EffectiveTarget, node) && partition.Jobs.Find(job.Name) is not null)
                round.ApplyRuleToJob(job.Name, d =>
                    AttemptResultRules.RevokeUnstartedAttempts(d, node.Incarnation, reason)
                );
    }

    public void HandleNodeRecords(NodeRecordsChanged news)
    {
        hasNewNodes |= !partition.ExpectedNodes.AreKnown;
        var former = partition.ExpectedNodes.FindFormerMachines(news);
        partition.ExpectedNodes.Apply(news);
        round.RefreshPlanningContext();
        var counted =
            from node in former
            from id in partition.JobsWithNodeFailures
            where partition.Jobs.Find(id)?.FailuresByNode?.ContainsKey(node) == true
            select (id, node);
        foreach (var (id, node) in counted.ToList())
            round.ApplyRuleToJob(id, decision => Pauses.ForgetNode(decision, node));
        foreach (var node in news.Changed.Where(node => node.State == NodeState.Retired))
        {
            hasNewNodes = true; // Jobs stop waiting for it.
            partition.StoppedNodes.Forget(node.Name);
            partition.Adoption.HandleNodeRetired(round, node);
        }

        partition.CrontabReconciler.HandleNodeRecords(round, news);
    }

    public void HandleNodesAwaited(NodesAwaited awaited)
    {
        partition.Nodes.ExpectLedgersFrom(awaited.Processes);
        round.RefreshPlanningContext();
        hasNewNodes = true;
    }

    public void HandleNodeUnavailable(NodeUnavailable unavailable) =>
        MakeUnavailable(unavailable.Process, unavailable.IsRemoved ? NodeStanding.Gone : NodeStanding.Unreachable);

    public void HandleNodeLeaving(NodeLeaving leaving)
    {
        // Do not record a drained node as stopping, because its absence is expected.
        if (partition.Nodes.FindNodeIfNotDrained(leaving.Process) is { } node)
            partition.StoppedNodes.MarkStopping(node, round.Now);
        MakeUnavailable(leaving.Process, NodeStanding.Draining);
        ApplyRuleToJobsOnProcess(leaving.Process, d => AttemptResultRules.HandleNodeLeaving(d, leaving.Process));
    }

    public void HandleDrains(Drains drains)
    {
        partition.ExpectedNodes.Apply(drains);
        var changed = partition.Nodes.ApplyDrains(drains, round.Now);
        round.RefreshPlanningContext();
        foreach (var on in changed)
        {
            RecordNodeAvailability(on);
            RevokeIfDrained(on);
            partition.CrontabReconciler.RequestCrontabSync(partition.Crontabs.FindNode(on));
        }

        // An undrained node may be able to run the waiting jobs.
        if (changed.Count > 0)
            round.PlanDueJobs([.. partition.JobsWaitingForNode]);
    }

    private void RevokeIfDrained(Incarnation on)
    {
        if (partition.Nodes.IsDrained(on))
            ApplyRuleToJobsOnProcess(on, d => AttemptResultRules.HandleNodeLeaving(d, on));
    }

    public void HandleNodeGone(NodeGone gone)
    {
        partition.CrontabReconciler.RemoveDeclarationOfProcess(round, gone.Process);
        // If the node has returned, its new process reports on these attempts.
        if (!partition.Nodes.HasSuccessor(gone.Process))
            ResolveAttemptsOfGoneNode(gone);
        foreach (var earlier in partition.ReturnGraces.GetProcessesInheritedBy(gone.Process).ToList())
        {
            // The departed process supervised its predecessor's commands, so their grace period restarts.
            partition.Adoption.CancelWait(earlier);
            HandleNodeGone(gone with { Process = earlier });
        }
    }

    private void ResolveAttemptsOfGoneNode(NodeGone gone)
    {
        partition.StoppedNodes.MarkStopped(gone.Process, round.Now);
        MakeUnavailable(gone.Process, NodeStanding.Gone);
        var hasWork = HasOpenAttemptsOn(gone.Process);
        var isRetired =
            partition.Nodes.FindNodeIfNotDrained(gone.Process) is { } node
            && partition.ExpectedNodes.WasRetiredByOperator(node);
        var predecessors = partition.Nodes.RemoveProcess(gone.Process);
        round.RefreshPlanningContext();
        if (hasWork)
            ApplyRuleToJobsOnProcess(gone.Process, d =>
                AttemptResultRules.HandleNodeGone(
                    d,
                    gone.Process,
                    gone.StoppedNoLaterThan
                        ?? round.Now + Instants.MaxClockSkew + partition.Options.ClockLeads.Get(gone.Process),
                    isRetired ? InDoubtPolicy.KeepNoneOpen : partition.Adoption.GetInDoubtPolicy(gone.Process)
                )
            );
        if (hasWork && HasOpenAttemptsOn(gone.Process))
            partition.Adoption.StartWaitingForReturn(gone, round.Now);
        else
            partition.ReturnGraces.RemoveProcess(gone.Process);
        foreach (var predecessor in predecessors)
            HandleNodeGone(new NodeGone(predecessor, gone.StoppedNoLaterThan));
    }

    public void HandleNodesKnown(NodesKnown known)
    {
        var gone = partition
            .Jobs.AllJobs.SelectMany(j => j.Open)
            .SelectMany(o => o.Attempts)
            .Where(a => a.Phase is AttemptPhase.Armed or AttemptPhase.Revoking && !known.Members.Contains(a.On))
            .Select(a => a.On)
            .ToHashSet();
        gone.Remove(Incarnation.LocalPlanner);
        // A successor that has not reported to this scheduler yet may still supervise these processes' commands, so
        // resolve them only when it is gone.
        gone.RemoveWhere(process => known.Members.Contains(partition.ReturnGraces.GetSupervisingProcess(process)));
        foreach (var incarnation in gone)
            HandleNodeGone(
                known.MembershipTable?.CanReassignWork(incarnation) != false
                    ? new NodeGone(incarnation)
                    : NodeGone.CreateUnfenced(incarnation)
            );
    }

    private void MakeUnavailable(Incarnation on, NodeStanding why)
    {
        partition.Nodes.MarkUnavailable(on, why);
        RecordNodeAvailability(on);
        round.RefreshPlanningContext();
    }

    private void RecordNodeAvailability(Incarnation on)
    {
        if (partition.Nodes.GetNodeAvailability(on, round.Now) is { } standing)
        {
            partition.Roster.RecordChange(standing);
            if (standing.Standing == NodeStanding.Able)
                arrivedNodes.Add(standing.Node);
        }
        partition.CrontabReconciler.HandleAvailabilityChanged(round, on);
    }

    public void ApplyRuleToJobsOnProcess(Incarnation on, Action<Decision> rule)
    {
        foreach (var job in jobsByNode.GetJobsOnProcess(on))
        {
            // The job's displayed waiting reason may have changed.
            partition.JobFeed.MarkChanged(job.Name);
            round.ApplyRuleToJob(job.Name, rule);
        }
    }

    public bool HasOpenAttemptsOn(Incarnation on) => jobsByNode.GetJobsOnProcess(on).Count > 0;
}
