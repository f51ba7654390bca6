using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The rules for jobs that forbid overlap. If one executor holds all open attempts of a single-node job, that
/// executor decides at each start time. Otherwise the scheduler decides at the due time, and queues the executions that
/// must wait. <see cref="IndependentNodes"/> does the same per node.</summary>
public static class OverlapRules
{
    /// <summary>With overlap <c>queue</c>, a due time is skipped if this many executions are open.</summary>
    public const int MaxQueuedExecutions = 100;

    /// <summary>With overlap <c>allow</c>, a due time is skipped if this many executions are waiting for a slot or a
    /// node.</summary>
    public const int MaxUnplacedExecutions = 1000;

    /// <summary>The time that is left for arming an attempt after a move to another node was given up.</summary>
    private static readonly TimeSpan ArmingMargin = TimeSpan.FromMilliseconds(500);

    /// <summary>Whether the executor enforces the job's overlap policy. It cannot if retries change nodes.</summary>
    /// <remarks>The failure guard also rules it out: an executor would start the next execution right after the failure
    /// that pauses the job.</remarks>
    public static bool IsEnforcedByExecutor(JobDefinition job) =>
        job
            is { Overlap: not OverlapPolicy.Allow, Target.Nodes: 1, PauseAfterFailures: 0 }
                and not { Retry: { OtherNode: true, Attempts: > 1 } };

    /// <summary>The overlap policy that the executor applies to an execution's attempts.</summary>
    public static OverlapPolicy GetExecutorOverlapPolicy(JobDefinition job, OpenExecution open) =>
        IsEnforcedByExecutor(job) && !open.Forced ? job.Overlap : OverlapPolicy.Allow;

    /// <summary>Whether the next execution cannot be planned ahead of its due time.</summary>
    internal static bool MustPlanAtDueTime(JobState job, PlanningContext context)
    {
        // Each node can hold only one armed attempt, so a second execution ahead would consist of waiting attempts.
        if (job.Definition.Target.Independent)
            return job.Definition.Overlap != OverlapPolicy.Allow
                && job.Open is [.., var last]
                && last.Due > context.Now;
        // A job with a cooldown is not armed ahead: a manual run may still start the cooldown before the due time, and
        // the executor cannot enforce it because it does not track ended attempts.
        if (job.Definition.Cooldown > TimeSpan.Zero)
            return true;
        // A job with a failure guard is not armed ahead, because an armed attempt starts by its node's clock even if
        // the job should have been paused meanwhile.
        if (job.Definition.PauseAfterFailures > 0)
            return true;
        if (job.Definition.Overlap == OverlapPolicy.Allow || job.Open.IsEmpty)
            return false;
        return FindNodeHoldingAllAttempts(job, context) is null || IsBacklogFull(job);
    }

    /// <summary>Until when a due time stays unplanned, so that the job's open executions can finish and it can move to
    /// a node that became available after they were planned. Null if the job does not move.</summary>
    /// <remarks>A job that is due more often than it is armed ahead always has open executions, and would stay on one
    /// node forever. Only its first due time after a node's arrival can qualify, so that node gets its share.</remarks>
    internal static DateTimeOffset? GetMoveDeadline(JobState job, PlanningContext context, DateTimeOffset due)
    {
        if (job.Open.IsEmpty || FindNodeHoldingAllAttempts(job, context) is not { } holder)
            return null;
        var chosen = Placement.ChooseNodes(job, context, ExecutionId.Scheduled(job.Name, due))[0];
        if (chosen.AvailableSince is not { } since || chosen.Incarnation == holder.Incarnation)
            return null;
        foreach (var open in job.Open)
        foreach (var attempt in open.Attempts)
            if (attempt.PlannedAt >= since)
                return null;
        return due - ArmingMargin;
    }

    /// <summary>Why the overlap policy skips the current due time, or null if it does not.</summary>
    internal static string? GetOverlapSkipReason(JobState job) =>
        job switch
        {
            { Definition.Target.Independent: true } when !IsBacklogFull(job) => null,
            { Definition.Overlap: OverlapPolicy.Skip, Open: [var first, ..] } => $"overlap: {first.Id} was still open",
            { Definition.Overlap: OverlapPolicy.Queue } when IsBacklogFull(job) =>
                $"overlap: {MaxQueuedExecutions} executions of the job are open, and no more may wait",
            { Definition.Overlap: OverlapPolicy.Allow } when IsBacklogFull(job) =>
                $"{MaxUnplacedExecutions} executions of the job wait already, and no more may",
            _ => null,
        };

