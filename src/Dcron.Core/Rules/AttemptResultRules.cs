using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;
using Dcron.Core.Work;

namespace Dcron.Core.Rules;

/// <summary>The rules for attempt results from executors, and for executors that leave the cluster.</summary>
public static class AttemptResultRules
{
    /// <summary>Records an attempt's result. A result for an unknown or finished attempt is ignored.</summary>
    public static void FinishAttempt(Decision decision, AttemptId id, AttemptResult result)
    {
        if (FindAttempt(decision.State, id) is not { IsFinished: false } attempt)
            return;
        result = CutOff.UpgradeLegacyResult(id, result);
        decision.Emit(new JobEvent.AttemptFinished(id.Execution.Job, decision.Now, id, result));
        AbsentNodes.SkipMisfiresBehind(decision, attempt);
        if (!TryPlanRetry(decision, id, result))
            EndExecutionIfFinished(decision, id.Execution);
    }

    /// <summary>The executor has confirmed that a revoked attempt has not started and never will.</summary>
    public static void HandleRevocationConfirmed(Decision decision, AttemptId id)
    {
        var attempt = FindAttempt(decision.State, id);
        if (attempt is not { Phase: AttemptPhase.Revoking or AttemptPhase.Unplaced })
            return;
        if (Rollbacks.TryEndPossiblyStartedAttempt(decision, attempt))
            return;
        decision.Emit(new JobEvent.AttemptDisarmed(id.Execution.Job, decision.Now, id));
        if (decision.State?.FindOpenExecution(id.Execution) is not { } open)
            return;

        if (MayBePlacedAgain(decision, open, id))
            ReassignRevokedAttempt(decision, open, attempt);
        else
            EndExecutionIfFinished(decision, id.Execution);
    }

    /// <summary>Handles a revoked attempt that had already started. It keeps running.</summary>
    public static void HandleRevocationRefused(Decision decision, AttemptId id)
    {
        if (FindAttempt(decision.State, id) is not { Phase: AttemptPhase.Revoking })
            return;
        // An executor also refuses for an attempt that was killed in advance, whose result is on its way. Counting that
        // as a start would keep an edit from applying to the due times before it.
        var isKilledInAdvance =
            id.Execution.Due > decision.Now
            && decision.Job.FindOpenExecution(id.Execution)!.GetKillReason(id.Node) is not null
            && !decision.Context.HasAttemptStarted(id);
        if (!isKilledInAdvance)
            decision.Emit(new JobEvent.RevocationRefused(id.Execution.Job, decision.Now, id));
    }

    /// <summary>Revokes the unstarted attempts of a drained or stopping executor. They move to other nodes once it
    /// confirms.</summary>
    public static void HandleNodeLeaving(Decision decision, Incarnation on) =>
        RevokeUnstartedAttempts(decision, on, "its node is drained");

    /// <summary>Revokes the job's unstarted attempts if an edit or a reload has put it under another concurrency limit.
    /// They hold no slot under that limit, so they could exceed it.</summary>
    public static void HandleLimitsChanged(Decision decision, ImmutableArray<string> earlierLimitNames)
    {
        if (decision.Context.Slots.GetLimitNames(decision.Job.Definition).Except(earlierLimitNames).Any())
            RevokeUnstartedAttempts(decision, on: null, "a new concurrency limit applies to it");
    }

    /// <summary>Revokes armed, unstarted attempts. Each is placed again once its executor confirms.</summary>
    /// <param name="on">Restricts the revocation to this process. Null revokes on all processes.</param>
    public static void RevokeUnstartedAttempts(Decision decision, Incarnation? on, string reason)
    {
        var armed = decision
            .Job.Open.SelectMany(o => on is { } process ? o.Attempts.OnProcess(process) : o.Attempts)
            .Where(a => a.Phase == AttemptPhase.Armed)
            .Where(a => !decision.Context.HasAttemptStarted(a.Id))
            .Select(a => a.Id)
            .ToImmutableArray();
        if (!armed.IsEmpty)
            decision.Emit(new JobEvent.AttemptsRevoked(decision.Job.Name, decision.Now, armed, reason));
    }

