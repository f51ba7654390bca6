using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The rules for a run that a user requests, including a rerun of a past due time.</summary>
internal static class ManualRuns
{
    public static Decision Run(Decision decision, JobCommand.Run run, DateTimeOffset due)
    {
        // A rerun takes over from an execution that only waits for absent nodes. If it is refused, the wait continues.
        if (
            run.InPlaceOf is { } replaced
            && FindOpenRun(decision.Job, replaced) is { } open
            && open.Id.Suffix != run.Suffix
            && AbsentNodes.AreAllThatIsLeft(decision.Job, decision.Context, open)
        )
        {
            var dropped = open.Attempts.Unplaced.Select(a => a.Id.Node).Except(run.Overrides.Nodes).ToList();
            if (!run.Overrides.Nodes.IsEmpty && dropped.Count > 0)
                return decision.WithReply(
                    new JobReply.Refused(
                        $"{open.Id} still waits for {NameList.Summarize(dropped)}; name those nodes too, or use 'dcron rerun'"
                    )
                );
            // Clients cannot see which execution an unfinished rerun replaces.
            if (open is { IsManual: true, InPlaceOf: { } original })
                run = run with { InPlaceOf = replaced with { Suffix = original } };
            var takeover = new Decision(decision.Job, decision.Context);
            AbsentNodes.StopWaiting(takeover, open);
            if (takeover.State is { Deleted: false })
                return Start(takeover, run, due).Reply is JobReply.Refused refused
                    ? decision.WithReply(refused)
                    : takeover;
        }

        return Start(decision, run, due);
    }

    private static Decision Start(Decision decision, JobCommand.Run run, DateTimeOffset due)
    {
        var job = decision.Job;
        if (GetReplyForRepeatedRun(job, run) is { } known)
            return decision.WithReply(known);
        if (!run.Force && RunawayGuard.EnforceLimitOnRequestedRun(decision) is { } runaway)
            return decision.WithReply(new JobReply.Refused(runaway));
        if (WhyRunRefused(job, run, decision.Context) is { } reason)
            return decision.WithReply(new JobReply.Refused(reason));

        var id = new ExecutionId(job.Name, due, run.Suffix);
        var context = decision.Context;
        var nodes = job.Definition.IsLocal
            ?
            [
                .. Placement
                    .ChooseNodes(job, context, id)
                    .Select(n => n with { Incarnation = Incarnation.LocalPlanner }),
            ]
            : OverlapRules.ChooseNodes(job, context, id, run.Force);
        if (GetNamedNodes(job, run) is [_, ..] named)
        {
            // The rules for unplaced attempts handle absent nodes, and other executions on other nodes.
            var connected = Placement.GetNamedNodes(job, context, named);
            var isFree =
                job.Open.IsEmpty
                || job.Definition.Overlap == OverlapPolicy.Allow
                || nodes?.SequenceEqual(connected) == true;
            nodes = nodes is not null && isFree && connected.Count == named.Length ? connected : null;
        }

        if (nodes is { Count: 0 } && !(job.Definition.Target.Wait > TimeSpan.Zero))
        {
            var noNode = Targeting.WhyNoEligibleNode(job.Definition.EffectiveTarget, context.Nodes);
            return decision.WithReply(new JobReply.Refused(noNode));
        }

        if (nodes is { Count: > 0 } && !context.Slots.HasConcurrencyLimit(job.Definition))
        {
            NodeGroups.Open(decision, CreateRunPlannedEvent(job, context, id, run, nodes), context.Now);
            if (job.Definition.Target.Independent)
                QueueLaterRunsBehind(decision, run);
            return decision.WithReply(new JobReply.RunAccepted(id));
        }

        var unplaced = CreateRunPlannedEvent(job, context, id, run, [PendingPlacement.PlaceholderNode]);
        PendingPlacement.PlanUnplacedExecution(decision, unplaced);
        var isQueuedByExecutor = OverlapRules.IsEnforcedByExecutor(job.Definition) && run.Overrides.Nodes.IsEmpty;
        if (nodes is null && !isQueuedByExecutor)
            QueueLaterRunsBehind(decision, run);
        else
            Planning.PlanDueTimes(decision);
        return decision.WithReply(new JobReply.RunAccepted(id));
    }

    // Attempts that are armed for later would overlap the run, so they are revoked and placed again after it.
    private static void QueueLaterRunsBehind(Decision decision, JobCommand.Run run)
    {
        if (!run.Force && decision.Job.Definition is not { Overlap: OverlapPolicy.Allow, PauseAfterFailures: 0 })
            JobDecisions.RevokeExecutions(decision, o => o.Due > decision.Now, "a run by hand comes before it");
        Planning.PlanDueTimes(decision);
    }

    // A per-node line has only one node, so there is nothing to restrict.
    private static ImmutableArray<string> GetNamedNodes(JobState job, JobCommand.Run run) =>
        job.Definition.IsLocal ? [] : [.. run.Overrides.Nodes.Distinct()];

