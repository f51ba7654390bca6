using Dcron.Core.Executions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>The rule for an execution that is to end: it is recorded first, so that a takeover repeats it and nothing is tried again.</summary>
internal static class Kills
{
    public static void Kill(Decision decision, ExecutionId id, string reason)
    {
        if (decision.State?.Find(id) is not { KillReason: null } open) return;
        decision.Emit(new JobEvent.ExecutionKilled(id.Job, decision.Now, id, reason));
        // Nobody holds these, so nobody has to be told.
        foreach (var attempt in open.Attempts.Where(a => a.Phase == AttemptPhase.Unplaced))
            Results.Finish(decision, attempt.Id, new AttemptResult(Outcome.Cancelled, null, reason, null, decision.Now));
    }
}