    /// <summary>Handles an executor that is gone and can start nothing more. Attempts scheduled for after it stopped
    /// move to another node. Attempts that started, or may have, are lost, unless <paramref name="doubt"/> keeps them
    /// open for <see cref="HandleNodeRestarted"/>.</summary>
    /// <param name="stoppedBy">The time, by the executor's clock, after which it started nothing. If null, it may have
    /// started attempts until now.</param>
    public static void HandleNodeGone(Decision decision, Incarnation on, DateTimeOffset? stoppedBy, InDoubtPolicy doubt)
    {
        var doubtfulThrough = stoppedBy ?? decision.Now + Instants.MaxClockSkew;
        foreach (var open in decision.State?.Open ?? [])
        {
            foreach (var attempt in open.Attempts.OnProcess(on))
            {
                if (!IsPlaced(attempt))
                    continue;
                var hasStarted = decision.Context.HasAttemptStarted(attempt.Id);
                if (attempt.StartAt > doubtfulThrough && !hasStarted)
                    MoveAttemptOffNode(decision, attempt);
                else if (
                    WasOnlyBeingMoved(decision.Job, open, attempt)
                    && ShouldKeepAttemptOpen(
                        decision.Job,
                        attempt with
                        {
                            Phase = AttemptPhase.Armed,
                        },
                        hasStarted,
                        doubt
                    )
                )
                    HandleRevocationRefused(decision, attempt.Id);
                else if (ShouldKeepAttemptOpen(decision.Job, attempt, hasStarted, doubt))
                    continue;
                else if (hasStarted || !Rollbacks.TryEndPossiblyStartedAttempt(decision, attempt))
                    FinishAttempt(decision, attempt.Id, CreateLostResult(attempt, hasStarted, decision.Now));
                if (decision.State is null)
                    return;
            }
        }
    }

    /// <summary>
    /// Handles a restarted node that reports what its previous process <paramref name="on"/> had started. Attempts
    /// unknown to it never started, so they are placed again, if the misfire policy still allows it.
    /// </summary>
    public static void HandleNodeRestarted(Decision decision, Incarnation on, Func<AttemptId, bool> isKnown)
    {
        foreach (var open in decision.State?.Open ?? [])
        {
            foreach (var attempt in open.Attempts.OnProcess(on))
            {
                if (!IsPlaced(attempt) || isKnown(attempt.Id))
                    continue;
                if (attempt.Phase == AttemptPhase.Revoking || TryPrepareRearm(decision, attempt))
                    MoveAttemptOffNode(decision, attempt);
                if (decision.State is null)
                    return;
            }
        }
    }

    /// <summary>Handles an armed attempt that never reached its live executor. Returns true if the caller should arm it
    /// again. Otherwise it ends the attempt, for example as skipped if it is too late for the misfire policy.</summary>
    public static bool TryPrepareRearm(Decision decision, OpenAttempt attempt)
    {
        if (Rollbacks.TryEndPossiblyStartedAttempt(decision, attempt))
            return false;
        if (decision.Job.FindOpenExecution(attempt.Id.Execution) is not { } open)
            return false;
        if (open.GetKillReason(attempt.Id.Node) is { } killed)
        {
            FinishAttempt(decision, attempt.Id, new AttemptResult(Outcome.Cancelled, null, killed, null, decision.Now));
            return false;
        }

        if (!Misfires.IsTooLate(decision.Job, decision.Context, open, attempt, decision.Now))
            return true;
        var seconds = (long)Misfires.GetLateness(attempt, decision.Now).TotalSeconds;
        var late = DurationText.Format(TimeSpan.FromSeconds(seconds));
        var reason = $"misfire: it never reached node {attempt.Id.Node}, and is now {late} late";
        FinishAttempt(decision, attempt.Id, new AttemptResult(Outcome.Skipped, null, reason, null, decision.Now));
        return false;
    }

