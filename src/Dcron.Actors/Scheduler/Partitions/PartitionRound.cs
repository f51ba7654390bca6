using Dcron.Actors.Protocol;
using Dcron.Actors.Telemetry;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>A round is one batch of a partition's work. It handles all queued messages with the pure scheduling rules,
/// and collects the events to persist and the messages to send. Nothing is sent before
/// <see cref="SendOrdersAndReplies"/>, which the actor calls once the events are durable. A partition has one round at
/// a time.</summary>
internal sealed class PartitionRound
{
    private static readonly TimeSpan RebootJobGraceMargin = TimeSpan.FromSeconds(5);

    private readonly Partition partition;
    private readonly CalendarCatalogue initialCalendars;
    private readonly List<Update> updates = [];
    private readonly List<Action<IActorRef>> replies = [];
    private readonly List<object> messagesToScheduler = [];
    private NodeChangeHandler? nodeChangeHandler;

    public PartitionRound(Partition partition, DateTimeOffset now)
    {
        this.partition = partition;
        initialCalendars = partition.Jobs.Calendars;
        Now = now;
        Context = partition.CreatePlanningContext(now);
        TraceSpans = partition.Options.Traces is { } traces ? new RoundSpans(traces) : null;
        partition.CrontabReconciler.BeginRound();
        partition.SlotUsage.BeginRound();
        partition.RecentRunEnds.RemoveExpired(now);
        partition.FollowTimeZoneChanges(Context);
    }

    public DateTimeOffset Now { get; }

    public PlanningContext Context { get; private set; }

    /// <summary>Created on demand, because most rounds change no node.</summary>
    public NodeChangeHandler NodeChangeHandler => nodeChangeHandler ??= new(partition, this);

    public List<JobEvent> Events { get; } = [];

    public ImmutableHashSet<JobId> CommandedJobs { get; private set; } = [];

    /// <summary>The calendar changes to persist after the events. If that write is lost, the calendars are resent, and
    /// applying them again is idempotent.</summary>
    public CalendarEntry? CalendarChanges { get; private set; }

    /// <summary>The pause rules to persist, or null if they are unchanged. They are written after the events, so that a
    /// partial write causes the rules to be applied again.</summary>
    public PauseRules? NewPauseRules { get; private set; }

    /// <summary>Messages for the scheduler, or for other partitions through it, to send once the events are
    /// durable.</summary>
    public IReadOnlyList<object> MessagesToScheduler => messagesToScheduler;

    /// <summary>The slot report to send once the round is durable, if any.</summary>
    public SlotsReported? SlotReport => partition.SlotUsage.BuildReport(partition.Index, partition.StartSequenceNr);

    /// <summary>Null if tracing is disabled.</summary>
    public RoundSpans? TraceSpans { get; }

    /// <summary>Whether this round sent a revocation that needs confirmation.</summary>
    public bool HasSentRevocation { get; set; }

    /// <summary>Handles the messages that have queued since the last round.</summary>
    public void HandleMessages(IReadOnlyList<object> messages, Action<object> onUnknown)
    {
        foreach (var reports in messages.OfType<NodeReports>())
            partition.AnnouncedResults.AddFromReports(reports, Now);
        foreach (var message in messages)
            if (!TryHandleMessage(message))
                onUnknown(message);
    }

