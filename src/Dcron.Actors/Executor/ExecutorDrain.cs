using Dcron.Actors.Executor.Starts;
using Dcron.Actors.Nodes;
using Dcron.Actors.Settings;

namespace Dcron.Actors.Executor;

/// <summary>The executor's part of a graceful shutdown, whose timeouts <see cref="ShutdownDrain"/> enforces.</summary>
internal sealed class ExecutorDrain(
    ExecutorLedger ledger,
    StartLedger startLedger,
    RunningWork runningWork,
    OrphanMonitor orphans,
    ExecutorReports reports,
    WorkAdopter adopter,
    SchedulerConnection connection,
    RunnerSet runners,
    IPeers peers,
    DcronSettings settings,
    TimeProvider clock,
    ILoggingAdapter log
)
{
    private static readonly TimeSpan RevocationTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The final part of a drain, in which no per-node line starts. After a restart, due times missed in a gap
    /// this short still run.</summary>
    private static readonly TimeSpan NoStartWindow = TimeSpan.FromSeconds(30);

    private TimeSpan timeout = settings.DrainTimeout;
    private PendingDrain? pendingDrain;
    private IActorRef? drainRequester;
    private bool isDowned;
    private bool handsOverCommands;
    private DateTimeOffset revocationDeadline;

    public bool IsDraining => drainRequester is not null;

    /// <summary>Running attempts that the drain does not wait for.</summary>
    private int HandedOverAttemptCount => handsOverCommands ? runners.Shims!.AdoptableCommandCount : 0;

    public bool IsHandedOverToNextProcess(AttemptId id) => handsOverCommands && runners.Shims!.IsAdoptable(id);

    public void LimitTimeout(TimeSpan timeLeft) => timeout = timeLeft;

    // Per-node lines keep starting while running ones finish. No other node runs them, so one long run must not block
    // them all for the whole drain timeout.
    public void RequestDrain(StopWork stop, IActorRef asker)
    {
        handsOverCommands = stop != StopWork.Instance && adopter.CanHandOverCommands;
        bool IsAwaited(AttemptId id) => ledger.IsRunning(id) && !IsHandedOverToNextProcess(id);
        List<AttemptId> awaited = [];
        if (!IsDraining && peers.IsLocalPlannerOnly && timeout > NoStartWindow)
            awaited.AddRange(ledger.GetEntries().Select(entry => entry.Id).Where(IsAwaited));
        if (awaited.Count == 0)
        {
            StartDraining(stop, asker);
            return;
        }

        pendingDrain = new PendingDrain(stop, asker, awaited, clock.GetTimestamp());
        log.Info("Running crontab lines to wait for: {0}. Lines continue to start meanwhile.", awaited.Count);
    }

    private void StartDraining(StopWork stop, IActorRef asker)
    {
        pendingDrain = null;
        drainRequester = asker;
        isDowned = stop == StopWork.AfterDowning;
        revocationDeadline = clock.Now() + RevocationTimeout;
        var left = HandedOverAttemptCount;
        var others = ledger.RunningCount - left;
        if (left > 0)
            log.Info("Running commands left for the next process of this node to adopt: {0}.", left);
        if (isDowned)
            log.Info(
                "This node is no longer in the cluster: terminating its {0}.",
                DisplayText.Pluralize(others, "running attempt")
            );
        else if (peers.IsLocalPlannerOnly)
            log.Info("Running crontab lines to wait for, besides the attempts of cluster jobs: {0}.", others);
        else
            log.Info(
                "Draining: waiting for {0} to finish; returning {1} to the scheduler.",
                DisplayText.Pluralize(others, "running attempt"),
                DisplayText.Pluralize(ledger.ArmedCount, "armed attempt")
            );
        connection.SendDrainNotice();
        AdvanceDrain();
    }

    // The drain notice is also sent if the start ledger is unwritable and nothing can start. Otherwise attempts placed
    // on this node would wait forever.
    public void SendDrainNoticeIfNeeded()
    {
        if (IsDraining || !startLedger.MayStartAttempts)
            connection.SendDrainNotice();
    }

    public void AdvanceDrain()
    {
        if (pendingDrain is { } pending && IsPendingDrainDue(pending))
        {
            StartDraining(pending.Request, pending.Requester);
            return;
        }

        if (drainRequester is null || ledger.RunningCount > HandedOverAttemptCount)
            return;
        // Wait for the scheduler to revoke the armed attempts, but not indefinitely, because there may be no scheduler.
        if (!isDowned)
        {
            var isDoneWithArmed = ledger.ArmedCount == 0 || clock.Now() >= revocationDeadline;
            if (!isDoneWithArmed || !AreResultsAcknowledged())
                return;
        }
        HandOverCommands();
        drainRequester.Tell(WorkStopped.Instance);
    }

    private bool IsPendingDrainDue(PendingDrain drain) =>
        !drain.AwaitedAttempts.Exists(ledger.IsRunning)
        || clock.GetElapsedTime(drain.RequestTimestamp) >= timeout - NoStartWindow;

    private bool AreResultsAcknowledged() =>
        ledger.RunningCount == 0
            ? ledger.IsIdle
            : ledger.GetEntries().All(entry => entry.Phase != LedgerPhase.Finished);

    /// <summary>Prevents further starts, even if no drain was requested.</summary>
    public void BlockStarts() => drainRequester ??= ActorRefs.Nobody;

    public void TerminateAllWork()
    {
        runningWork.StopAllAsLost(except: IsHandedOverToNextProcess);
        orphans.TerminateAll();
        if (ledger.RunningCount <= HandedOverAttemptCount)
            HandOverCommands();
    }

    public void KillAllWork()
    {
        runningWork.KillAll(except: IsHandedOverToNextProcess);
        HandOverCommands();
    }

    // Detaches the shims before the node leaves the cluster. Their timers for stopping unadopted commands then start
    // before the scheduler begins its wait for the node to return.
    private void HandOverCommands()
    {
        if (!handsOverCommands)
            return;
        reports.FlushAcknowledgedAttempts();
        _ = runners.Shims!.DetachAsync();
    }

    private sealed record PendingDrain(
        StopWork Request,
        IActorRef Requester,
        List<AttemptId> AwaitedAttempts,
        long RequestTimestamp
    );
}