    private static bool IsPlaced(OpenAttempt attempt) => attempt.Phase is AttemptPhase.Armed or AttemptPhase.Revoking;

    /// <summary>Whether a change of the job, and not just a move to another node, awaits a node's confirmation.</summary>
    internal static bool IsRevokingForChange(JobState job) =>
        job.Open.Any(open =>
            open.Attempts.Any(a => a.Phase == AttemptPhase.Revoking && !WasOnlyBeingMoved(job, open, a))
        );

    // Such an attempt may still run as it was armed. Its unanswered revocation is given up, because it would block the
    // job's later due times until the node returns.
    private static bool WasOnlyBeingMoved(JobState job, OpenExecution open, OpenAttempt attempt) =>
        attempt.Phase == AttemptPhase.Revoking
        && open is { Withdrawn: false, Attempts.Length: 1 }
        && open.Revision == job.Revision
        && MayStartAttempt(job, open, attempt.Id);

    private static bool ShouldKeepAttemptOpen(
        JobState job,
        OpenAttempt attempt,
        bool hasStarted,
        InDoubtPolicy doubt
    ) =>
        doubt switch
        {
            InDoubtPolicy.KeepAllOpen => true,
            InDoubtPolicy.KeepUnconfirmedOpen => !hasStarted
                && attempt.Phase == AttemptPhase.Armed
                && job.Definition.OnLost != OnLost.Rerun,
            _ => false,
        };

    private static void MoveAttemptOffNode(Decision decision, OpenAttempt attempt)
    {
        if (Rollbacks.TryEndPossiblyStartedAttempt(decision, attempt))
            return;
        if (attempt.Phase == AttemptPhase.Revoking)
        {
            HandleRevocationConfirmed(decision, attempt.Id);
            return;
        }

        var job = decision.Job;
        var open = job.FindOpenExecution(attempt.Id.Execution)!;
        if (open.GetKillReason(attempt.Id.Node) is { } killed)
        {
            FinishAttempt(decision, attempt.Id, new AttemptResult(Outcome.Cancelled, null, killed, null, decision.Now));
            return;
        }

        if (!MayStartAttempt(job, open, attempt.Id))
        {
            var reason = $"node {attempt.Id.Node} left the cluster before the due time";
            FinishAttempt(decision, attempt.Id, new AttemptResult(Outcome.Skipped, null, reason, null, decision.Now));
            return;
        }

        // If overlap is forbidden, leave the attempt unplaced: all of the job's attempts move to one other node
        // together, once none is left on this one.
        NodeInfo? node = null;
        if (job.Definition.Overlap == OverlapPolicy.Allow && !NodeGroups.RunsOnGroup(job, open))
            node = Placement.ChooseUnusedNode(job, decision.Context, open.Id, GetExcludedNodes(job, open, attempt.Id));
        MoveAttempt(decision, attempt, node);
    }

    private static void MoveAttempt(Decision decision, OpenAttempt attempt, NodeInfo? node)
    {
        PlannedAttempt? to = node is null ? null : new(node.Name, node.Incarnation, attempt.Id.Number, attempt.StartAt);
        decision.Emit(new JobEvent.AttemptMoved(decision.Job.Name, decision.Now, attempt.Id, to));
    }

    private static AttemptResult CreateLostResult(OpenAttempt attempt, bool started, DateTimeOffset now)
    {
        var left = $"node {attempt.Id.Node} left the cluster";
        var reason = started
            ? $"{left} while it ran"
            : $"{left}; whether it had started by {Instants.Format(attempt.StartAt)} is not known";
        return new(Outcome.Lost, null, reason, null, now);
    }