    private static string? WhyNodesRefused(JobState job, JobCommand.Run run, PlanningContext context)
    {
        var named = run.Overrides.Nodes.Distinct().ToList();
        if (named.Count > job.Definition.Target.Nodes)
            return $"{named.Count} nodes were named, but target.nodes is {job.Definition.Target.Nodes}; start a run for each";
        var unavailable = named.FindAll(name => NodeGroups.FindEligibleNode(job, context, name) is null);
        if (unavailable.Count == 0)
            return null;
        var foreign = unavailable.Except(NodeGroups.GetAbsentNodes(job, context).Select(node => node.Name)).ToList();
        // A rerun names the nodes that failed, some of which may have been retired since.
        if (foreign.Count == named.Count || (foreign.Count > 0 && run.InPlaceOf is null))
            return $"the job cannot run on {NameList.Summarize(foreign)} (unknown, drained or outside its target); check 'dcron node list'";
        return unavailable.Count == named.Count && !(job.Definition.Target.Wait > TimeSpan.Zero)
            ? $"no named node is connected ({NameList.Summarize(named)}); try again when one has returned"
            : null;
    }

    private static JobEvent.ExecutionPlanned CreateRunPlannedEvent(
        JobState job,
        PlanningContext context,
        ExecutionId id,
        JobCommand.Run run,
        IReadOnlyList<NodeInfo> nodes
    )
    {
        var overrides = run.Overrides with { Nodes = GetNamedNodes(job, run) };
        var trigger = run.InPlaceOf is null ? Trigger.Manual : Trigger.Backfill;
        return Planning.CreatePlannedEvent(job, context.Now, id, trigger, nodes, context.Now) with
        {
            ReplacedSuffix = GetReplacedExecutionSuffix(run),
            IgnoresOverlapPolicy = run.Force,
            Overrides = overrides.IsEmpty ? null : overrides.WithSecretInputsFromJob(job.Definition),
            RequestedBy = run.By,
        };
    }

    private static string? GetReplacedExecutionSuffix(JobCommand.Run run) =>
        run.InPlaceOf is { } replaced ? replaced.Suffix ?? "" : null;

    // The client chooses the suffix as an idempotency key, so a repeat, even hours later, refers to the same run.
    private static JobReply? GetReplyForRepeatedRun(JobState job, JobCommand.Run run)
    {
        foreach (var recent in job.RecentRuns)
        {
            if (recent.Execution.Suffix != run.Suffix)
                continue;
            if (
                recent.Fingerprint
                == RecentRun.ComputeFingerprint(run.Force, run.Overrides, GetReplacedExecutionSuffix(run))
            )
                return new JobReply.RunAccepted(recent.Execution);
            var conflict = $"this idempotency key was already used for {recent.Execution} with a different request";
            return new JobReply.Refused($"{conflict}; use another key");
        }

        foreach (var open in job.Open)
            if (open.Id.Suffix == run.Suffix)
                return new JobReply.RunAccepted(open.Id);
        foreach (var last in job.Last)
            if (last.Execution.Suffix == run.Suffix)
                return new JobReply.RunAccepted(last.Execution);
        return null;
    }

    private static string? WhyRunRefused(JobState job, JobCommand.Run run, PlanningContext context)
    {
        if (AttemptResultRules.IsRevokingForChange(job))
            return "a change of the job is still being made known to its nodes; try again in a moment";
        if (InputRules.WhyInvalid(job.Definition.Inputs, run.Overrides.Environment) is { } inputs)
            return inputs;
        if (run.Overrides.WhyNotApplicable(job.Definition.Work) is { } kind)
            return kind;
        if (run.InPlaceOf is { } replaced && WhyNotReplaceable(job, replaced, context) is { } place)
            return place;
        if (WhyNodesRefused(job, run, context) is { } nodes)
            return nodes;
        if (run.Force)
            return null;
        if (OverlapRules.IsBacklogFull(job))
            return $"{job.Open.Length} executions of the job are open, and no more may wait; "
                + "kill some, or force the run";
        if (job.Definition is not { Overlap: OverlapPolicy.Skip, Target.Independent: false } || job.Open.IsEmpty)
            return null;
        if (job.Open.FirstOrDefault(o => o.Due <= context.Now) is { } open)
            return $"{open.Id} is still running or queued, and the job's overlap policy is skip; "
                + "wait for it to finish, or force the run";
        // The manual run would go to another executor than the armed attempt, so no executor could prevent the two from
        // overlapping.
        return OverlapRules.IsEnforcedByExecutor(job.Definition) && OverlapRules.MustPlanAtDueTime(job, context)
            ? $"{job.Open[0].Id} is armed on a node that no longer accepts work, and the job's overlap policy is skip; "
                + "retry after it, or force the run"
            : null;
    }

    public static string? WhyNotReplaceable(JobState job, ExecutionId replaced, PlanningContext context)
    {
        if (replaced.Job != job.Name)
            return $"{replaced} is not an execution of job '{job.Name}'";
        if (replaced.Due > context.Now)
            return $"{replaced} is not due yet and cannot be replaced; wait, or start a regular manual run";
        return FindOpenRun(job, replaced) is { } open
            ? $"{open.Id} is still running or queued; wait for it to finish, or kill it"
            : null;
    }

    // The execution itself, or an earlier rerun of it.
    private static OpenExecution? FindOpenRun(JobState job, ExecutionId id) =>
        job.Open.FirstOrDefault(open => open.Due == id.Due && (open.Id == id || open.InPlaceOf == id.Suffix));
}