    /// <summary>Why the job's cooldown skips the current due time, or null if it does not. Due times during a run also
    /// count as cooldown rather than overlap, because such a job is meant to be due more often than it runs.</summary>
    internal static string? WhyCoolingDown(JobState job, DateTimeOffset due) =>
        job switch
        {
            _ when job.Definition.Cooldown == TimeSpan.Zero => null,
            { Open: [var first, ..] } => $"{StoredReason.CooldownPrefix}the previous run, {first.Id}, had not finished",
            { LastRunEnd: { } end, CooldownUntil: { } until } when due < until =>
                $"{StoredReason.CooldownPrefix}the previous run ended at {Instants.Format(end)}, so runs due before {Instants.Format(until)} are skipped",
            _ => null,
        };

    internal static bool IsBacklogFull(JobState job) =>
        job.Definition.Overlap switch
        {
            OverlapPolicy.Queue when !job.Definition.Target.Independent => job.Open.Length >= MaxQueuedExecutions,
            OverlapPolicy.Allow or OverlapPolicy.Queue => job.Open.Length >= MaxUnplacedExecutions
                && job.Open.Count(o => o.Attempts.CountInPhase(AttemptPhase.Unplaced) > 0) >= MaxUnplacedExecutions,
            _ => false,
        };

    /// <summary>Chooses up to the target's number of nodes for a new execution. Null if it must wait for an earlier
    /// execution.</summary>
    internal static IReadOnlyList<NodeInfo>? ChooseNodes(
        JobState job,
        PlanningContext context,
        ExecutionId id,
        bool forced
    )
    {
        if (!forced && FailureGuard.FindBlockingExecution(job, waiting: null) is not null)
            return null;
        if (job.Definition is { Overlap: OverlapPolicy.Allow } or { Target.Independent: true } || job.Open.IsEmpty)
            return Placement.ChooseNodes(job, context, id);
        if (FindNodeHoldingAllAttempts(job, context) is { } node)
            return [node];
        return forced ? Placement.ChooseNodes(job, context, id) : null;
    }

    /// <summary>Where an attempt of an existing execution may be placed now.</summary>
    internal static PlacementConstraint GetPlacementConstraint(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        AttemptId attempt
    )
    {
        if (job.Definition.Target.Independent)
            return IndependentNodes.FindBlocker(job, open, attempt) is { } blocker
                ? new(null, job.FindOpenExecution(blocker.Id.Execution))
                : PlacementConstraint.Anywhere;
        if (job.Definition.Overlap == OverlapPolicy.Allow)
            return new PlacementConstraint(null, FailureGuard.FindBlockingExecution(job, open));
        // Under a concurrency limit, the scheduler enforces overlap itself, because an attempt that is queued on an
        // executor would hold a concurrency slot without running.
        var atExecutor = IsEnforcedByExecutor(job.Definition) && !context.Slots.HasConcurrencyLimit(job.Definition);
        var live = FindArmedExecution(job, attempt, open, others: !atExecutor);
        if (live is { } first)
        {
            if (
                atExecutor
                && FindNodeHoldingAllAttempts(job, context, besides: attempt) is { } node
                && (open.Overrides is not { Nodes: [_, ..] named } || (named is [var only] && only == node.Name))
            )
                return FindOvertakenExecution(job, open, attempt) is { } overtaken
                    ? new PlacementConstraint(null, overtaken)
                    : new PlacementConstraint(node, null);
            return open.Forced ? PlacementConstraint.Anywhere : new PlacementConstraint(null, first);
        }

        if (open.Forced)
            return PlacementConstraint.Anywhere;
        // If the scheduler enforces overlap, only the earliest execution proceeds.
        if (!atExecutor)
            return new PlacementConstraint(null, FindEarlierUnplacedExecution(job, open));
        // A run that waits for its named node would be skipped for this attempt, even before the attempt is due.
        return
            job.Definition.Overlap == OverlapPolicy.Skip
            && attempt.Number == 1
            && FindEarlierUnplacedExecution(job, open) is { Overrides.Nodes.IsEmpty: false } waiting
            ? new PlacementConstraint(null, waiting)
            : PlacementConstraint.Anywhere;
    }

