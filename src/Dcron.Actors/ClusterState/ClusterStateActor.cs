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
) : JournaledActor(term, FindingCode.StateUnavailable, clock)
{
    private SchedulerFacts? facts;

    public sealed override string PersistenceId => stateName;

    protected long Term { get; } = term;

    /// <inheritdoc cref="StoreState.Epoch"/>
    protected long StoreEpoch => Guard?.Term.Epoch ?? 0;

    /// <summary>Sends <see cref="Wake"/> to <see cref="TryHandleMessage"/>.</summary>
    protected WakeTimer Timer { get; } = new(clock, Context.Self);

    protected SchedulerFacts Facts =>
        facts
        ?? throw new InvalidOperationException(
            $"The actor of {stateName} has not subscribed to the scheduler's facts."
        );

    /// <summary>Called after recovery, once the actors of earlier terms are fenced off from the journal.</summary>
    protected abstract void OnTermEntered();

    protected virtual void OnFactsChanged(SchedulerFacts before) { }

    /// <summary>Returns false if the message is not handled.</summary>
    protected abstract bool TryHandleMessage(object message);

    protected override void PostStop()
    {
        Timer.Dispose();
        base.PostStop();
    }

    protected sealed override void OnRecovered()
    {
        if (schedulerFactsSource is null)
            OnTermEntered();
        else
            schedulerFactsSource.Tell(new SubscribeToFacts());
    }

    protected void SaveStateSnapshot(object state) => SaveSnapshot(new ClusterStateSnapshot(Term, state));

    protected sealed override void OnMessage(object message)
    {
        switch (message)
        {
            case SchedulerFacts m when facts is null:
                facts = m;
                Stash.UnstashAll();
                OnTermEntered();
                break;
            case SchedulerFacts m:
                var before = Facts;
                facts = m;
                OnFactsChanged(before);
                break;
            case var _ when schedulerFactsSource is not null && facts is null:
                Stash.Stash();
                break;
            default:
                if (!TryHandleMessage(message))
                    Unhandled(message);
                break;
        }
    }
}
