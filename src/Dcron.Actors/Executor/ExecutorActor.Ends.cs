namespace Dcron.Actors.Executor;

// Stopping attempts early, on an order or by their job's overlap policy.
internal sealed partial class ExecutorActor
{
    // A node that may not start attempts must not stop others either. Overlap decisions do not depend on free slots.
    private bool CanStartAttempts => drainRequester is null && lease.IsValid && starts.MayStart;

    private DateTimeOffset? NextOverlapDecisionAt => CanStartAttempts ? ledger.NextOverlapDecision : null;

    private void ApplyOverlapPolicy()
    {
        if (!CanStartAttempts)
            return;
        foreach (var overlapped in ledger.DecideOverlaps(clock.Now()))
            StopAttempt(overlapped.Attempt.Id, overlapped.Outcome, overlapped.Reason);
    }

    private void StopAttempt(AttemptId id, Outcome outcome, string reason)
    {
        orphans.End(id);
        if (ledger.IsRunning(id))
            running.Stop(id, Outcome.Cancelled, reason);
        else if (ledger.FindArmed(id) is { } armed)
            FinishAttempt(armed, new AttemptResult(outcome, null, reason, null, clock.Now()), "", 0);
    }
}
