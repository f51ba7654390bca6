using Dcron.Core.Definitions;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>Decides how long an execution on a group waits for its absent nodes.</summary>
internal static class AbsentNodes
{
    /// <summary>Skips the attempts whose node has not returned in time.</summary>
    public static void EndExpiredWaits(Decision decision)
    {
        var context = decision.Context;
        HashSet<string>? absent = null;
        foreach (var open in decision.Job.Open)
        {
            if (decision.State is not { } job)
                return;
            if (!NodeGroups.RunsOnGroup(job, open) || open.Attempts.CountInPhase(AttemptPhase.Unplaced) == 0)
                continue;
            if (WhyNamedRunStopsWaiting(job, context, open) is { } reason)
            {
                foreach (var attempt in open.Attempts.Unplaced)
                    PendingPlacement.Skip(decision, attempt.Id, reason);
                continue;
            }

            if (PendingPlacement.HasPlaceholderNode(open.Attempts[0].Id))
                continue;
            absent ??= [.. NodeGroups.GetAbsentNodes(job, context).Select(node => node.Name)];
            if (job.FindOpenExecution(open.Id) is { } current)
                EndExpiredWaits(decision, current, absent);
        }
    }

    /// <summary>While an independent node is away, its later due times count as queued behind the attempt that it
    /// holds. If that attempt turns out to have ended before them, they were missed after all.</summary>
    /// <param name="ended">The attempt as it was before its result.</param>
    public static void SkipMisfiresBehind(Decision decision, OpenAttempt ended)
    {
        var context = decision.Context;
        if (!decision.Job.Definition.Target.Independent || ended.Phase == AttemptPhase.Unplaced)
            return;
        var awayUntil = Targeting.FindNode(context.Nodes, ended.Id.Node) is { } node
            ? node.AvailableSince
            : context.Now;
        if (!(ended.PlannedAt < awayUntil))
            return;
        var job = decision.Job;
        var missed =
            from open in job.Open
            where open.IsScheduled
            from attempt in open.Attempts.OnNode(ended.Id.Node)
            where attempt is { Phase: AttemptPhase.Unplaced, Id.Number: 1 } && attempt.StartAt < awayUntil
            where !MayStillReport(context, attempt) && !NodeQueues.WasQueued(job, attempt) && IsTooLate(open, attempt)
            select attempt.Id;
        foreach (var id in missed)
            PendingPlacement.Skip(decision, id, StoredReason.FormatAbsent(id.Node));

        // Only an explicit wait ends before a due time is a misfire.
        bool IsTooLate(OpenExecution open, OpenAttempt attempt) =>
            Misfires.IsMisfire(attempt.StartAt, context.Now)
                ? IsWaitOver(job, context, open, attempt, noNodeSince: null)
                : job.Definition.Target.Wait is not null
                    && context.Now >= GetDeadline(job, context, open, attempt, noNodeSince: null);
    }

    /// <summary>Whether the execution has finished on every connected node, and is queued on none.</summary>
    public static bool AreAllThatIsLeft(JobState job, PlanningContext context, OpenExecution open) =>
        open.Attempts is { PlacedCount: 0, HasBegun: true }
        && open.Attempts.Unplaced.All(a =>
            NodeGroups.IsBoundToNode(job, open, a.Id)
            && NodeGroups.FindEligibleNode(job, context, a.Id.Node) is null
            && !MayStillReport(context, a)
            && !NodeQueues.WasQueued(job, a)
        );

    /// <summary>Ends an execution for which <see cref="AreAllThatIsLeft"/> holds.</summary>
    public static void StopWaiting(Decision decision, OpenExecution open)
    {
        foreach (var attempt in open.Attempts.Unplaced)
            PendingPlacement.Skip(decision, attempt.Id, StoredReason.FormatAbsent(attempt.Id.Node));
    }

