using Dcron.Actors.Protocol;
using Dcron.Actors.Stores;

namespace Dcron.Actors.ClusterState;

/// <summary>What the scheduler's persistent actors share: recovery, fencing by term, the retention of snapshots and the
/// detection of a rollback. It reports why its stream fails, because its supervisor would otherwise restart it forever
/// unnoticed.</summary>
/// <param name="term">Null for an actor that belongs to no term yet.</param>
internal abstract class JournaledActor(long? term, FindingCode failureCode, TimeProvider clock) : UntypedPersistentActor
{
    private readonly StoreMemory memory = StoreMemory.For(Context.System);
    private readonly PendingPurges pendingPurges = new();
    private long replayedThrough;
    private SchedulerProblem? recoveryProblem;
    private bool isRecovered;

    protected TimeProvider Clock { get; } = clock;

    protected StoreGuard? Guard { get; set; } = term is null ? null : StoreMemory.For(Context.System).Guard;

    protected long LastSnapshotSequenceNr { get; private set; }

    /// <summary>Whether replayed entries follow missing ones. Releases before 0.5.0 kept writing after a rollback.</summary>
    protected bool FollowsGap { get; private set; }

    /// <summary>Applies a journal entry or snapshot. Returns false for an unknown type.</summary>
    protected abstract bool TryApplyStoredEntry(object entry);

    /// <summary>Called after recovery, once the actors of earlier terms are fenced off from the journal.</summary>
    protected abstract void OnRecovered();

    protected abstract void OnMessage(object message);

    protected virtual IEnumerable<(string Text, string Job)> DescribeChanges(object entry) =>
        ChangeDescriptions.ForClusterEntry(entry).Select(text => (text, ""));

    /// <summary>Replaces all stored data, which may hold a secret that a user has removed, by a snapshot. If that fails,
    /// the reply is a <see cref="JobReply.Refused"/>.</summary>
    protected void PurgeAndReply(Action saveSnapshot, IActorRef asker, object reply)
    {
        // A SQL journal only marks the last deleted entry and keeps its contents. So two harmless entries are written:
        // one to be marked, and one for the snapshot.
        var filler = new TermEntered(term!.Value);
        Persist(filler, _ => { });
        Persist(filler, _ =>
        {
            pendingPurges.Add(LastSequenceNr, asker, reply);
            saveSnapshot();
        });
    }

    protected virtual void ReportStreamState(SchedulerProblem? problem) =>
        Context.System.EventStream.Publish(
            StatusPart.ForProblems($"stream/{PersistenceId}", () => problem is null ? [] : [problem])
        );

    protected sealed override bool AroundReceive(Receive receive, object message)
    {
        switch (message)
        {
            case WriteMessageSuccess { Persistent: var entry }:
                Guard?.RecordWrite(PersistenceId, entry.SequenceNr, DescribeChanges(entry.Payload), Clock.Now());
                break;
            case LoadSnapshotFailed failed when IsRecovering:
                _ = ReloadAsync(new(Context.System), PersistenceId, failed)
                    .PipeTo(Self, failure: _ => new SnapshotReloaded(failed));
                return true;
            case SnapshotReloaded reloaded:
                if (reloaded.IsSpare)
                    recoveryProblem = StreamProblems.ForDamagedSnapshot(PersistenceId);
                return base.AroundReceive(receive, reloaded.Result);
        }

        return base.AroundReceive(receive, message);
    }

    protected sealed override void OnRecover(object message)
    {
        // A jump in sequence numbers before a TermEntered is no gap: the journal may have discarded the old writer's
        // entries.
        FollowsGap |= message is not (SnapshotOffer or TermEntered) && LastSequenceNr > replayedThrough + 1;
        if (replayedThrough == 0 && LastSequenceNr > 1 && message is not SnapshotOffer)
            recoveryProblem = StreamProblems.ForMissingSnapshot(PersistenceId);
        replayedThrough = LastSequenceNr;
        if (message is SnapshotOffer offer)
            (LastSnapshotSequenceNr, message) = (offer.Metadata.SequenceNr, offer.Snapshot);
        // Recovery from a later term's snapshot skips that term's TermEntered, so snapshots have a term too.
        var writtenIn = (message as TermEntered)?.Term
            ?? (message as ClusterStateSnapshot)?.Term
            ?? (message as PartitionSnapshot)?.Term;
        if (writtenIn > term)
        {
            Guard?.ReportLaterTerm();
            throw new InvalidOperationException(
                $"Stream {PersistenceId} belongs to term {writtenIn}; this scheduler's term {term} has ended."
            );
        }

        if (message is RecoveryCompleted)
            EnterTerm();
        else if (
            message is not TermEntered
            && !TryApplyStoredEntry((message as ClusterStateSnapshot)?.State ?? message)
        )
            throw new InvalidOperationException(
                $"Stream {PersistenceId}: unknown journal entry {message.GetType().FullName}. Was it written by a newer version?"
            );
    }

