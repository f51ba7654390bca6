using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The rule for killing an execution. The kill is journaled first, so that it is resent after a failover and
/// no retry follows.</summary>
internal static class Kills
{
    public static Decision HandleCommand(Decision decision, JobCommand.Kill kill)
    {
        if (decision.State?.FindOpenExecution(kill.Execution) is not { } open)
            return decision.WithReply(new JobReply.NotFound(kill.Job));
        // The caller's labels were checked against the current job of this name, not the deleted one that started this
        // execution.
        if (kill.Caller is { IsLimitedToLabels: true } && decision.Job.BelongsToDeletedJob(open))
            return decision.WithReply(new JobReply.NotFound(kill.Job));
        Kill(decision, kill.Execution, kill.Reason);
        var nodes = open
            .Attempts.Where(a => a.Phase is AttemptPhase.Armed or AttemptPhase.Revoking)
            .Select(a => a.Id.Node);
        decision.WithReply(new JobReply.KillAccepted(kill.Execution, [.. nodes.Distinct()]));
        Planning.PlanDueTimes(decision);
        return decision;
    }

    /// <param name="node">Empty for all nodes.</param>
    public static void Kill(Decision decision, ExecutionId id, string reason, string node = "")
    {
        if (decision.State?.FindOpenExecution(id) is not { } open || open.GetKillReason(node) is not null)
            return;
        decision.Emit(new JobEvent.ExecutionKilled(id.Job, decision.Now, id, reason) { Node = node });
        // No executor holds these attempts, so they can be cancelled directly.
        var cancelled = new AttemptResult(Outcome.Cancelled, null, reason, null, decision.Now);
        var attempts = node.Length == 0 ? open.Attempts : open.Attempts.OnNode(node);
        foreach (var attempt in attempts.Where(a => a.Phase == AttemptPhase.Unplaced))
            AttemptResultRules.FinishAttempt(decision, attempt.Id, cancelled);
    }
}
