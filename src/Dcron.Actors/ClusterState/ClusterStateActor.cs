using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// Base class for actors that persist cluster-wide state other than jobs, such as calendars and pauses. Each is a child
/// of the scheduler, with a supervisor that restarts it if its journal fails. Its writes are fenced by the term, like a
/// partition's.
/// </summary>
/// <param name="stateName">The persistence id, which is also used in log messages.</param>
/// <param name="schedulerFactsSource">The scheduler, for an actor that needs <see cref="Facts"/>. It waits for them before
/// <see cref="OnTermEntered"/>.</param>
internal abstract class ClusterStateActor(
    string stateName,
    long term,
    TimeProvider clock,
    IActorRef? schedulerFactsSource = null
) : JournaledActor(FindingCode.StateUnavailable)
{
    private SchedulerFacts? facts;

    public sealed override string PersistenceId => stateName;

    protected long Term => term;

    protected TimeProvider Clock { get; } = clock;

    /// <summary>Sends <see cref="Wake"/> to <see cref="TryHandleMessage"/>.</summary>
    protected WakeTimer Timer { get; } = new(clock, Context.Self);

    protected SchedulerFacts Facts =>
        facts
        ?? throw new InvalidOperationException(
            $"The actor of {stateName} has not subscribed to the scheduler's facts."
        );

    /// <summary>Called after recovery, once the actors of earlier terms are fenced off from the journal.</summary>
    protected abstract void OnTermEntered();

    /// <summary>Applies a journal entry or snapshot. Returns false for an unknown type.</summary>
    protected abstract bool TryApplyStoredEntry(object entry);

    /// <summary>Returns false if the message is not handled.</summary>
    protected abstract bool TryHandleMessage(object message);

    protected override void PostStop()
    {
        Timer.Dispose();
        base.PostStop();
    }

    protected sealed override void OnRecover(object message)
    {
        switch (message)
        {
            case TermEntered entered when entered.Term > term:
                throw CreateTermEndedException(entered.Term);
            case TermEntered:
                break;
            case RecoveryCompleted:
                Persist(new TermEntered(term), _ => EnterTermOrSubscribeToFacts());
                break;
            case SnapshotOffer { Snapshot: ClusterStateSnapshot { Term: var taken } } when taken > term:
                throw CreateTermEndedException(taken);
            case SnapshotOffer { Snapshot: ClusterStateSnapshot { State: var state } } when TryApplyStoredEntry(state):
                break;
            default:
                if (!TryApplyStoredEntry(message))
                    throw new InvalidOperationException(
                        $"Cluster state ({stateName}): unknown journal entry {message.GetType().FullName}. Was it written by a newer version?"
                    );
                break;
        }
    }

    private void EnterTermOrSubscribeToFacts()
    {
        ReportStreamState(null);
        if (schedulerFactsSource is null)
            OnTermEntered();
        else
            schedulerFactsSource.Tell(new SubscribeToFacts());
    }

    protected void SaveStateSnapshot(object state) => SaveSnapshot(new ClusterStateSnapshot(term, state));

    private InvalidOperationException CreateTermEndedException(long present) =>
        new($"Cluster state ({stateName}) belongs to term {present}; this scheduler's term {term} has ended.");

    // Old data can hold what a user has just deleted, such as a password in an alert's output.
    private void WarnThatOldDataStays(Exception cause, string failedAction) =>
        Log.Warning(
            cause,
            "Cluster state ({0}): could not {1}. Old data stays in the store until the next snapshot. Check the store.",
            stateName,
            failedAction
        );

    // Only the latest snapshot is kept: it is small and holds the entire state.
    protected sealed override void OnCommand(object message)
    {
        switch (message)
        {
            case SchedulerFacts m when facts is null:
                facts = m;
                Stash.UnstashAll();
                OnTermEntered();
                break;
            case SchedulerFacts m:
                facts = m;
                break;
            case var _ when schedulerFactsSource is not null && facts is null:
                Stash.Stash();
                break;
            case SaveSnapshotSuccess m:
                DeleteMessages(m.Metadata.SequenceNr - 1);
                DeleteSnapshots(new SnapshotSelectionCriteria(m.Metadata.SequenceNr - 1));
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
                break;
            default:
                if (!TryHandleMessage(message))
                    Unhandled(message);
                break;
        }
    }
}
