using Akka.Actor;
using Akka.Event;
using Dcron.Core.Executions;
using Dcron.Core.Executor;

namespace Dcron.Actors.Executor;

// The executor's part of a graceful shutdown. The Draining class enforces the timeouts.
internal sealed partial class ExecutorActor
{
    private static readonly TimeSpan GiveBackWithin = TimeSpan.FromSeconds(3);

    /// <summary>The final part of a drain, in which no per-node line starts. A restart still catches up on a gap of this length.</summary>
    private static readonly TimeSpan LinesStopFor = TimeSpan.FromSeconds(30);

    private PendingDrain? pendingDrain;
    private IActorRef? drainedTo;
    private bool isUnheard;
    private bool leavesCommands;
    private DateTimeOffset giveUpArmedAt;

    /// <summary>Running attempts that the drain does not wait for.</summary>
    private int LeftToSuccessor => leavesCommands ? runners.Shims!.Adoptable : 0;

    private bool IsLeftToSuccessor(AttemptId id) => leavesCommands && runners.Shims!.IsAdoptable(id);

    // No other node runs per-node lines, so one long run must not block them all for the whole drain timeout.
    private void OnStop(StopWork stop)
    {
        leavesCommands = stop != StopWork.Instance && MayLeaveCommands;
        List<AttemptId> awaited = peers.AreLocal && settings.DrainTimeout > LinesStopFor
            ? [.. ledger.Entries().Select(entry => entry.Id).Where(id => ledger.IsRunning(id) && !IsLeftToSuccessor(id))]
            : [];
        if (awaited.Count == 0)
        {
            Drain(stop, Sender);
            return;
        }

        pendingDrain = new PendingDrain(stop, Sender, awaited, clock.GetTimestamp());
        log.Info("Waiting for {0} running crontab lines to finish. Lines continue to start meanwhile.", awaited.Count);
    }

    private void Drain(StopWork stop, IActorRef asker)
    {
        (pendingDrain, drainedTo, isUnheard) = (null, asker, stop == StopWork.Unheard);
        giveUpArmedAt = clock.Now() + GiveBackWithin;
        var left = LeftToSuccessor;
        var others = ledger.Running - left;
        if (left > 0) log.Info("Running commands left for the next process of this node to adopt: {0}.", left);
        if (isUnheard) log.Info("This node is no longer in the cluster: terminating its {0} running attempts.", others);
        else if (peers.AreLocal) log.Info("Waiting for {0} running crontab lines to finish.", others);
        else log.Info("Draining: waiting for {0} running attempts to finish; returning {1} armed attempts to the scheduler.", others, ledger.Armed);
        scheduler.Tell(new DrainNotice(ledger.Term, self));
        ReportDrained();
    }

    // Also sent if the start ledger is unwritable and nothing can start. Otherwise attempts placed here would wait forever.
    private void SayIfNothingStarts(IActorRef to)
    {
        if (drainedTo is not null || !starts.MayStart) to.Tell(new DrainNotice(ledger.Term, self));
    }

    private void ReportDrained()
    {
        if (pendingDrain is { } pending && IsDue(pending))
        {
            Drain(pending.Stop, pending.Asker);
            return;
        }

        if (drainedTo is null || ledger.Running > LeftToSuccessor) return;
        // Wait for the scheduler to revoke the armed attempts, but not indefinitely, because there may be no scheduler.
        if (!isUnheard)
        {
            var isDoneWithArmed = ledger.Armed == 0 || clock.Now() >= giveUpArmedAt;
            if (!isDoneWithArmed || !AreResultsSettled()) return;
        }
        LeaveCommands();
        drainedTo.Tell(WorkStopped.Instance);
    }

    private bool IsDue(PendingDrain drain) =>
        !drain.Awaited.Exists(ledger.IsRunning) || clock.GetElapsedTime(drain.Since) >= settings.DrainTimeout - LinesStopFor;

    private bool AreResultsSettled() => ledger.Running == 0 ? ledger.IsQuiet : ledger.Entries().All(entry => entry.Phase != LedgerPhase.Finished);

    // Reports the last start, not the current time, because attempts that became due during the drain have not started either.
    private void TellStopTime()
    {
        drainedTo ??= ActorRefs.Nobody;
        Sender.Tell(lastStart);
    }

    private void EndAllWork()
    {
        running.CutOffAll(except: IsLeftToSuccessor);
        orphans.EndAll();
        if (ledger.Running <= LeftToSuccessor) LeaveCommands();
    }

    private void KillAllWork()
    {
        running.KillAll(except: IsLeftToSuccessor);
        LeaveCommands();
    }

    // Runs before the node leaves the cluster, so that the shims' fence timers start before the scheduler's return grace.
    private void LeaveCommands()
    {
        if (!leavesCommands) return;
        reports.FlushSettled();
        _ = runners.Shims!.DetachAsync();
    }

    private sealed record PendingDrain(StopWork Stop, IActorRef Asker, List<AttemptId> Awaited, long Since);
}