    /// <summary>Returns false for an unknown message type.</summary>
    public bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case RoutedCommand m:
                HandleCommand(m);
                break;
            case NodeReports m:
                partition.AttemptReports.HandleReports(this, m);
                break;
            case CrontabsReported m:
                partition.CrontabReconciler.HandleReport(this, m);
                break;
            case NodeReady m:
                NodeChangeHandler.HandleNodeReady(m);
                break;
            case NodeUnavailable m:
                NodeChangeHandler.HandleNodeUnavailable(m);
                break;
            case NodeLeaving m:
                NodeChangeHandler.HandleNodeLeaving(m);
                break;
            case NodeGone m:
                NodeChangeHandler.HandleNodeGone(m);
                break;
            case DownNodes m:
                partition.Adoption.HandleDownNodes(this, m);
                break;
            case Drains m:
                NodeChangeHandler.HandleDrains(m);
                break;
            case NodeRecordsChanged m:
                NodeChangeHandler.HandleNodeRecords(m);
                break;
            case NodesAwaited m:
                NodeChangeHandler.HandleNodesAwaited(m);
                break;
            case NodesKnown m:
                NodeChangeHandler.HandleNodesKnown(m);
                break;
            case ParentResults m:
                partition.Dependencies.HandleParentResults(this, m);
                break;
            case ParentResultsAcknowledged m:
                partition.Dependencies.HandleResultsAcknowledged(this, m);
                break;
            case UpstreamProbe m:
                partition.Dependencies.HandleUpstreamProbe(this, m);
                break;
            case ClusterStarted:
                HandleClusterStarted();
                break;
            case CalendarsUpdate m:
                partition.CalendarHandler.HandleCalendarsUpdate(this, m);
                break;
            case AskCalendarUsers m:
                partition.CalendarHandler.HandleAskCalendarUsers(this, m);
                break;
            case SlotsGranted m when m.StartSequenceNr != partition.StartSequenceNr:
                break; // granted before this partition restarted
            case SlotsGranted m:
                partition.SlotUsage.HandleSlotsGranted(this, m);
                break;
            case LimitsChanged m:
                partition.SlotUsage.HandleLimitsChanged(this, m);
                break;
            case ApplyPauses m:
                HandleApplyPauses(m);
                break;
            case FiringAlerts m:
                m.ApplyTo(partition);
                break;
            // Answered at the end of the round, so that it sees only durable state.
            case PartitionQuery m:
                replies.Add(self =>
                    m.ReplyTo.Tell(
                        ResponseSizeLimiter.LimitSizeIfRemote(
                            m.ReplyTo,
                            m.BuildResponse(partition, Now),
                            partition.Log
                        ),
                        self
                    )
                );
                break;
            default:
                return false;
        }

        return true;
    }

    /// <inheritdoc cref="CrontabReconciler.ReviewConflictsAndAbandonedJobs"/>
    public void ReviewCrontabs() => partition.CrontabReconciler.ReviewConflictsAndAbandonedJobs(this);

    /// <summary>Runs after the round's messages. Plans waiting jobs on new nodes, and marks attempts as lost if their
    /// node did not return in time.</summary>
    public void ProcessNodeWaits()
    {
        nodeChangeHandler?.PlanWaitingJobs();
        partition.Adoption.ExpireWaits(this);
    }

    public void PlanDueJobs(IReadOnlyCollection<JobId> due)
    {
        Events.EnsureCapacity(Events.Count + due.Count);
        foreach (var job in due)
        {
            if (TryPlanOnFastPath(job))
                continue;
            DecideAndCommit(job, before =>
            {
                var decision = new Decision(before, Context);
                Planning.PlanDueTimes(decision);
                return decision;
            });
        }
    }

    /// <summary>Resends unconfirmed revocations. Returns false if there are none.</summary>
    public bool ResendRevocations()
    {
        var revoking = partition
            .Jobs.SlowPathJobs.SelectMany(j => j.Open)
            .SelectMany(o => o.Attempts)
            .Where(a => a.Phase == AttemptPhase.Revoking)
            .ToList();
        foreach (var attempt in revoking)
            Effects.QueueDisarmOrder(partition, attempt);
        return revoking.Count > 0;
    }

    /// <summary>Sends the round's orders and replies, and returns its updates. The events must be durable.</summary>
    public List<Update> SendOrdersAndReplies(IActorRef self)
    {
        partition.Nodes.SendOrders(self);
        foreach (var reply in replies)
            reply(self);
        partition.HeldReplies.SendReadyReplies(partition, Now, self);
        return updates;
    }

    public void RunRebootJob(JobId id)
    {
        if (partition.Jobs.Find(id) is not { } job)
            return;
        TimeSpan GetGrace() => partition.Adoption.GetLongestGracePeriod(job) + RebootJobGraceMargin;
        DecideAndCommit(id, _ => JobDecisions.HandleClusterStarted(job, Context, GetGrace()));
    }

    /// <summary>Creates or updates the job of a crontab line. If the line was removed and has reappeared, its job is
    /// restored from the trash with its pause.</summary>
    public void SaveCrontabLineJob(JobDefinition line, DateTimeOffset at, Pause? onNode = null)
    {
        var job = partition.Jobs.Find(line.Name);
        if (job is { Definition.Crontab: null } || (job is { Deleted: false } && job.Definition.Equals(line)))
            return;
        var trashed = job is { Deleted: false } ? null : partition.DeletedJobs.Find(line.Name, Now);
        var put = new JobCommand.Put(line) { Restores = trashed, Paused = trashed?.Pause ?? onNode };
        // What follows a past time may be overdue already, so it must not be armed as if it were upcoming.
        var context = Context with { Now = at, ArmAhead = at < Now ? TimeSpan.Zero : Context.ArmAhead };
        DecideAndCommit(line.Name, before => JobDecisions.Decide(before, put, context));
    }

    public void DeleteJob(JobId id) =>
        DecideAndCommit(id, before => JobDecisions.Decide(before, new JobCommand.Delete(id), Context));

    public void ApplyRuleToJob(JobId id, Action<Decision> rule) =>
        DecideAndCommit(id, before => ApplyRuleAndPlan(before, rule));

    /// <summary>The caller must plan the job later in the same round.</summary>
    public void ApplyRuleWithoutPlanning(JobId id, Action<Decision> rule) =>
        DecideAndCommit(id, before => ApplyRule(before, rule));

    public void ApplyRuleToAttempt(AttemptId attempt, Action<Decision> rule, bool byExecutor = false)
    {
        if (partition.Jobs.Find(attempt.Execution.Job) is null)
            return;
        DecideAndCommit(attempt.Execution.Job, before => ApplyRuleAndPlan(before, rule), byExecutor ? attempt : null);
    }

    public Decision ApplyRuleAndPlan(JobState? before, Action<Decision> rule)
    {
        var decision = ApplyRule(before, rule);
        // Due times that were blocked by an open attempt or an unconfirmed revocation may be plannable now.
        Planning.PlanDueTimes(decision);
        return decision;
    }

    private Decision ApplyRule(JobState? before, Action<Decision> rule)
    {
        var decision = new Decision(before, Context);
        rule(decision);
        return decision;
    }

    public JobReply? DecideAndCommit(JobId id, Func<JobState?, Decision> rule, AttemptId? reported = null)
    {
        var before = partition.Jobs.Find(id);
        Decision decision;
        try
        {
            decision = rule(before);
        }
        catch (Exception e)
        {
            QuarantineJob(id, e);
            return null;
        }

        CommitDecision(id, decision, reported);
        return decision.Reply;
    }

    public void RecordAttemptStart(Report.Started report)
    {
        partition.AttemptStartTimes[report.Attempt] = report.At;
        updates.Add(new Update.AttemptStarted(report.At, report.Attempt));
    }

    public void CommitFastPathResult(in SteadyEnd end)
    {
        var (finished, ended) = end.ToEvents();
        Events.Add(finished);
        Events.Add(ended);
        TraceSpans?.Add(end);
        updates.Add(Effects.ToUpdate(finished)!);
        ClearAttemptTracking(finished);
        partition.ClosedExecutions.Add(end);
        partition.RecentRunEnds.AddIfLate(end.Job, finished.Result.FinishedAt, ended.At);
    }

    /// <summary>Call it after a change of the partition's state that the rules depend on.</summary>
    public void RefreshPlanningContext() => Context = partition.CreatePlanningContext(Now);

    public void SetCalendars(CalendarCatalogue catalogue)
    {
        CalendarChanges = CalendarEntry.FromDifference(initialCalendars, catalogue);
        partition.Jobs.Calendars = catalogue;
        RefreshPlanningContext();
    }

    /// <summary>Queues a reply, which is called with its sender once the events are durable.</summary>
    public void QueueReply(Action<IActorRef> reply) => replies.Add(reply);

    public void SendToScheduler(object message) => messagesToScheduler.Add(message);

    public void EnsureCapacityForReports(int count)
    {
        Events.EnsureCapacity(Events.Count + (2 * count));
        updates.EnsureCapacity(updates.Count + count);
    }

    private void HandleCommand(RoutedCommand asked)
    {
        var command = asked.Command;
        var id = command.Job;
        CommandedJobs = CommandedJobs.Add(id);
        var known = Context with { QuarantineReason = partition.Quarantine.GetQuarantineReason(id) };
        var job = partition.Jobs.Find(id);
        var answer = LabelScopeRules.CheckScope(command, job?.Definition, partition.DeletedJobs.Find(id, Now))
            ?? WatchedJobs.RefuseIfRestricted(command, job, partition.Crontabs.HasDeclaredLines)
            ?? partition.CrontabReconciler.TryRequestClockReset(command)
            ?? partition.CalendarHandler.RefuseIfCalendarIsBeingDeleted(command)
            ?? DecideAndCommit(id, before => JobDecisions.Decide(before, command, known))
            ?? new JobReply.Refused($"job '{id}' could not be changed: internal error; see the active scheduler's log");
        partition.Dependencies.CompleteReservation(this, asked);
        // Wait even if the command changed nothing: it may be a retry of one whose revocations are still unconfirmed.
        if (
            answer is JobReply.Accepted accepted
            && partition.GetNodesWithUnconfirmedRevocations(partition.Jobs.Find(id)).Any()
        )
            replies.Add(_ =>
                partition.HeldReplies.HoldUntilRevocationsConfirmed(
                    [id],
                    Now + partition.Settings.RevocationTimeout,
                    (unreached, self) => asked.ReplyTo.Tell(accepted with { Unreached = unreached }, self)
                )
            );
        else
            replies.Add(self => asked.ReplyTo.Tell(answer, self));
    }

    private void HandleClusterStarted()
    {
        foreach (var job in partition.Jobs.AllJobs.Where(j => j.Definition.Schedule is ClusterStartSchedule).ToList())
            RunRebootJob(job.Name);
    }

    /// <summary>Applies the pause rules to every job. Replies once the affected armed attempts are revoked.</summary>
    private void HandleApplyPauses(ApplyPauses request)
    {
        if (request.Rules.Version > partition.PauseRules.Version)
        {
            NewPauseRules = partition.PauseRules = request.Rules;
            RefreshPlanningContext();
        }

        // Evaluate only the jobs that a pause can affect. This runs in every term, and with 100,000 jobs, evaluating
        // all of them would take a quarter of the restart time.
        var affected = partition.Jobs.AllJobs.Where(j =>
            j.Pause is not null || partition.PauseRules.FindFor(j.Definition) is not null
        );
        foreach (var job in affected.ToList())
            DecideAndCommit(job.Name, before => ApplyPauseRulesToJob(before!));
        replies.Add(_ =>
            partition.HeldReplies.HoldUntilRevocationsConfirmed(
                [.. partition.Jobs.AllJobs.Where(IsRevoking).Select(j => j.Name)],
                Now + partition.Settings.RevocationTimeout,
                (unreached, self) =>
                    request.ReplyTo.Tell(new PausesApplied(partition.Index, request.Rules.Version, unreached), self)
            )
        );

        bool IsRevoking(JobState job) => partition.GetNodesWithUnconfirmedRevocations(job).Any();
    }

    private Decision ApplyPauseRulesToJob(JobState job)
    {
        var decision = new Decision(job, Context);
        Pauses.ApplyPauseRules(decision);
        return decision;
    }

    // Plans a routine run without the general scheduling rules. If it returns false, the caller applies those rules to
    // the job's current state.
    private bool TryPlanOnFastPath(JobId id)
    {
        if (Context.IsAwaitingExecutorReports)
            return false;
        try
        {
            return partition.Quarantine.GetQuarantineReason(id) is null
                && partition.Jobs.TryEnterFastPath(id, Context) is { } job
                && TryPlanOnFastPath(id, job);
        }
        catch (Exception e)
        {
            QuarantineJob(id, e);
            return true;
        }
    }

    private bool TryPlanOnFastPath(JobId id, SteadyJob job)
    {
        while (job.TryPlanNextExecution(Context) is { } planned)
        {
            Events.Add(planned);
            TraceSpans?.Add(job.InitialState, planned);
            Effects.QueueFastPathArmOrder(partition, job.InitialState, planned);
            partition.JobFeed.MarkFastPathJobChanged(id);
        }

        if (job.NextDue is not { } next || next <= Context.PlanningHorizon)
            return false;
        partition.JobsWaitingForNode.Remove(id);
        partition.DueQueue.SetWakeTime(id, next - Context.ArmAhead);
        return true;
    }

    private void CommitDecision(JobId id, Decision decision, AttemptId? reported)
    {
        for (var i = 0; i < decision.Steps.Count; i++)
        {
            var (before, e) = decision.Steps[i];
            var startedAt = partition.Adoption.GetStartTimeOfExpiredAttempt(e, partition.AttemptStartTimes);
            ClearAttemptTracking(e);
            if (e is JobEvent.AttemptFinished given && given.Attempt != reported)
                partition.AttemptReports.RecordPresumedResult(given.Attempt, given.Result);
            if (before is not null)
            {
                Effects.QueueHistoryRecords(partition, e, before, startedAt);
                partition.ClosedExecutions.Apply(before, e, partition.AttemptTurns);
                partition.RecentRunEnds.Apply(before, e);
                partition.AttemptTurns.Apply(before, e);
            }

            partition.DeletedJobs.Apply(before, e);
            // If the decision removed the job, it has no attempts left to send orders for.
            if (decision.State is not null)
                Effects.QueueOrders(partition, Context, e, decision.State);
            if (Effects.ToUpdate(e) is { } update)
                updates.Add(update);
            HasSentRevocation |= e is JobEvent.AttemptsRevoked;
            partition.CrontabReconciler.RequestSyncFromAffectedNodes(before, e);
            LogAutomaticPause(e);
            TraceSpans?.Add(before, e);
            Events.Add(e);
        }

        if (decision.Steps.Count > 0 && decision.State?.Definition.Target.Place == PlacementPolicy.LeastRunning)
            RefreshNodeLoads();
        PartitionDependencies.ReportParentChanges(this, id, partition.Jobs.Find(id), decision.State);
        partition.Crontabs.UpdateIndexes(partition.Jobs.Find(id)?.Definition, decision.State?.Definition);
        partition.Jobs.SetJobState(id, decision.State);
        if (decision.Steps.Count > 0 || partition.Quarantine.GetQuarantineReason(id) is not null)
            partition.JobFeed.MarkChanged(id);
        partition.Quarantine.Release(id);
        partition.AttemptTurns.RemoveEnded(id, decision.State);
        partition.RescheduleJob(id, decision.State, Context);
        partition.SlotUsage.UpdateJobUsage(id, decision.State, Context);
    }

    // Makes this decision's placements visible to the round's next decision.
    private void RefreshNodeLoads()
    {
        partition.Nodes.AddPlacementsToLoads();
        RefreshPlanningContext();
    }

    private void QuarantineJob(JobId id, Exception cause)
    {
        partition.DueQueue.SetWakeTime(id, null);
        partition.Quarantine.Add(id, cause);
        partition.JobFeed.MarkChanged(id);
        partition.SlotUsage.UpdateJobUsage(id, partition.Jobs.Find(id), Context);
    }

    private void LogAutomaticPause(JobEvent e)
    {
        if (e is JobEvent.Paused { By: Pause.RunawayGuardAuthor or Pause.FailureGuardAuthor } x)
            partition.Log.Warning("Job {0} was paused by the {1}: {2}", x.Job, x.By, x.Reason);
    }

    private void ClearAttemptTracking(JobEvent e)
    {
        switch (e)
        {
            case JobEvent.AttemptFinished x:
                partition.AttemptStartTimes.Remove(x.Attempt);
                partition.AnnouncedResults.Remove(x.Attempt);
                partition.RevocationNumbers.Remove(x.Attempt);
                break;
            case JobEvent.AttemptDisarmed x:
                partition.RevocationNumbers.Remove(x.Attempt);
                break;
            case JobEvent.RevocationRefused x:
                partition.RevocationNumbers.Remove(x.Attempt);
                break;
        }
    }
}
