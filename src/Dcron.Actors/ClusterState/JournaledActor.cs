namespace Dcron.Actors.ClusterState;

/// <summary>A persistent child of the scheduler. It reports why its journal stream fails, because its supervisor would
/// otherwise restart it forever unnoticed.</summary>
internal abstract class JournaledActor(FindingCode failureCode) : UntypedPersistentActor
{
    protected void ReportStreamState(Exception? failure) =>
        Context.System.EventStream.Publish(StatusPart.ForStream(PersistenceId, failureCode, failure));

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        // A timeout would replace the real cause, and a partition that is down is reported anyway.
        if (reason is not RecoveryTimedOutException || failureCode != FindingCode.JournalDown)
            ReportStreamState(reason);
        base.OnRecoveryFailure(reason, message);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        ReportStreamState(cause);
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
        ReportStreamState(cause);
        Context.Stop(Self);
    }
}