    /// <summary>Explains why an overdue attempt has not started. Null if the cause is unrelated to overlap.</summary>
    public static string? WhyWaiting(JobState job, OpenExecution open, OpenAttempt attempt, DateTimeOffset now)
    {
        if (open.Forced || attempt.IsFinished)
            return null;
        if (job.Definition.Target.Independent)
            return
                attempt.Phase == AttemptPhase.Unplaced && IndependentNodes.FindBlocker(job, open, attempt.Id) is { } own
                ? $"overlap: waiting for {own.Id.Execution} to finish"
                : null;
        if (job.Definition.Overlap == OverlapPolicy.Allow)
            return FailureGuard.FindBlockingExecution(job, open) is { } awaited
                ? $"pauseAfterFailures: waiting for {awaited.Id}, whose failure could pause the job"
                : null;
        if (attempt.Phase != AttemptPhase.Unplaced && attempt.StartAt > now)
            return null;
        var before = job.Open.Where(o => o.Id != open.Id && (IsEarlierInQueue(o, open) || o.Forced)).MinBy(o => o.Due);
        return before is null ? null : $"overlap: waiting for {before.Id} to finish";
    }

    /// <summary>The node that holds all of the job's open attempts. Null if there is no such node or it is no longer
    /// eligible.</summary>
    private static NodeInfo? FindNodeHoldingAllAttempts(
        JobState job,
        PlanningContext context,
        AttemptId? besides = null
    )
    {
        if (!IsEnforcedByExecutor(job.Definition))
            return null;
        Incarnation? on = null;
        foreach (var open in job.Open)
        {
            foreach (var attempt in open.Attempts)
            {
                if (attempt.Id == besides || attempt.IsFinished)
                    continue;
                if (attempt.Phase == AttemptPhase.Unplaced)
                {
                    // Unplaced attempts are placed in due time order, and a new execution must not overtake them.
                    if (besides is null)
                        return null;
                    continue;
                }

                if (on is { } known && known != attempt.On)
                    return null;
                on = attempt.On;
            }
        }

        return GetNodeIfEligible(job.Definition, context, on);
    }

    internal static NodeInfo? GetNodeIfEligible(JobDefinition job, PlanningContext context, Incarnation? on) =>
        on is { } process
        && Targeting.FindNode(context.Nodes, process) is { } node
        && Targeting.Matches(job.EffectiveTarget, node)
            ? node
            : null;

    private static OpenExecution? FindArmedExecution(JobState job, AttemptId besides, OpenExecution own, bool others)
    {
        foreach (var open in job.Open)
        {
            if (others && open.Id == own.Id)
                continue;
            var excluded = open.FindAttempt(besides) is { Phase: AttemptPhase.Armed or AttemptPhase.Revoking } ? 1 : 0;
            if (open.Attempts.PlacedCount > excluded)
                return open;
        }

        return null;
    }

    // An execution that cannot use the node with the queue must wait until that queue is empty. It would wait forever
    // if later executions kept joining the queue.
    private static OpenExecution? FindOvertakenExecution(JobState job, OpenExecution own, AttemptId attempt) =>
        job.Definition.Overlap == OverlapPolicy.Queue && attempt.Number == 1 && !own.Forced
            ? FindEarlierUnplacedExecution(job, own)
            : null;

    private static OpenExecution? FindEarlierUnplacedExecution(JobState job, OpenExecution own)
    {
        foreach (var open in job.Open)
            if (
                open.Id != own.Id
                && !open.Forced
                && IsEarlierInQueue(open, own)
                && open.Attempts.CountInPhase(AttemptPhase.Unplaced) > 0
            )
                return open;
        return null;
    }

    /// <summary>The queue order: by due time, then by suffix.</summary>
    internal static bool IsEarlierInQueue(OpenExecution a, OpenExecution b) => IsEarlierInQueue(a.Id, b.Id);

    internal static bool IsEarlierInQueue(ExecutionId a, ExecutionId b) =>
        a.Due != b.Due ? a.Due < b.Due : string.CompareOrdinal(a.Suffix, b.Suffix) < 0;

    /// <summary>The attempts of another execution that can hold back an attempt on the node.</summary>
    internal static IEnumerable<OpenAttempt> GetRivals(JobState job, OpenExecution other, string node) =>
        job.Definition.Target.Independent ? other.Attempts.OnNode(node) : other.Attempts;

    /// <param name="RequiredNode">The only allowed node, or null if any matching node is allowed.</param>
    /// <param name="BlockingExecution">The execution that the attempt must wait for, or null.</param>
    internal readonly record struct PlacementConstraint(NodeInfo? RequiredNode, OpenExecution? BlockingExecution)
    {
        public static readonly PlacementConstraint Anywhere = new(null, null);
    }
}