    private static void EndExpiredWaits(Decision decision, OpenExecution open, HashSet<string> absent)
    {
        var job = decision.Job;
        var context = decision.Context;
        var target = job.Definition.EffectiveTarget;
        var byPresence = open.Attempts.Unplaced.ToLookup(a =>
            NodeGroups.FindEligibleNode(job, context, a.Id.Node) is not null
        );

        // In a rolling run, a node that restarts before its turn moves to the end of the queue.
        if (context.Slots.HasConcurrencyLimit(job.Definition) && IsStillRolling())
            return;

        // Without any node, the execution waits as that of any other job does, also for nodes that replace its own.
        var hasNoNode = !open.Attempts.HasBegun && !byPresence[true].Any();
        if (hasNoNode && open.Overrides is not { Nodes.IsEmpty: false })
            NodeGroups.AddNewNodes(decision, open, Targeting.GetEligibleNodes(target, context.Nodes));
        hasNoNode = hasNoNode && open.Attempts.CountInPhase(AttemptPhase.Ended) == 0;
        DateTimeOffset? noNodeSince = hasNoNode
            ? context.GetNodeWaitStart(NodeGroups.GetAwaitedTarget(job, open), DateTimeOffset.MinValue)
            : null;

        var isInTheWay = !hasNoNode && HoldsBackLaterRuns(job, open, decision.Now);
        foreach (var attempt in byPresence[false].Where(a => a.StartAt <= decision.Now))
        {
            var isAbsent = absent.Contains(attempt.Id.Node);
            var isAwaited = isAbsent || hasNoNode || (attempt.Id.Number > 1 && !context.IsNodeRetired(attempt.Id.Node));
            if (MayStillReport(context, attempt))
                continue;
            if (isAwaited && !isInTheWay && !IsWaitOver(job, context, open, attempt, noNodeSince))
                continue;
            var reason =
                isAbsent ? StoredReason.FormatAbsent(attempt.Id.Node)
                : hasNoNode ? NodeGroups.WhyNoEligibleNode(job, context, open)
                : StoredReason.FormatLeftTarget(attempt.Id.Node);
            PendingPlacement.Skip(decision, attempt.Id, reason);
        }

        // Where due times queue, the node may have been waiting for the slot that another node's run holds.
        bool IsStillRolling() =>
            target.Independent && job.Definition.Overlap == OverlapPolicy.Queue
                ? open.Attempts.PlacedCount > 0 || byPresence[true].Any()
                : byPresence[true].Any(HasTurnAhead);

        bool HasTurnAhead(OpenAttempt attempt) =>
            !target.Independent || IndependentNodes.FindBlocker(job, open, attempt.Id) is null;
    }

    // After a failover, a node that was waiting for its turn looks absent until it reports.
    public static bool MayStillReport(PlanningContext context, OpenAttempt attempt) =>
        context.IsAwaitingExecutorReports
        || (
            attempt.StartAt < context.SchedulerActiveSince
            && context.Now < context.SchedulerActiveSince + context.DefaultNodeWaitTimeout
        )
        || (
            context.AreReportsMissing && context.Now < context.SchedulerActiveSince + PlanningContext.ReconnectionPeriod
        );

    private static bool IsWaitOver(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt,
        DateTimeOffset? noNodeSince
    ) =>
        context.Now >= GetDeadline(job, context, open, attempt, noNodeSince)
        || IsSuperseded(job, context, open, attempt);

    /// <param name="noNodeSince">If the execution has no node at all, the earliest start of its wait for one. It takes
    /// a walk over the stopped nodes, so the caller finds it once for all attempts.</param>
    private static DateTimeOffset GetDeadline(
        JobState job,
        PlanningContext context,
        OpenExecution open,
        OpenAttempt attempt,
        DateTimeOffset? noNodeSince
    )
    {
        // A queued attempt begins to wait for its node only when the run ahead of it has ended.
        if (NodeQueues.IsQueued(job, attempt))
            return DateTimeOffset.MaxValue;
        var target = job.Definition.EffectiveTarget;
        var from = Instants.Later(attempt.StartAt, attempt.QueuedUntil ?? attempt.PlannedAt ?? attempt.StartAt);
        var wait = target.Wait ?? GetMisfireAllowance(job.Definition, open, from);
        if (noNodeSince is not null && !target.Independent && open.Overrides is { Nodes.IsEmpty: false })
        {
            // A manual run waits for the runs ahead of it first.
            var ahead = OverlapRules.GetPlacementConstraint(job, context, open, attempt.Id).BlockingExecution;
            if (ahead is { Attempts.PlacedCount: > 0 } && ahead.Due <= attempt.StartAt)
                return DateTimeOffset.MaxValue;
            from = Instants.Later(from, PendingPlacement.GetReadyTime(job, context, open, attempt));
        }

        if (noNodeSince is { } since)
            return Instants.Later(from, since) + (wait ?? context.DefaultNodeWaitTimeout);
        // Dependent jobs wait for the whole execution, so only an explicit wait may delay them.
        if (!context.GetDependents(job.Name).IsEmpty)
            wait = target.Wait;
        if (target.Wait is null && attempt is { Id.Number: 1, QueuedUntil: null })
            return from + (wait ?? TimeSpan.Zero);
        return GetOwnNodeWaitStart(context, target, attempt, from) + (wait ?? context.DefaultNodeWaitTimeout);
    }

    private static DateTimeOffset GetOwnNodeWaitStart(
        PlanningContext context,
        Target target,
        OpenAttempt attempt,
        DateTimeOffset from
    ) => context.GetNodeWaitStart(target with { AllowedNodes = [attempt.Id.Node] }, from);