    protected sealed override void OnCommand(object message)
    {
        switch (message)
        {
            case SaveSnapshotSuccess m:
                TrimBefore(m.Metadata.SequenceNr);
                break;
            case SaveSnapshotFailure m:
                WarnThatOldDataStays(m.Cause, "save a snapshot");
                break;
            case DeleteMessagesFailure m:
                WarnThatOldDataStays(m.Cause, "delete old journal entries");
                break;
            case DeleteSnapshotsFailure m:
                WarnThatOldDataStays(m.Cause, "delete old snapshots");
                break;
            case DeleteMessagesSuccess or DeleteSnapshotsSuccess:
                pendingPurges.OnDeleted(message);
                break;
            case var _ when !isRecovered:
                break; // The actor is stopping, and must not write to a store that was rolled back.
            default:
                OnMessage(message);
                break;
        }
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        // A timeout would replace the real cause, and a partition that is down is reported anyway.
        if (reason is not RecoveryTimedOutException || failureCode != FindingCode.JournalDown)
            ReportStreamState(StreamProblems.ForRead(PersistenceId, failureCode, reason, message));
        base.OnRecoveryFailure(reason, message);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        ReportStreamState(StreamProblems.ForWrite(PersistenceId, failureCode, cause));
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    // The actor would wait forever for a rejected entry to be persisted, so restart it from the journal.
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        Log.Error(
            cause,
            "Stream {0}: the journal rejected entry {1}; restarting without it.",
            PersistenceId,
            sequenceNr
        );
        ReportStreamState(StreamProblems.ForWrite(PersistenceId, failureCode, cause));
        Context.Stop(Self);
    }

    // The latest snapshot is damaged only if it still fails after the store has answered another request.
    private static async Task<SnapshotReloaded> ReloadAsync(
        JournalReader reader,
        string stream,
        LoadSnapshotFailed failed
    )
    {
        if (StreamProblems.IsOutage(failed.Cause) || await reader.LoadSpareSnapshotAsync(stream) is not { } spare)
            return new(failed);
        return await reader.LoadSnapshotAsync(stream, SnapshotSelectionCriteria.Latest) is { } latest
            ? new(latest)
            : new(spare, IsSpare: true);
    }

    // The first write of a term fences the old scheduler, whose next write finds its sequence number taken.
    private void EnterTerm()
    {
        if (term is not { } own)
            Complete();
        else if (
            Guard?.VerifyPosition(PersistenceId, memory.Witness?.GetPosition(PersistenceId) ?? 0, LastSequenceNr)
            == false
        )
            Context.Stop(Self);
        else
            Persist(new TermEntered(own), _ => Complete());

        void Complete()
        {
            isRecovered = true;
            if (recoveryProblem is not null)
                Log.Warning("{0}. {1}", recoveryProblem.Cause, recoveryProblem.Remedy);
            ReportStreamState(recoveryProblem);
            OnRecovered();
        }
    }

    // Keeps two snapshots and the entries since the older one, so that a damaged newer snapshot loses nothing.
    private void TrimBefore(long saved)
    {
        var purges = LastSnapshotSequenceNr < pendingPurges.LatestSnapshotNr;
        var oldestKept = purges ? saved : LastSnapshotSequenceNr;
        // Some snapshot stores read a bound of 0 as no bound.
        if (oldestKept > 1 && LastSnapshotSequenceNr < saved)
        {
            DeleteMessages(purges ? saved - 1 : oldestKept);
            DeleteSnapshots(new SnapshotSelectionCriteria(oldestKept - 1));
        }

        LastSnapshotSequenceNr = Math.Max(LastSnapshotSequenceNr, saved);
    }

    private void WarnThatOldDataStays(Exception cause, string failedAction)
    {
        pendingPurges.FailAll(
            $"The data is no longer shown, but stays in the store: the scheduler could not {failedAction} of '{PersistenceId}'. "
                + "Read its log, repair the store, and repeat this."
        );
        Log.Warning(
            cause,
            "Stream {0}: could not {1}. Old data stays in the store until the next snapshot. Check the store.",
            PersistenceId,
            failedAction
        );
    }

    private sealed record SnapshotReloaded(object Result, bool IsSpare = false)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
