namespace Dcron.Actors.Scheduler.Partitions;

// Reconciles an executor's ledger with the attempts planned on it.
internal sealed partial class PartitionRound
{
    private void Reconcile(JobState job, OpenAttempt attempt, LedgerEntry? entry)
    {
        var open = job.Find(attempt.Id.Execution)!;
        if (entry is { Phase: LedgerPhase.Running, StartedAt: { } at })
        {
            partition.Started[attempt.Id] = at;
            partition.Feed.MarkChanged(job.Name);
        }

        if (entry is not null)
            Effects.SendKillIfKilled(partition, open, attempt);
        switch (attempt.Phase, entry?.Phase)
        {
            case (AttemptPhase.Armed, null):
                ApplyToAttempt(attempt.Id, d =>
                {
                    if (Results.TryPrepareRearm(d, attempt))
                        Effects.ArmAgain(partition, job, open, attempt);
                });
                break;
            case (AttemptPhase.Revoking, null):
                ApplyToAttempt(attempt.Id, d => Results.HandleDisarmed(d, attempt.Id));
                break;
            case (AttemptPhase.Revoking, LedgerPhase.Armed):
                Effects.SendDisarm(partition, attempt);
                Revoked = true;
                break;
            case (AttemptPhase.Revoking, _):
                ApplyToAttempt(attempt.Id, d => Results.HandleRevocationRefused(d, attempt.Id));
                break;
        }
    }

    // Disarms attempts that an earlier scheduler abandoned. This must precede any arm order, because the same attempt
    // may be planned again.
    private void DisarmForgotten(NodeReady ready)
    {
        foreach (var entry in ready.Entries.Where(e => e.Phase == LedgerPhase.Armed))
        {
            var open = partition.Jobs.Find(entry.Id.Execution.Job)?.Find(entry.Id.Execution);
            if (
                open is null
                || !open.Attempts.Any(a => a.Id == entry.Id && a.On == ready.Node.Incarnation && !a.IsFinished)
            )
                partition.Nodes.QueueOrder(ready.Node.Incarnation, new Order.Disarm(entry.Id, 0));
        }
    }
}