    private static TimeSpan? GetMisfireAllowance(JobDefinition job, OpenExecution open, DateTimeOffset from)
    {
        if (!job.Target.Independent || !FollowsMisfirePolicy(open))
            return null;
        var window = job.Misfire.Policy == CatchUp.Skip ? MisfirePolicy.MisfireThreshold : job.Misfire.Window;
        var left = open.IsScheduled ? window : window - (from - open.Due);
        return left > TimeSpan.Zero ? left : null;
    }

    // The rerun of a due time has what is left of that due time's window.
    private static bool FollowsMisfirePolicy(OpenExecution open) =>
        open is { IsScheduled: true } or { IsManual: true, InPlaceOf: "" };

    // The wait for one node must not cost the other nodes their next run.
    private static bool HoldsBackLaterRuns(JobState job, OpenExecution open, DateTimeOffset now) =>
        job.Definition is not ({ Target.Independent: true } or { Overlap: OverlapPolicy.Allow, PauseAfterFailures: 0 })
        && open.Attempts.PlacedCount == 0
        && (Planning.HasRunToPlan(job, now) || job.Open.Any(other => other.Id != open.Id && other.Due <= now));

    private static string? WhyNamedRunStopsWaiting(JobState job, PlanningContext context, OpenExecution open)
    {
        if (open is not { Overrides.Nodes: [_, ..] named, Attempts.HasBegun: false })
            return null;
        // A node that joins again may report before its record changes.
        if (named.All(name => context.IsNodeRetired(name) && Targeting.FindNode(context.Nodes, name) is null))
            return $"no eligible node: the named nodes were retired ({NameList.Summarize(named)})";
        return IsNamedRunInTheWay(job, context, open)
            ? $"{NodeGroups.WhyNoEligibleNode(job, context, open)}, and the next run is due"
            : null;
    }

    // A run that waits for its named nodes must not hold back the runs that other nodes could take.
    private static bool IsNamedRunInTheWay(JobState job, PlanningContext context, OpenExecution open)
    {
        // Behind a placed run, the later ones would wait anyway.
        if (job.Open.Any(other => other.Attempts.PlacedCount > 0))
            return false;
        if (job.Definition.Target.Independent || HasEligibleNode(open.Overrides))
            return false;
        if (open.Attempts.Unplaced.Any(attempt => MayStillReport(context, attempt)))
            return false;
        var skipsNextRun = job.Definition.Overlap == OverlapPolicy.Skip && Planning.HasRunToPlan(job, context.Now);
        return (skipsNextRun && HasEligibleNode(overrides: null)) || job.Open.Any(IsHeldBack);

        bool IsHeldBack(OpenExecution other) =>
            other.Due <= context.Now
            && other.Attempts.Unplaced.FirstOrDefault() is { } waiting
            && OverlapRules.GetPlacementConstraint(job, context, other, waiting.Id).BlockingExecution?.Id == open.Id
            && HasEligibleNode(other.Overrides);

        bool HasEligibleNode(RunOverrides? overrides) =>
            overrides is { Nodes: [_, ..] named }
                ? named.Any(name => NodeGroups.FindEligibleNode(job, context, name) is not null)
                : Targeting.GetEligibleNodes(job.Definition.EffectiveTarget, context.Nodes).Count > 0;
    }

    // Later due times replace this one if the misfire policy runs only one, or if too many wait for the node.
    private static bool IsSuperseded(JobState job, PlanningContext context, OpenExecution open, OpenAttempt attempt)
    {
        var runsOnlyLatest =
            FollowsMisfirePolicy(open)
            && job.Definition is { Target.Independent: true, Misfire.Policy: not CatchUp.All }
            && IsMissed();
        var max = runsOnlyLatest ? 1 : NodeGroups.GetMaxBacklog(open);
        return job.Open.Length > max && job.Open.Count(IsLaterAndDue) >= max;

        // A queued run was not missed, and a retry gets the wait of any other job's retry.
        bool IsMissed() =>
            attempt.Id.Number == 1
                ? !NodeQueues.WasQueued(job, attempt)
                : context.Now
                    >= GetOwnNodeWaitStart(context, job.Definition.EffectiveTarget, attempt, attempt.StartAt)
                        + PendingPlacement.GetNodeWaitTimeout(job, context);

        bool IsLaterAndDue(OpenExecution other) =>
            other.Due > open.Due
            && (other.IsScheduled || !runsOnlyLatest)
            && other.FindAttempt(new(other.Id, attempt.Id.Node, 1))?.StartAt <= context.Now;
    }
}
