namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>A durable event's side effects: orders to executors, history records and updates for subscribers.</summary>
internal static class Effects
{
    /// <param name="job">The job after the decision that produced the event.</param>
    public static void QueueOrders(Partition partition, PlanningContext context, JobEvent e, JobState job)
    {
        switch (e)
        {
            case JobEvent.ExecutionPlanned x:
                foreach (var attempt in x.Attempts)
                    QueueArmOrder(partition, context, job, x.Execution, attempt);
                break;
            case JobEvent.AttemptPlanned x:
                QueueArmOrder(partition, context, job, x.Execution, x.Attempt);
                break;
            case JobEvent.AttemptMoved { Replacement: { } to } x:
                QueueArmOrder(partition, context, job, x.OriginalAttempt.Execution, to, hasWaited: true);
                break;
            case JobEvent.AttemptsRevoked x:
                foreach (var id in x.Attempts)
                    StartRevocation(partition, job, id);
                break;
            case JobEvent.ExecutionKilled x when job.FindOpenExecution(x.Execution) is { } open:
                foreach (var attempt in x.Node.Length == 0 ? open.Attempts : open.Attempts.OnNode(x.Node))
                    QueueKillOrderIfKilled(partition, open, attempt);
                break;
        }
    }

    /// <summary>Arms an already planned attempt that its executor does not have.</summary>
    public static void ResendArmOrder(
        Partition partition,
        PlanningContext context,
        JobState job,
        OpenExecution open,
        OpenAttempt attempt
    )
    {
        var planned = new PlannedAttempt(attempt.Id.Node, attempt.On, attempt.Id.Number, attempt.StartAt);
        QueueArmOrder(partition, context, job, open.Id, planned);
    }

    /// <summary>Queues the arm order for a fast-path attempt. Such an attempt is never manual or delayed, so the order
    /// carries no run request and no earliest start time.</summary>
    public static void QueueFastPathArmOrder(Partition partition, JobState job, JobEvent.ExecutionPlanned e)
    {
        var armed = BuildArmedAttempt(job, e.Execution, e.Trigger, e.Attempts[0], e.At, open: null, turnAt: null);
        partition.Nodes.QueueOrder(e.Attempts[0].On, new Order.Arm(armed));
    }

    /// <summary>Queues the history records that no executor is certain to deliver.</summary>
    /// <param name="job">The job before the event.</param>
    /// <param name="startedAt">The start of a lost attempt, which the journal does not hold.</param>
    public static void QueueHistoryRecords(
        Partition partition,
        JobEvent e,
        JobState job,
        DateTimeOffset? startedAt = null
    )
    {
        switch (e)
        {
            case JobEvent.DueTimesSkipped x:
                var schedule = job.Definition.Schedule;
                var skip = new SkipRecord(x.Job, x.After, x.Through, x.Reason, schedule.Text, schedule.TimeZone, x.At);
                partition.HistoryOutbox.Add(skip with { Keep = job.Definition.History });
                break;
            case JobEvent.JoinSkipped x when !x.IsListedAsExecution:
                var after = job.Definition.Schedule;
                partition.HistoryOutbox.Add(
                    new SkipRecord(x.Job, x.Due.AddSeconds(-1), x.Due, x.Reason, after.Text, after.TimeZone, x.At)
                    {
                        Suffix = x.Suffix,
                        Keep = job.Definition.History,
                    }
                );
                break;
            case JobEvent.JoinSkipped x:
                var skipped = new AttemptResult(Outcome.Skipped, null, x.Reason, null, x.At);
                // Record the inputs, because a rerun of the skipped execution inherits them.
                var inputs = InputInheritance.SelectDeclaredInputs(
                    job.Definition,
                    job.DependentInbox.FindJoin(x.Due, x.Suffix)?.Inputs
                );
                var id = new AttemptId(x.Execution, "", 1);
                partition.HistoryOutbox.Add(
                    new AttemptRecord(id, Trigger.After, job.Revision, skipped, "", 0, job.Definition.History)
                    {
                        ManualRunRequest = inputs is null
                            ? null
                            : new RunRequest(Forced: false, inputs.WithSecretsMasked()),
                    }
                );
                break;
            case JobEvent.MarkedSucceeded x:
                var mark = ClosedExecutions.CreateFromMarkedSucceeded(x, job);
                var only = mark.Attempts[0];
                partition.HistoryOutbox.Add(
                    new AttemptRecord(only.Id, mark.Trigger, mark.Revision, only.Result!, "", 0, job.Definition.History)
                    {
                        PlannedAt = x.At,
                        ManualRunRequest = RunRequests.FromExecution(mark),
                    }
                );
                break;
            // The scheduler records attempts without a known start. An executor persists only the attempts that it
            // started, so its record of an unstarted one is lost if its process ends.
            case JobEvent.AttemptFinished { Result.StartedAt: null } x:
                var open = job.FindOpenExecution(x.Attempt.Execution)!;
                var result = x.Result with { StartedAt = startedAt };
                partition.HistoryOutbox.Add(
                    new AttemptRecord(x.Attempt, open.Trigger, open.Revision, result, "", 0, job.Definition.History)
                    {
                        PlannedAt = open.FindAttempt(x.Attempt)?.PlannedAt,
                        ManualRunRequest = RunRequests.ForAttempt(open, x.Attempt.Node),
                    }
                );
                break;
            case JobEvent.ExecutionEnded { Outcome: Outcome.Cancelled } x:
                RecordDisarmedAttempts(partition, x, job);
                break;
        }

        var newResults = e switch
        {
            JobEvent.ExecutionEnded { Dependents.IsEmpty: false }
            or JobEvent.JoinSkipped { Dependents.IsEmpty: false } => 1,
            JobEvent.MarkedSucceeded { Dependents.IsEmpty: false } => 1,
            JobEvent.DueTimesSkipped x => x.NotifiedDueTimes.Length,
            _ => 0,
        };
        if (newResults > 0)
            foreach (var end in job.ParentOutbox.GetResultsToEvict(newResults))
                RecordSkipForUndeliveredResult(partition, e, end);
    }