    // A retry is part of its execution. It uses the current definition and does not shift any due time.
    private static bool TryPlanRetry(Decision decision, AttemptId id, AttemptResult result)
    {
        var job = decision.Job;
        var open = job.FindOpenExecution(id.Execution)!;
        var definition = job.Definition;
        var retry = IsRetryable(definition.Work, result) ? definition.Retry.GetDelayAfterAttempt(id) : null;
        var rerun =
            result.Outcome == Outcome.Lost
            && definition.OnLost == OnLost.Rerun
            && id.Number < Math.Max(definition.Retry.Attempts, MaxLostAttemptReruns);
        // An attempt that its node declined never started, so it is tried again. The one-second delay lets the node's
        // changed crontab lines reach the scheduler first.
        var isDeclined =
            result.Outcome == Outcome.Skipped
            && StoredReason.IsDeclined(result.Reason)
            && id.Number < definition.Retry.Attempts + MaxLostAttemptReruns;
        if (isDeclined)
        {
            retry = TimeSpan.FromSeconds(1);
            rerun = true;
        }
        if ((retry is null && !rerun) || !MayStartAttempt(job, open, id))
            return false;

        var next = id with { Number = id.Number + 1 };
        // If another attempt already has this ID, the two could not be distinguished.
        if (open.FindAttempt(next) is not null)
            return false;
        var elsewhere = rerun || definition.Retry.OtherNode;
        var node = ChooseNodeForRetry(job, decision.Context, open, next, elsewhere);
        if ((node is null || NodeGroups.RunsOnGroup(job, open)) && NotAllowedResults.IsNotAllowedResult(result))
            return false;
        // The lost attempt's start time may still be slightly in the future by this node's clock.
        var previous = open.FindAttempt(id)!;
        var startAt = retry is { } delay ? decision.Now + delay : Instants.Later(decision.Now, previous.StartAt);
        // If no node is available, the retry is recorded under the old node's name and waits unplaced.
        var place = node ?? new NodeInfo(id.Node, previous.On, definition.Target.Tags);
        var planned = new PlannedAttempt(place.Name, place.Incarnation, next.Number, startAt);
        decision.Emit(new JobEvent.AttemptPlanned(job.Name, decision.Now, id.Execution, planned));
        if (node is null)
            decision.Emit(new JobEvent.AttemptMoved(job.Name, decision.Now, next, null));
        return true;
    }

    // After a timeout the exit code is ignored, because it only reflects the kill signal. A linked executor of release
    // 0.2.0 reports a failure even for one of the job's success exit codes, and such completed work must not be
    // retried.
    private static bool IsRetryable(WorkSpec work, AttemptResult result) =>
        (result, work) switch
        {
            ({ Outcome: Outcome.Failed, ExitCode: { } code }, ShellWork shell) => !shell.NoRetryExitCodes.Contains(code)
                && !shell.SuccessExitCodes.Contains(code),
            _ => result.Outcome is Outcome.Failed or Outcome.TimedOut,
        };

    private static NodeInfo? ChooseNodeForRetry(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        AttemptId next,
        bool elsewhere
    )
    {
        var place = OverlapRules.GetPlacementConstraint(job, context, open, next);
        if (place.BlockingExecution is not null)
            return null;
        if (NodeGroups.IsBoundToNode(job, open, next))
            return NodeGroups.FindEligibleNode(job, context, next.Node);
        var taken = GetExcludedNodes(job, open, next);
        if (place.RequiredNode is { } only)
            return taken.Contains(only.Name) ? null : only;
        var same =
            NodeGroups.FindEligibleNode(job, context, next.Node) is { } own && !taken.Contains(own.Name) ? own : null;
        return elsewhere
            ? Placement.ChooseUnusedNode(job, context, next.Execution, [next.Node, .. taken]) ?? same
            : same ?? Placement.ChooseUnusedNode(job, context, next.Execution, taken);
    }

