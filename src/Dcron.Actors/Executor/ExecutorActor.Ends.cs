using Dcron.Core.Executions;

namespace Dcron.Actors.Executor;

// Stopping attempts early, on an order or by their job's overlap policy.
internal sealed partial class ExecutorActor
{
    // A node that may not start attempts must not stop others either. Overlap decisions do not depend on free slots.
    private bool MayDecide => drainedTo is null && lease.IsValid && starts.MayStart;

    private DateTimeOffset? NextDecision => MayDecide ? ledger.NextDecision : null;

    private void EndOverlapped()
    {
        if (!MayDecide) return;
        foreach (var overlapped in ledger.Decide(clock.Now())) End(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason);
    }

    private void End(AttemptId id, Outcome outcome, string reason)
    {
        orphans.End(id);
        if (ledger.IsRunning(id)) running.Stop(id, Outcome.Cancelled, reason);
        else if (ledger.FindArmed(id) is { } armed)
            Conclude(armed, new AttemptResult(outcome, null, reason, null, clock.Now()), "", 0);
    }
}
