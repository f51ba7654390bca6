using Akka.Actor;
using Akka.Event;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>
/// One round of a partition. It handles all queued messages with the pure rules, and collects the events to persist and
/// the messages to send. Nothing is sent before <see cref="Complete"/>, which the actor calls once the events are
/// durable.
/// </summary>
internal sealed partial class PartitionRound(Partition partition, DateTimeOffset now)
{
    private static readonly TimeSpan SettledAfter = TimeSpan.FromSeconds(5);

    private PlanningContext context = partition.CreateContext(now);
    private readonly List<JobEvent> events = [];
    private readonly List<Update> updates = [];
    private readonly List<Action<IActorRef>> replies = [];

    public List<JobEvent> Events => events;

    /// <summary>Null if tracing is disabled.</summary>
    public RoundSpans? Spans { get; } = partition.Options.Traces is { } traces ? new RoundSpans(traces) : null;

    /// <summary>Whether this round sent a revocation that needs confirmation.</summary>
    public bool Revoked { get; private set; }

    private void HandleCommand(RoutedCommand asked)
    {
        var known = context with { Fault = partition.Quarantine.FaultOf(asked.Command.Job) };
        var reply = LabelLimits.CheckScope(
            asked.Command,
            partition.Jobs.Find(asked.Command.Job)?.Definition,
            partition.Deleted.Find(asked.Command.Job, now)
        )
            ?? WatchedJobs.RefuseIfRestricted(
                asked.Command,
                partition.Jobs.Find(asked.Command.Job),
                Crontabs.HasDeclared
            )
            ?? AskToResetClock(asked.Command)
            ?? RefuseIfCalendarIsBeingDeleted(asked.Command)
            ?? Decide(asked.Command.Job, before => JobDecisions.Decide(before, asked.Command, known));
        var answer = reply
            ?? new JobReply.Refused(
                $"job '{asked.Command.Job}' could not be changed: internal error; see the active scheduler's log"
            );
        if (asked.Reservation > 0)
            toScheduler.Add(
                new ParentsSaved(
                    asked.Command.Job,
                    asked.Reservation,
                    ParentsOf(partition.Jobs.Find(asked.Command.Job))
                )
            );
        // Wait even if the command changed nothing: it may be a retry of one whose revocations are still unconfirmed.
        if (
            answer is JobReply.Accepted accepted
            && partition.GetUnconfirmedNodes(partition.Jobs.Find(asked.Command.Job)).Any()
        )
            replies.Add(_ =>
                partition.HeldReplies.Hold(
                    [asked.Command.Job],
                    now + partition.Settings.RevocationTimeout,
                    (unreached, self) => asked.Asker.Tell(accepted with { Unreached = unreached }, self)
                )
            );
        else
            replies.Add(self => asked.Asker.Tell(answer, self));
    }

    public void PlanDueJobs(IReadOnlyCollection<JobId> due)
    {
        events.EnsureCapacity(events.Count + due.Count);
        foreach (var job in due)
        {
            if (TryPlanFast(job))
                continue;
            Decide(job, before =>
            {
                var decision = new Decision(before, context);
                Planning.Plan(decision);
                return decision;
            });
        }
    }

    private void HandleClusterStarted(ClusterStarted _)
    {
        foreach (var job in partition.Jobs.All.Where(j => j.Definition.Schedule is ClusterStartSchedule).ToList())
            RunAtStart(job.Name);
    }

    /// <summary>Runs an <c>@reboot</c> job.</summary>
    public void RunAtStart(JobId id)
    {
        if (partition.Jobs.Find(id) is { } job)
            Decide(id, _ => JobDecisions.ClusterStarted(job, context, GetLongestGracePeriod(job) + SettledAfter));
    }

    public void Apply(JobId id, Action<Decision> rule) => Decide(id, before => ApplyRuleAndPlan(before, rule));