    private static bool MayBePlacedAgain(Decision decision, OpenExecution open, AttemptId id)
    {
        var job = decision.Job;
        // A withdrawn execution's first attempt is planned again from the schedule. A retry is not, because its
        // execution has started.
        var isPlannedAnew = open.Withdrawn && id.Number == 1;
        return MayStartAttempt(job, open, id) && !isPlannedAnew && IsWithinTargetNodeCount(job, open, id);
    }

    private static bool MayStartAttempt(JobState job, OpenExecution open, AttemptId id)
    {
        if (job.Deleted || open.GetKillReason(id.Node) is not null)
            return false;
        var isPaused = job.Pause is not null && open.StopsWithPause;
        return !isPaused && !job.BelongsToDeletedJob(open) && !IsLostAndExcludedByCalendar(job, open);
    }

    /// <summary>Whether the execution may have started on a lost node, and a calendar has since excluded its due time.
    /// A calendar change does not withdraw such an execution, so it is revoked and gets no further attempt.</summary>
    internal static bool IsLostAndExcludedByCalendar(JobState job, OpenExecution open) =>
        open.IsScheduled
        && job.Definition.WhyExcluded(open.Due) is not null
        && (open.Attempts.Any(a => a.Result is { Outcome: Outcome.Lost }) || IsPresumedStarted(job, open))
        && open.Attempts.All(a => a.Result is null or { Outcome: Outcome.Lost or Outcome.Skipped });

    // Giving up an unanswered revocation counts the execution as started, although it may not have.
    private static bool IsPresumedStarted(JobState job, OpenExecution open) =>
        open.Attempts is [{ Id.Number: 1 }] && open.Due <= job.StartedThrough;

    // An edit may have reduced the target's node count since the execution was planned.
    private static bool IsWithinTargetNodeCount(JobState job, OpenExecution open, AttemptId id) =>
        job.Definition.Target.Nodes is not { } wanted
        || open.Attempts.Count(a =>
            a.Id.Number == id.Number && a.Phase is AttemptPhase.Armed or AttemptPhase.Unplaced or AttemptPhase.Ended
        ) < wanted;

    // Limits at-least-once reruns, so that a job that crashes its node cannot take down the whole cluster.
    private const int MaxLostAttemptReruns = 3;

    /// <summary>Nodes that an attempt cannot move to: those that have an attempt with the same or a higher number
    /// (because IDs must be unique), those with an earlier attempt that still runs or waits, those whose own result is
    /// final, and those whose policy forbids it.</summary>
    internal static IReadOnlyCollection<string> GetExcludedNodes(JobState job, OpenExecution open, AttemptId moving) =>
        [
            .. from a in open.Attempts
            where
                a.Id != moving
                && (
                    a.Id.Number >= moving.Number
                    || !a.IsFinished
                    || (a.Id.Node != moving.Node && a.Result is { } result && IsFinal(job.Definition, result))
                    || NotAllowedResults.IsNotAllowedResult(a.Result)
                )
            select a.Id.Node,
        ];

    private static bool IsFinal(JobDefinition job, AttemptResult result) =>
        result.Outcome switch
        {
            Outcome.Skipped => false,
            Outcome.Lost => job.OnLost != OnLost.Rerun,
            _ => !IsRetryable(job.Work, result),
        };

    // Places a revoked attempt again after an edit, a drain, a tag change or rebalancing. The execution remains and
    // uses the current definition.
    private static void ReassignRevokedAttempt(Decision decision, OpenExecution open, OpenAttempt attempt)
    {
        var job = decision.Job;
        // The attempt stays unplaced if it never had a node, must queue because overlap is forbidden, or needs a slot
        // under a possibly new limit.
        var waits =
            PendingPlacement.HasPlaceholderNode(attempt.Id)
            || job.Definition is { Overlap: not OverlapPolicy.Allow } or { Target.Independent: true }
            || decision.Context.Slots.HasConcurrencyLimit(job.Definition);
        var node = waits
            ? null
            : Rebalancing.FindNewNode(job, decision.Context, open, attempt)
                ?? NodeGroups.FindEligibleNode(job, decision.Context, attempt.Id.Node);
        if (node is null && !waits && !NodeGroups.RunsOnGroup(job, open))
            node = Placement.ChooseUnusedNode(job, decision.Context, open.Id, GetExcludedNodes(job, open, attempt.Id));
        MoveAttempt(decision, attempt, node);
    }

