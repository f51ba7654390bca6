using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Turns due times into executions, or into skips with a reason. The job's cursor is the time through which
/// this has been done. It moves when <see cref="JobState"/> applies the resulting events. <see cref="SteadyJob"/> plans
/// frequent jobs and moves its own copy of the cursor, and <see cref="JobBackupRules"/> sets the cursor of a restored
/// job.</summary>
public static class Planning
{
    public const string SchedulerUnavailableCause = "no scheduler or no store was there to start it";

    /// <summary>Plans all due times up to the horizon.</summary>
    /// <param name="cause">Why due times may be late, for the skip reason.</param>
    public static void PlanDueTimes(Decision decision, string cause = SchedulerUnavailableCause) =>
        PlanDueTimesThrough(decision, decision.Context.PlanningHorizon, cause);

    /// <summary>Plans due times up to now only. Nothing is armed ahead, because the change that the caller is applying
    /// may affect future due times.</summary>
    internal static void PlanPastDueTimes(Decision decision) =>
        PlanDueTimesThrough(decision, decision.Now, SchedulerUnavailableCause);

    private static void PlanDueTimesThrough(Decision decision, DateTimeOffset horizon, string cause)
    {
        if (decision.State is null || decision.Job.IsRevoking)
            return;
        if (decision.Job is { Deleted: true, Open.IsEmpty: true } ended)
        {
            if (ended.StartedThrough <= decision.Now && ended.ParentOutbox.Undelivered.IsEmpty)
                decision.Emit(new JobEvent.Deleted(ended.Name, decision.Now));
            return;
        }

        Rollbacks.DiscardPossiblyStartedWork(decision);
        Pauses.EndIfExpired(decision);
        if (decision.State is { Definition.IsLocal: true })
            return;
        RunawayGuard.PauseIfRunaway(decision);
        PendingPlacement.PlaceWaitingAttempts(decision);
        while (decision.State is { } job && job.NextDue is { } due && due <= horizon)
        {
            if (job.Definition.WhyExcluded(due) is not null)
            {
                if (!TrySkipCalendarExclusion(decision, due))
                    break;
                continue;
            }

            if (TrySkipForCooldown(decision, due))
                continue;
            var settled = Misfires.IsMisfire(job.Definition.GetPlannedStart(due), decision.Now)
                ? Misfires.TryApplyPolicy(decision, cause)
                : TryPlanDueTime(decision, due, Trigger.Schedule);
            if (!settled)
                break;
        }

        if (decision.State is not { Deleted: false })
            return;
        Joins.StartReadyJoins(decision, cause);
        Backfills.PlanNextExecutions(decision);
    }

    /// <summary>When <see cref="PlanDueTimes"/> next has work. Null if not until the job's state changes.</summary>
    /// <param name="nextDue">The job's <see cref="JobState.NextDue"/>, passed in because it is expensive to compute and
    /// the caller has it.</param>
    public static DateTimeOffset? GetNextPlanningTime(JobState job, DateTimeOffset? nextDue, PlanningContext context)
    {
        if (job.IsRevoking)
            return null;
        if (job is { Deleted: true, Open.IsEmpty: true })
            return job.ParentOutbox.Undelivered.IsEmpty ? job.StartedThrough : null;
        var again = context.Now + PlacementRetryInterval;
        var waits =
            Joins.HasReadyJoin(job) || Backfills.IsWaitingForNode(job, context)
                ? again
                : GetPlacementRetryTime(job, context, again);
        if (nextDue is not { } due)
            return Instants.Earliest(waits, job.Pause is { Rule: null } own ? own.Until : null);
        var isDecidedWhenDue =
            OverlapRules.MustPlanAtDueTime(job, context)
            || context.Slots.HasConcurrencyLimit(job.Definition)
            || job.Definition.WhyExcluded(due) is not null;
        var wake = isDecidedWhenDue ? due : due - context.ArmAhead;
        if (wake <= context.Now && OverlapRules.GetMoveDeadline(job, context, due) is { } moveDeadline)
            wake = moveDeadline;
        // An overdue due time that is still unplanned is waiting for a node.
        return wake > context.Now ? Instants.Earliest(waits, wake) : again;
    }

    // When to retry placing unplaced attempts. Under a concurrency limit, none is placed before its start time, which
    // jitter may delay.
    private static DateTimeOffset? GetPlacementRetryTime(JobState job, PlanningContext context, DateTimeOffset again)
    {
        if (!job.HasAttemptInPhase(AttemptPhase.Unplaced))
            return null;
        if (!context.Slots.HasConcurrencyLimit(job.Definition))
            return again;
        var unplaced = job.Open.SelectMany(o => o.Attempts.Unplaced.Take(1));
        return Instants.Later(unplaced.Min(a => a.StartAt), again);
    }