    public static Update? ToUpdate(JobEvent e) =>
        e switch
        {
            JobEvent.Put x => new Update.JobChanged(
                x.At,
                x.Job,
                x.Revision,
                x.Revision == 1 || x.IsRestoredFromTrash ? JobChange.Created : JobChange.Updated
            ),
            JobEvent.Deleted x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Deleted),
            JobEvent.Paused x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.CalendarsChanged x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.Resumed x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.AttemptFinished x => new Update.AttemptFinished(x.At, x.Attempt, x.Result.Outcome),
            JobEvent.JoinSkipped x => new Update.DueTimesSkipped(x.At, x.Job, x.Due, x.Reason),
            JobEvent.MarkedSucceeded x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.BackfillBegan x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.BackfillCancelled x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.CountersReset x => new Update.JobChanged(x.At, x.Job, 0, JobChange.Updated),
            JobEvent.DueTimesSkipped x => new Update.DueTimesSkipped(x.At, x.Job, x.Through, x.Reason),
            _ => null,
        };

    private static void RecordDisarmedAttempts(Partition partition, JobEvent.ExecutionEnded e, JobState job)
    {
        if (job.FindOpenExecution(e.Execution) is not { } open)
            return;
        var result = new AttemptResult(Outcome.Cancelled, null, e.Reason, null, e.At);
        foreach (var attempt in open.Attempts.Where(a => a.Phase == AttemptPhase.Disarmed))
            partition.HistoryOutbox.Add(
                new AttemptRecord(attempt.Id, open.Trigger, open.Revision, result, "", 0, job.Definition.History)
                {
                    PlannedAt = attempt.PlannedAt,
                    ManualRunRequest = RunRequests.ForAttempt(open, attempt.Id.Node),
                }
            );
    }

    // Records a skip for each dependent job. It is called when a parent's result is dropped from the full outbox before
    // those jobs have received it.
    private static void RecordSkipForUndeliveredResult(Partition partition, JobEvent e, UndeliveredEnd end)
    {
        var reason =
            $"after: {new ExecutionId(e.Job, end.Due, end.Suffix)} ended, but this job could not be told of it, "
            + $"and {ParentOutbox.MaxUndeliveredResults} later ends wait to be told";
        var schedule = new AfterSchedule([e.Job], AfterOn.Success, AfterJoin.All).Text;
        foreach (var dependent in end.Dependents)
            partition.HistoryOutbox.Add(
                new SkipRecord(dependent, end.Due.AddSeconds(-1), end.Due, reason, schedule, null, e.At)
                {
                    Suffix = end.Suffix,
                }
            );
    }

    private static void QueueArmOrder(
        Partition partition,
        PlanningContext context,
        JobState job,
        ExecutionId execution,
        PlannedAttempt planned,
        bool hasWaited = false
    )
    {
        // The same decision may have withdrawn the attempt: a retry that found no node is recorded on the old node,
        // which must not start it.
        var id = new AttemptId(execution, planned.Node, planned.Number);
        if (job.FindOpenExecution(execution) is not { } open)
            return;
        if (open.FindAttempt(id) is not { Phase: AttemptPhase.Armed } armed || armed.On != planned.On)
            return;
        var turnAt = partition.AttemptTurns.Assign(job, context, open, armed, hasWaited);
        var attempt = BuildArmedAttempt(job, execution, open.Trigger, planned, armed.PlannedAt, open, turnAt);
        partition.Nodes.QueueOrder(planned.On, new Order.Arm(attempt));
    }

    private static ArmedAttempt BuildArmedAttempt(
        JobState job,
        ExecutionId execution,
        Trigger trigger,
        PlannedAttempt planned,
        DateTimeOffset? plannedAt,
        OpenExecution? open,
        DateTimeOffset? turnAt
    )
    {
        var id = new AttemptId(execution, planned.Node, planned.Number);
        var definition = job.Definition;
        var work = open?.Overrides is { } overrides
            ? overrides.Apply(GetWorkToSend(definition))
            : GetWorkToSend(definition);
        return new ArmedAttempt(
            id,
            planned.StartAt,
            trigger,
            job.Revision,
            work,
            definition.Timeout,
            definition.KillGrace,
            definition.History
        )
        {
            Overlap = open is null ? definition.Overlap : OverlapRules.GetExecutorOverlapPolicy(definition, open),
            TurnAt = turnAt,
            Request = open is null ? null : RunRequests.ForAttempt(open, planned.Node),
            Exclusive = definition.Overlap != OverlapPolicy.Allow,
            RetryPossible = definition.Retry.Attempts > id.Number,
            StartBy =
                trigger == Trigger.Schedule && id.Number == 1
                    ? Misfires.GetLatestAllowedStart(definition, execution.Due, planned.StartAt)
                    : null,
            PlannedAt = plannedAt,
            CopyOutput = definition.CopyOutput,
            Labels = definition.Labels,
            LineDigest = definition.Crontab?.Digest,
        };
    }

    // A node runs only lines from its own files, so their orders carry no command.
    private static WorkSpec GetWorkToSend(JobDefinition job) =>
        job is { Crontab: not null, Work: ShellWork line } ? new ShellWork { User = line.User } : job.WorkToRun;

    public static void QueueKillOrderIfKilled(Partition partition, OpenExecution open, OpenAttempt attempt)
    {
        if (
            open.GetKillReason(attempt.Id.Node) is { } reason
            && attempt.Phase is AttemptPhase.Armed or AttemptPhase.Revoking
        )
            partition.Nodes.QueueOrder(
                partition.Nodes.GetSuccessorOrSelf(attempt.On),
                new Order.Kill(attempt.Id, reason)
            );
    }

    private static void StartRevocation(Partition partition, JobState job, AttemptId id)
    {
        var attempt = job.FindOpenExecution(id.Execution)?.FindAttempt(id);
        if (attempt is not { Phase: AttemptPhase.Revoking })
            return;
        partition.RevocationNumbers[id] = partition.NextRevocationNumber();
        QueueDisarmOrder(partition, attempt);
    }

    /// <summary>Sends or repeats the revocation order, with its number.</summary>
    public static void QueueDisarmOrder(Partition partition, OpenAttempt attempt)
    {
        // Revocation numbers are not persisted, so after a failover the revocation gets a new one. Any new number
        // works.
        if (!partition.RevocationNumbers.TryGetValue(attempt.Id, out var revocation))
            partition.RevocationNumbers[attempt.Id] = revocation = partition.NextRevocationNumber();
        partition.Nodes.QueueOrder(attempt.On, new Order.Disarm(attempt.Id, revocation));
    }
}