    private static void EndExecutionIfFinished(Decision decision, ExecutionId id)
    {
        if (decision.State?.FindOpenExecution(id) is not { Attempts.AreAllFinished: true } open)
            return;
        var (outcome, reason) = open.Attempts is [{ Result: { } only }]
            ? (only.Outcome, only.Reason)
            : GetExecutionOutcome(open, decision.Job);
        if (outcome != Outcome.Cancelled && NodeGroups.RunsOnGroup(decision.Job, open))
            RecordRevokedNodes(decision, open);
        // The reason must also cover the nodes that the pause has just skipped.
        if (outcome == Outcome.Succeeded && decision.Job.Pause is not null && open.Attempts.Length > 1)
            reason = GetExecutionOutcome(decision.Job.FindOpenExecution(id)!, decision.Job).Reason;
        // An execution of a deleted job must not affect a new job with the same name.
        var orphan = decision.Job.BelongsToDeletedJob(open);
        var dependents = decision.Context.GetDependents(id.Job);
        decision.Emit(
            new JobEvent.ExecutionEnded(id.Job, decision.Now, id, outcome, reason)
            {
                Dependents = dependents,
                BelongsToDeletedJob = orphan,
            }
        );
        if (orphan)
            return;
        FailureGuard.PauseIfFailureLimitReached(decision, id, outcome);
        if (outcome != Outcome.Succeeded || decision.State is not { Deleted: false, Definition.Ephemeral: true } job)
            return;
        if (!Backfills.IsInProgress(job))
            JobDecisions.DeleteAndRevokeAttempts(decision);
    }

    // A pause can stop a group halfway, and the execution must show which nodes did not run.
    private static void RecordRevokedNodes(Decision decision, OpenExecution open)
    {
        var result = new AttemptResult(Outcome.Skipped, null, WhyNotStarted(decision.Job, open), null, decision.Now);
        foreach (var attempt in open.Attempts.Where(a => a is { Phase: AttemptPhase.Disarmed, Id.Number: 1 }))
            decision.Emit(new JobEvent.AttemptFinished(open.Id.Job, decision.Now, attempt.Id, result));
    }

    private static string WhyNotStarted(JobState job, OpenExecution open) =>
        open.KillReason ?? $"the job was {GetCancellationCause(job, open)} before it started";

    private static (Outcome Outcome, string Reason) GetExecutionOutcome(OpenExecution open, JobState job)
    {
        var ended = open.Attempts.Where(a => a.Result is not null).ToList();
        if (ended.Count == 0)
            return (Outcome.Cancelled, WhyNotStarted(job, open));

        var outcome = Outcomes.FromAttempts(ended.Select(a => (a.Id.Node, a.Id.Number, a.Result!.Outcome)));
        if (
            outcome == Outcome.Succeeded
            && ExecutionSummaries.DescribeSkippedNodes(ended.Select(a => (a.Id, a.Result!))) is { } skipped
        )
            return (outcome, skipped);
        return (outcome, ended.LastOrDefault(a => a.Result!.Outcome == outcome)?.Result!.Reason ?? "");
    }

    private static string GetCancellationCause(JobState job, OpenExecution open)
    {
        if (job.Deleted || job.BelongsToDeletedJob(open))
            return "deleted";
        return job.Pause is not null && open.StopsWithPause ? "paused" : "edited";
    }

    private static OpenAttempt? FindAttempt(JobState? job, AttemptId id) =>
        job?.FindOpenExecution(id.Execution)?.FindAttempt(id);
}