    /// <summary>Plans or skips one due time. Returns false if the decision must wait for a later call.</summary>
    internal static bool TryPlanDueTime(Decision decision, DateTimeOffset due, Trigger trigger)
    {
        var job = decision.Job;
        // Placing the previous catch-up may have ended an execution and so paused the job.
        if (job.Pause is not null)
            return false;
        if (ZoneRuleChanges.TrySkipRepeat(decision, due))
            return true;
        if (due > decision.Now && decision.Context.ShouldWaitForNodes(job.Definition.EffectiveTarget, due))
            return false;
        if (due > decision.Now && OverlapRules.MustPlanAtDueTime(job, decision.Context))
            return false;
        if (OverlapRules.GetMoveDeadline(job, decision.Context, due) > decision.Now)
            return false;
        if (
            due <= decision.Now
            && job.Definition.Overlap == OverlapPolicy.Skip
            && ExpectedResults.DelayOverlapPolicy(job, decision.Context)
            && !Misfires.IsAboutToBeSkipped(job.Definition, due, decision.Now)
        )
            return false;
        if (OverlapRules.WhyCoolingDown(job, due) is { } cooldown)
            return SkipDueTime(decision, due, cooldown, unintended: false);
        if (due <= decision.Now && OverlapRules.GetOverlapSkipReason(job) is { } overlap)
            return SkipDueTime(decision, due, overlap);

        var id = ExecutionId.Scheduled(job.Name, due);
        // Under a concurrency limit, the execution is opened without a node. With jitter, later due times may start
        // first, so this due time must not block their planning.
        if (decision.Context.Slots.HasConcurrencyLimit(job.Definition))
            return TryPlanWithoutNode(decision, id, trigger);
        if (OverlapRules.ChooseNodes(job, decision.Context, id, forced: false) is not { } nodes)
        {
            PendingPlacement.PlanUnplacedExecution(decision, id, trigger, job.Definition.GetPlannedStart(due));
            PendingPlacement.PlaceWaitingAttempts(decision);
            return true;
        }

        if (nodes.Count > 0)
        {
            var startAt = job.Definition.GetPlannedStart(due);
            NodeGroups.Open(decision, CreatePlannedEvent(job, decision.Now, id, trigger, nodes, startAt), startAt);
            return true;
        }

        // The job's wait for a node may exceed the misfire threshold, and must not delay later due times.
        if (job.Definition.Target.Wait > TimeSpan.Zero || job.Definition.Target.Independent)
            return TryPlanWithoutNode(decision, id, trigger);
        if (ShouldKeepWaitingForNode(decision, due, trigger))
            return false;
        var noNode = Targeting.WhyNoEligibleNode(job.Definition.EffectiveTarget, decision.Context.Nodes);
        return SkipDueTime(decision, due, noNode);
    }

    internal static bool SkipDueTime(Decision decision, DateTimeOffset due, string reason, bool unintended = true)
    {
        decision.Emit(CreateSkippedEvent(decision.Job, decision.Context, SecondBefore(due), due, reason, unintended));
        return true;
    }

    // Checked before the misfire policy, because due times missed during a cooldown would not have run anyway.
    private static bool TrySkipForCooldown(Decision decision, DateTimeOffset due)
    {
        if (due > decision.Now || decision.Job is not { Open.IsEmpty: true, CooldownUntil: { } until } job)
            return false;
        if (OverlapRules.WhyCoolingDown(job, due) is not { } reason)
            return false;
        var through = Instants.Earlier(JobState.TruncateToSecond(decision.Now), SecondBefore(until));
        SkipDueTimesThrough(decision, through, reason, unintended: false);
        return true;
    }

    // Opens an execution that then waits for a node or a slot.
    internal static bool TryPlanWithoutNode(Decision decision, ExecutionId id, Trigger trigger)
    {
        if (id.Due > decision.Now)
            return false;
        var startAt = trigger == Trigger.CatchUp ? decision.Now : decision.Job.Definition.GetPlannedStart(id.Due);
        PendingPlacement.PlanUnplacedExecution(decision, id, trigger, startAt);
        return true;
    }

    // A catch-up is already late, so it waits only as long as nodes need to report to a new scheduler.
    private static bool ShouldKeepWaitingForNode(Decision decision, DateTimeOffset due, Trigger trigger)
    {
        var job = decision.Job;
        var wantedFrom = trigger == Trigger.CatchUp ? DateTimeOffset.MinValue : job.Definition.GetPlannedStart(due);
        var waitStart = decision.Context.GetNodeWaitStart(job.Definition.EffectiveTarget, wantedFrom);
        return decision.Now < waitStart + PendingPlacement.GetNodeWaitTimeout(job, decision.Context);
    }