    private void HandleReports(NodeReports reports)
    {
        events.EnsureCapacity(events.Count + (2 * reports.Reports.Length));
        updates.EnsureCapacity(updates.Count + reports.Reports.Length);
        foreach (var report in reports.Reports)
        {
            partition.Sampler.RecordReport(reports.On, report, now);
            if (TryHandleReportFast(reports.On, report))
                continue;
            switch (report)
            {
                case Report.Started x:
                    HandleStarted(reports.On, x);
                    break;
                case Report.Finished x:
                    HandleFinished(reports.On, x);
                    break;
                case Report.Disarmed x:
                    HandleDisarmed(x);
                    break;
                case Report.DisarmRefused x:
                    ApplyToAttempt(x.Attempt, d => Results.HandleRevocationRefused(d, x.Attempt));
                    break;
                default:
                    throw new InvalidOperationException($"Unknown report {report.GetType().Name}.");
            }
        }
    }

    /// <summary>Reconciles an executor's ledger with the partition's plans.</summary>
    private void HandleNodeReady(NodeReady ready)
    {
        var jobsOnNode = ready
            .Predecessors.Prepend(ready.Node.Incarnation)
            .SelectMany(ByNode.GetJobsOn)
            .DistinctBy(job => job.Name)
            .ToList();
        partition.Nodes.MarkReady(ready.Node, ready.Link, ready.Session, ready.Predecessors);
        partition.Stopped.MarkReady(ready.Node);
        RecordStanding(ready.Node.Incarnation);
        UpdateReturnGraces(ready, jobsOnNode);
        context = partition.CreateContext(now);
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
                        ApplyToAttempt(attempt.Id, d => Results.HandleRevocationRefused(d, attempt.Id));
                }
            }
        }

        RevokeIfDrained(ready.Node.Incarnation);
        RevokeMismatched(ready.Node, jobsOnNode);
        var knownThere = ready.Entries.Select(e => e.Id).ToHashSet();
        foreach (var predecessor in ready.Predecessors)
        {
            partition.UncertainNodes.CancelWait(predecessor);
            ApplyToJobsOn(predecessor, d => Results.HandleNodeReturned(d, predecessor, knownThere.Contains));
        }

        if (!ready.WatchesCrontabs)
            DropCrontabsOf(ready.Node);
        hasNewNodes = true;
    }

    /// <summary>Resends unconfirmed revocations. Returns false if there are none.</summary>
    public bool RepeatRevocations()
    {
        var revoking = partition
            .Jobs.Unsteady.SelectMany(j => j.Open)
            .SelectMany(o => o.Attempts)
            .Where(a => a.Phase == AttemptPhase.Revoking)
            .ToList();
        foreach (var attempt in revoking)
            Effects.SendDisarm(partition, attempt);
        return revoking.Count > 0;
    }

    /// <summary>
    /// Sends the round's orders and replies, and returns its updates. Call it once the events are durable.
    /// </summary>
    public List<Update> Complete(IActorRef self)
    {
        partition.Nodes.SendOrders(self);
        foreach (var reply in replies)
            reply(self);
        partition.HeldReplies.Release(partition, now, self);
        return updates;
    }

    private void HandleDisarmed(Report.Disarmed report)
    {
        // Ignore a late answer to an earlier revocation: the attempt may have been armed and revoked again since.
        if (partition.Revocations.TryGetValue(report.Attempt, out var latest) && latest == report.Revocation)
            ApplyToAttempt(report.Attempt, d => Results.HandleDisarmed(d, report.Attempt));
    }

    private void HandleStarted(Incarnation on, Report.Started report)
    {
        if (partition.Jobs.Find(report.Attempt.Execution.Job)?.Find(report.Attempt.Execution) is null)
            return;
        if (FindOpenAttempt(report.Attempt) is { } attempt && !MayReportOn(on, attempt, null))
            return;
        partition.Feed.MarkChanged(report.Attempt.Execution.Job);
        RecordStart(report);
    }

    private void RecordStart(Report.Started report)
    {
        partition.Started[report.Attempt] = report.At;
        updates.Add(new Update.AttemptStarted(report.At, report.Attempt));
    }

    private void HandleFinished(Incarnation on, Report.Finished report)
    {
        // A lagging scheduler receives many duplicates, so skip the rules for known results.
        if (FindOpenAttempt(report.Attempt) is { IsFinished: false } open)
        {
            // Do not acknowledge: the process must report again in case it turns out to own the attempt.
            if (!MayReportOn(on, open, report.Result))
                return;
            ApplyToAttempt(report.Attempt, d => Results.Finish(d, report.Attempt, report.Result), byExecutor: true);
        }
        else
        {
            LogLateResult(on, report);
        }

        // Acknowledge duplicates too, or the executor resends them.
        partition.Nodes.QueueOrder(on, new Order.Acknowledge(report.Attempt));
    }

    private void ApplyToAttempt(AttemptId attempt, Action<Decision> rule, bool byExecutor = false)
    {
        if (partition.Jobs.Find(attempt.Execution.Job) is null)
            return;
        Decide(attempt.Execution.Job, before => ApplyRuleAndPlan(before, rule), byExecutor ? attempt : null);
    }

    private Decision ApplyRuleAndPlan(JobState? before, Action<Decision> rule)
    {
        var decision = new Decision(before, context);
        rule(decision);
        // Due times that were blocked by an open attempt or an unconfirmed revocation may be plannable now.
        Planning.Plan(decision);
        return decision;
    }

    private JobReply? Decide(JobId id, Func<JobState?, Decision> rule, AttemptId? reported = null)
    {
        var before = partition.Jobs.Find(id);
        Decision decision;
        try
        {
            decision = rule(before);
        }
        catch (Exception e)
        {
            Quarantine(id, e);
            return null;
        }

        Commit(id, decision, reported);
        return decision.Reply;
    }

    private void Quarantine(JobId id, Exception cause)
    {
        partition.Queue.Set(id, null);
        partition.Quarantine.Add(id, cause);
        partition.Feed.MarkChanged(id);
        TrackSlotChanges(id, partition.Jobs.Find(id));
    }

    private void LogAutomaticPause(JobEvent e)
    {
        if (e is JobEvent.Paused { By: Pause.ByRunawayGuard or Pause.ByFailureGuard } x)
            partition.Log.Warning("Job {0} was paused by the {1}: {2}", x.Job, x.By, x.Reason);
    }

    private void ClearAttemptTracking(JobEvent e)
    {
        switch (e)
        {
            case JobEvent.AttemptFinished x:
                partition.Started.Remove(x.Attempt);
                partition.Revocations.Remove(x.Attempt);
                break;
            case JobEvent.AttemptDisarmed x:
                partition.Revocations.Remove(x.Attempt);
                break;
            case JobEvent.RevocationRefused x:
                partition.Revocations.Remove(x.Attempt);
                break;
        }
    }

    private void Commit(JobId id, Decision decision, AttemptId? reported)
    {
        for (var i = 0; i < decision.Steps.Count; i++)
        {
            var (before, e) = decision.Steps[i];
            var startedAt = GetStartOfExpiredAttempt(e);
            ClearAttemptTracking(e);
            if (e is JobEvent.AttemptFinished given && given.Attempt != reported)
                partition.PresumedResults.Add(given.Attempt, given.Result);
            if (before is not null)
                Effects.QueueHistoryRecords(partition, e, before, startedAt);
            if (before is not null)
                partition.Closed.Apply(before, e);
            partition.Deleted.Apply(before, e);
            // If the decision removed the job, it has no attempts left to send orders for.
            if (decision.State is not null)
                Effects.QueueOrders(partition, e, decision.State);
            if (Effects.ToUpdate(e) is { } update)
                updates.Add(update);
            Revoked |= e is JobEvent.AttemptsRevoked;
            AskAffectedToSync(before, e);
            LogAutomaticPause(e);
            Spans?.Add(before, e);
            events.Add(e);
        }

        if (decision.Steps.Count > 0 && decision.State?.Definition.Target.Place == PlacementPolicy.LeastRunning)
            RefreshLoads();
        ReportParentChanges(id, partition.Jobs.Find(id), decision.State);
        Crontabs.UpdateIndexes(partition.Jobs.Find(id)?.Definition, decision.State?.Definition);
        partition.Jobs.Set(id, decision.State);
        if (decision.Steps.Count > 0 || partition.Quarantine.FaultOf(id) is not null)
            partition.Feed.MarkChanged(id);
        partition.Quarantine.Release(id);
        partition.Requeue(id, decision.State, context);
        TrackSlotChanges(id, decision.State);
    }
}
