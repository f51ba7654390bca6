using Akka.Actor;
using Akka.Pattern;

namespace Akka.Persistence.Etcd.Tests.Faults;

/// <summary>Persists events continuously. After a failed persist it stops, as Akka requires, and its supervisor
/// restarts it.</summary>
internal sealed class SteadyWriter : ReceivePersistentActor
{
    private const string WriteNext = "go";
    private readonly WriteLedger ledger;

    public SteadyWriter(string id, WriteLedger ledger)
    {
        PersistenceId = id;
        this.ledger = ledger;
        Recover<string>(_ => { });
        Recover<RecoveryCompleted>(_ => Self.Tell(WriteNext));
        Command<string>(_ => Write());
    }

    public override string PersistenceId { get; }

    public static Props Supervised(string id, WriteLedger ledger) =>
        BackoffSupervisor.Props(
            Backoff.OnStop(
                Props.Create(() => new SteadyWriter(id, ledger)),
                "writer",
                TimeSpan.FromMilliseconds(100),
                TimeSpan.FromMilliseconds(500),
                0.1,
                maxNrOfRetries: -1
            )
        );

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
        ledger.RecordFailure((string)@event, cause);

    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
        ledger.RecordFailure((string)@event, cause);

    // Recovery failures are expected in these tests, so do not log them.
    protected override void OnRecoveryFailure(Exception reason, object? message = null) { }

    private void Write()
    {
        var payload = Guid.NewGuid().ToString("N");
        ledger.RecordAttempt(PersistenceId, payload);
        Persist(payload, stored =>
        {
            ledger.Acknowledge(PersistenceId, stored);
            Self.Tell(WriteNext);
        });
    }
}