    // Never skip in advance: the calendar, schedule or pause may change, and a skip is final.
    internal static bool TrySkipCalendarExclusion(Decision decision, DateTimeOffset due)
    {
        if (due > decision.Now)
            return false;
        var now = JobState.TruncateToSecond(decision.Now);
        var (reason, through) = decision.Job.Definition.Exclusions!.GetExclusionSpan(due, now);
        SkipDueTimesThrough(decision, through, reason!, unintended: false);
        return true;
    }

    /// <summary>Skips every due time through <paramref name="through"/> that has no execution. Calendar exclusions get
    /// their own reason.</summary>
    /// <param name="unintended">See <see cref="JobEvent.DueTimesSkipped.IsUnintended"/>. It does not apply to calendar
    /// exclusions.</param>
    internal static void SkipDueTimesThrough(Decision decision, DateTimeOffset through, string reason, bool unintended)
    {
        // Unknown due times are skipped as a range, or they would be caught up once the job can be interpreted.
        if (
            decision.Job is { Definition.IsLocal: false, Parents.IsEmpty: true, Cursor: var cursor }
            && cursor < through
            && decision.Job.Definition.WhyUninterpretable() is not null
        )
            decision.Emit(CreateSkippedEvent(decision.Job, decision.Context, cursor, through, reason, unintended));
        while (decision.Job.NextDueIgnoringPause is { } next && next <= through)
        {
            if (ZoneRuleChanges.TrySkipRepeat(decision, next))
                continue;
            // A skip covers every due time in its range, so the range must not include one that has an execution.
            var job = decision.Job;
            var after = job.PlannedDueTimes.Where(t => t < next).Append(job.Cursor).Max();
            var upTo = job.PlannedDueTimes.Where(t => t > next).Select(SecondBefore).Append(through).Min();
            var (excluded, last) = job.Definition.Exclusions?.GetExclusionSpan(next, upTo) ?? (null, upTo);
            var isUnintended = unintended && excluded is null;
            decision.Emit(CreateSkippedEvent(job, decision.Context, after, last, excluded ?? reason, isUnintended));
        }
    }

    // An outage or pause may skip a million due times, so notify dependent jobs of only the latest.
    private static JobEvent.DueTimesSkipped CreateSkippedEvent(
        JobState job,
        PlanningContext context,
        DateTimeOffset after,
        DateTimeOffset through,
        string reason,
        bool unintended
    )
    {
        var skipped = new JobEvent.DueTimesSkipped(job.Name, context.Now, after, through, reason)
        {
            IsUnintended = unintended,
        };
        if (context.GetDependents(job.Name) is not { IsEmpty: false } dependents)
            return skipped;
        var latest = DueTimes.LatestBetween(job.Definition, after, through, MaxSkipsSentToDependents);
        return skipped with { Dependents = dependents, NotifiedDueTimes = [.. latest] };
    }

    /// <summary>The maximum number of due times per skip that are reported to dependent jobs.</summary>
    public const int MaxSkipsSentToDependents = 20;

    internal static JobEvent.ExecutionPlanned CreatePlannedEvent(
        JobState job,
        DateTimeOffset now,
        ExecutionId id,
        Trigger trigger,
        IReadOnlyList<NodeInfo> nodes,
        DateTimeOffset startAt
    )
    {
        var attempts = ImmutableArray.CreateBuilder<PlannedAttempt>(nodes.Count);
        for (var i = 0; i < nodes.Count; i++)
        {
            var nodeStart = GetStartTimeOnNode(nodes[i].Name, job, trigger, startAt, now);
            attempts.Add(new PlannedAttempt(nodes[i].Name, nodes[i].Incarnation, 1, nodeStart));
        }
        return new JobEvent.ExecutionPlanned(job.Name, now, id, trigger, attempts.MoveToImmutable());
    }

    /// <summary>The start time of a node's first attempt, including the node's offset.</summary>
    internal static DateTimeOffset GetStartTimeOnNode(
        string node,
        JobState job,
        Trigger trigger,
        DateTimeOffset startAt,
        DateTimeOffset now
    )
    {
        var hasOffset = job.Definition.HasNodeOffsets && trigger is Trigger.Schedule or Trigger.CatchUp;
        if (!hasOffset || node == PendingPlacement.PlaceholderNode.Name)
            return startAt;
        // If the start time has already passed, after an outage or a wait, count the node's offset from now. Otherwise
        // all nodes would start together.
        return Instants.Later(startAt, JobState.TruncateToSecond(now)) + job.Definition.GetNodeStartDelay(node);
    }

    internal static bool HasRunToPlan(JobState job, DateTimeOffset now) =>
        job.NextDue <= now || Joins.HasReadyJoin(job);

    internal static DateTimeOffset SecondBefore(DateTimeOffset due) => due.AddSeconds(-1);

    private static readonly TimeSpan PlacementRetryInterval = TimeSpan.FromSeconds(1);
}
