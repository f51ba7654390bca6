using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;
using Dcron.Core.Nodes;

namespace Dcron.Core.Rules;

/// <summary>The rules for a job's own pause and for pause rules, which cover a label or all jobs. A job has one pause
/// at a time, and its own takes precedence. When a pause ends, the job resumes only if no other applies.</summary>
public static class Pauses
{
    internal static Decision Pause(Decision decision, JobCommand.Pause command)
    {
        var job = decision.Job;
        var same =
            job.Pause is { Rule: null } own
            && own.Reason == command.Reason
            && own.By == command.By
            && own.Until == command.Until;
        if (same)
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        if (command.OnlyExtends && WhyExistingPauseIsKept(job.Pause, command.Until) is { } kept)
            return decision.WithReply(new JobReply.Refused(kept));
        var paused = new JobEvent.Paused(job.Name, decision.Now, command.Reason)
        {
            By = command.By,
            Until = command.Until,
            ByAdministrator = command.Caller?.HasRight(Right.Administer) == true,
        };
        PlanDueExecutionsThenPause(decision, paused);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    /// <summary>Why a bulk pause that ends at <paramref name="until"/> leaves the existing pause in place. Null if the
    /// bulk pause replaces it.</summary>
    public static string? WhyExistingPauseIsKept(Pause? present, DateTimeOffset? until)
    {
        if (present?.LastsAtLeastUntil(until) != true)
            return null;
        var end = present.Until is { } at ? $"until {Instants.Format(at)}" : "indefinitely";
        return $"it is already paused {end}{(present.Reason.Length > 0 ? $" ({present.Reason})" : "")}";
    }

    /// <summary>Pauses a job that is being saved, if requested and not already paused.</summary>
    internal static void ApplyRequestedPause(Decision decision, Pause? asked)
    {
        if (asked is null || asked.Until <= decision.Now || decision.State is not { Deleted: false, Pause: null } job)
            return;
        var paused = new JobEvent.Paused(job.Name, decision.Now, asked.Reason)
        {
            By = asked.By,
            Until = asked.Until,
            ByAdministrator = asked.ByAdministrator,
        };
        PlanDueExecutionsThenPause(decision, paused);
    }

    /// <summary>A new machine with the same name must not inherit the pause.</summary>
    public static void ForgetNode(Decision decision, string node) =>
        decision.Emit(new JobEvent.NodeFailuresReset(decision.Job.Name, decision.Now, node));

    internal static Decision Resume(Decision decision, bool skipsMissed = false)
    {
        var job = decision.Job;
        if (job.Pause is null && NodeFailures.IsAnyNodePaused(job))
        {
            Planning.PlanDueTimes(decision.Emit(new JobEvent.Resumed(job.Name, decision.Now)));
            return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
        }

        if (job.Pause is null)
            return decision.WithReply(new JobReply.Accepted(JobChange.None, job.Revision, []));
        if (decision.Context.PauseRules.FindFor(job.Definition) is { } rule)
        {
            var command = rule.Label is { } label ? $"dcron job resume --label {label}" : "dcron cluster resume";
            var why =
                $"job '{job.Name}' is held by the pause of {rule.ScopeDescription} (rule {rule.Id}); lift that first, with '{command}'";
            return decision.WithReply(new JobReply.Refused(why));
        }

        ResumeAndHandleMisfires(decision, skipsMissed);
        return decision.WithReply(new JobReply.Accepted(JobChange.Updated, job.Revision, []));
    }

    /// <summary>Applies the pause rules to a job, after the rules or the job have changed.</summary>
    public static void ApplyPauseRules(Decision decision)
    {
        if (decision.State is not { Deleted: false } job)
            return;
        if (job.Pause is { Rule: null })
            return;
        if (decision.Context.PauseRules.FindFor(job.Definition) is { } rule)
        {
            var held = CreateRulePausedEvent(decision, rule);
            if (
                job.Pause is not { } now
                || now.Rule != held.Rule
                || now.Reason != held.Reason
                || now.By != held.By
                || now.Until != held.Until
            )
                PlanDueExecutionsThenPause(decision, held);
        }
        else if (job.Pause is not null)
            ResumeAndHandleMisfires(decision);
    }

    /// <summary>Ends the job's own pause if it has expired. Pause rules expire elsewhere.</summary>
    internal static void EndIfExpired(Decision decision)
    {
        if (decision.Job.Pause is not { Rule: null, Until: { } until } || decision.Now < until)
            return;
        if (decision.Context.PauseRules.FindFor(decision.Job.Definition) is { } rule)
            decision.Emit(CreateRulePausedEvent(decision, rule));
        else
            ResumeAndHandleMisfires(decision);
    }

    internal static JobEvent.Paused CreateRulePausedEvent(Decision decision, PauseRule rule) =>
        new(decision.Job.Name, decision.Now, rule.Reason)
        {
            By = rule.By,
            Until = rule.Until,
            Rule = rule.Id,
        };

    private static void PlanDueExecutionsThenPause(Decision decision, JobEvent.Paused paused)
    {
        // A pause does not stop executions that were already due.
        if (decision.Job.Pause is null)
            Planning.PlanPastDueTimes(decision);
        // Planning may have paused the job automatically, and a pause rule must not replace that pause.
        if (decision.State is { Deleted: false } job && (paused.Rule is null || job.Pause is not { Rule: null }))
            PauseAndRevokeAttempts(decision, paused);
    }

    internal static void PauseAndRevokeAttempts(Decision decision, JobEvent.Paused paused)
    {
        decision.Emit(paused);
        JobDecisions.RevokeExecutions(decision, o => o.StopsWithPause, "the job was paused");
    }

    private static void ResumeAndHandleMisfires(Decision decision, bool skipsMissed = false)
    {
        var job = decision.Job;
        decision.Emit(new JobEvent.Resumed(job.Name, decision.Now));
        var cause = $"the job was paused from {Instants.Format(job.Pause!.At)}";
        if (job.Pause is { Reason: Drain.LinePauseReason, By: "" })
            cause += " by a drain of its node";
        var policy = skipsMissed ? job.Definition.Misfire with { Policy = CatchUp.Skip } : job.Definition.Misfire;
        Joins.ApplyMisfirePolicyAfterPause(decision, policy, cause);
        // Skip the missed due times now. A pending revocation would defer planning, and the later planning would apply
        // the job's own misfire policy instead of skipping them.
        if (skipsMissed)
            Misfires.SkipPausedDueTimes(decision, Misfires.FormatSkipReason(policy, cause));
        if (decision.Job.IsRevoking || Misfires.TryApplyPolicyAfterPause(decision, cause))
            Planning.PlanDueTimes(decision, cause);
    }
}
