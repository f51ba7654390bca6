using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;

namespace Dcron.Actors.ClusterState;

/// <summary>
/// Keeps what holds for the whole cluster beside the jobs, as calendars and pauses; a child of the scheduler, behind a supervisor that
/// starts it again when its journal fails. Its writes are fenced by the term, as those of a partition are.
/// </summary>
/// <param name="what">Its id in the journal, and its name in the log.</param>
/// <param name="factsFrom">The scheduler, for an actor that needs <see cref="Facts"/>. It waits for them before <see cref="Enter"/>.</param>
internal abstract class ClusterStateActor(string what, long term, TimeProvider clock, IActorRef? factsFrom = null) : UntypedPersistentActor
{
    private SchedulerFacts? facts;

    public sealed override string PersistenceId => what;

    protected long Term => term;

    protected TimeProvider Clock { get; } = clock;

    /// <summary>Sends <see cref="Wake"/> to <see cref="Take"/>.</summary>
    protected WakeTimer Timer { get; } = new(clock, Context.Self);

    protected SchedulerFacts Facts => facts ?? throw new InvalidOperationException($"The actor of {what} has not subscribed to the scheduler's facts.");

    /// <summary>Its journal has been read, and no keeper of an earlier term can write any more.</summary>
    protected abstract void Enter();

    /// <summary>Takes an entry of the journal or a snapshot. False: it is none of this keeper's.</summary>
    protected abstract bool Recover(object entry);

    /// <summary>False: it takes no such message.</summary>
    protected abstract bool Take(object message);

    protected override void PostStop()
    {
        Timer.Dispose();
        base.PostStop();
    }

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        Log.Error(cause, "Cluster state ({0}): the journal rejected entry {1}; restarting without it.", what, sequenceNr);
        Context.Stop(Self);
    }

    protected sealed override void OnRecover(object message)
    {
        switch (message)
        {
            case TermEntered entered when entered.Term > term: throw IsOver(entered.Term);
            case TermEntered: break;
            case RecoveryCompleted: Persist(new TermEntered(term), _ => Begin()); break;
            case SnapshotOffer { Snapshot: ClusterStateSnapshot { Term: var taken } } when taken > term: throw IsOver(taken);
            case SnapshotOffer { Snapshot: ClusterStateSnapshot { State: var state } } when Recover(state): break;
            default:
                if (!Recover(message))
                    throw new InvalidOperationException(
                        $"Cluster state ({what}): unknown journal entry {message.GetType().FullName}. Was it written by a newer version?");
                break;
        }
    }

    private void Begin()
    {
        if (factsFrom is null) Enter();
        else factsFrom.Tell(new SubscribeToFacts());
    }

    /// <summary>Everything it holds, as one entry.</summary>
    protected void SaveState(object state) => SaveSnapshot(new ClusterStateSnapshot(term, state));

    private InvalidOperationException IsOver(long present) =>
        new($"Cluster state ({what}) belongs to term {present}; this scheduler's term {term} has ended.");

    // One snapshot is all there is to keep: it holds everything, and is small.
    protected sealed override void OnCommand(object message)
    {
        switch (message)
        {
            case SchedulerFacts m when facts is null: facts = m; Stash.UnstashAll(); Enter(); break;
            case SchedulerFacts m: facts = m; break;
            case var _ when factsFrom is not null && facts is null: Stash.Stash(); break;
            case SaveSnapshotSuccess m: DeleteMessages(m.Metadata.SequenceNr - 1); DeleteSnapshots(new SnapshotSelectionCriteria(m.Metadata.SequenceNr - 1)); break;
            case SaveSnapshotFailure m: Log.Warning(m.Cause, "Cluster state ({0}): could not save a snapshot; recovery will replay the journal.", what); break;
            case DeleteMessagesSuccess or DeleteMessagesFailure or DeleteSnapshotsSuccess or DeleteSnapshotsFailure: break;
            default:
                if (!Take(message)) Unhandled(message);
                break;
        }
    }
}
