using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>
/// The rule for killing an execution. The kill is journaled first, so that it is resent after a failover and no retry
/// follows.
/// </summary>
internal static class Kills
{
    public static void Kill(Decision decision, ExecutionId id, string reason)
    {
        if (decision.State?.Find(id) is not { KillReason: null } open)
            return;
        decision.Emit(new JobEvent.ExecutionKilled(id.Job, decision.Now, id, reason));
        // No executor holds these attempts, so they can be cancelled directly.
        foreach (var attempt in open.Attempts.Where(a => a.Phase == AttemptPhase.Unplaced))
            Results.Finish(
                decision,
                attempt.Id,
                new AttemptResult(Outcome.Cancelled, null, reason, null, decision.Now)
            );
    }
}
