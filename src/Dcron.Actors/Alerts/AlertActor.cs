using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Core.Alerts;
using Dcron.Core.Backups;
using Dcron.Core.Health;

namespace Dcron.Actors.Alerts;

/// <summary>Owns the alert state and sends notifications. The scheduler runs it even without channels. An alert is journaled with the incident that it opens or resolves, and each delivery attempt is journaled before it is made. After a crash, the next instance re-evaluates all jobs and sends pending notifications.</summary>
/// <param name="since">The start of the term. If there is no alert state yet, earlier events raise no alerts.</param>
internal sealed class AlertActor(long term, DateTimeOffset since, PartitionAlertFacts partitions, Alerting alerting, TimeProvider clock)
    : ClusterStateActor("alerts", term, clock)
{
    private const int SnapshotEvery = 200;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1), RemindersEvery = TimeSpan.FromSeconds(5);

    private readonly AlertState book = new("scheduler");
    private readonly HashSet<string> underWay = [];
    private readonly List<Action> forLookout = [];
    private readonly CancellationTokenSource life = new();
    private readonly AlertMeters meters = new();
    private readonly AlertEvaluator evaluator = new(partitions, alerting, clock);
    private bool looking;
    private DateTimeOffset remindersAt;
    private StallReport? stalls;

    private AlertPolicy Policy => alerting.Policy;

    public static SchedulerFeature Feature(Alerting alerting) => new(
        "alerts",
        term => PropsOf(term, alerting),
        message => message is AlertQuestion or ReadBackup { Part: BackupPart.Troubles } or JobsToEvaluate or StallsEvaluated or PartitionUp);

    private static Props PropsOf(SchedulerTerm term, Alerting alerting)
    {
        var partitions = new PartitionAlertFacts(term.Partitions, term.Settings.ClientTimeout);
        return Props.Create(() => new AlertActor(term.Number, term.Since, partitions, alerting, term.Clock)).Supervised();
    }

    protected override void PostStop()
    {
        life.Cancel();
        life.Dispose();
        meters.Dispose();
        base.PostStop();
    }

    protected override bool Recover(object entry)
    {
        if (entry is not AlertEntry recorded) return false;
        book.Apply(recorded);
        return true;
    }

    protected override void Enter() => Write(new AlertEntry { Floor = book.Floor ?? since }, () =>
    {
        for (var index = 0; index < partitions.Partitions; index++) partitions.PublishAll(index, book.Watches);
        Timer.At(Clock.Now());
    });

    protected override bool Take(object message)
    {
        switch (message)
        {
            case Wake: OnWake(); break;
            case JobsToEvaluate m: Hear(m); break;
            case StallsEvaluated m: stalls = m.Report; break;
            case PartitionUp m: OnPartitionUp(m.Index); break;
            case Looked m: Raise(m); break;
            case Tried m: Settle(m); break;
            case ShowAlerts m: Sender.Tell(AnswerLimit.Fit(AlertsShown.Of(book, Policy, m, Clock.Now()))); break;
            case TestAlert m: Answer(Routing.Test(book, m, Policy, Clock.Now()), Sender); break;
            case RecordAlerts m: Answer(new AlertEntry { Alerts = m.Alerts, Deliveries = m.Deliveries.RemoveAll(d => !d.IsOver) }, Sender); break;
            case AcknowledgeAlerts m: Answer(AlertControls.Decide(book, m), Sender); break;
            case AddSilence m: Answer(AlertControls.Decide(book, m, Clock.Now()), Sender); break;
            case RemoveSilence m: Answer(AlertControls.Decide(book, m, Clock.Now()), Sender); break;
            // A running evaluation may already have read the output.
            case DeleteAlertOutput when looking: Stash.Stash(); break;
            case DeleteAlertOutput m: DeleteOutput(m, Sender); break;
            case ReadBackup m: Sender.Tell(BackupPages.Troubles(book, m.After)); break;
            case RestoreIncidents m: Answer(new AlertEntry { Watches = m.Troubles.RemoveAll(w => book.Watches.ContainsKey(w.Key)) }, Sender); break;
            default: return false;
        }

        return true;
    }

    private void OnPartitionUp(int index)
    {
        partitions.PublishAll(index, book.Watches);
        forLookout.Add(() => evaluator.Rescan(index));
    }

    private void OnWake()
    {
        Timer.At(Clock.Now() + Second);
        if (!looking) Look();
        Write(Routing.Letters(book, Policy, Clock.Now()), Remind);
    }

    private void Remind()
    {
        var isDue = Clock.Now().Reaches(remindersAt, RemindersEvery);
        if (isDue) remindersAt = Clock.Now() + RemindersEvery;
        Write(isDue ? Reminders.Due(book, Policy, Clock.Now()) : new AlertEntry(), RaiseStalls);
    }

    // Bypasses the evaluator, which waits for partitions that may be the stalled ones.
    private void RaiseStalls()
    {
        var found = stalls is null ? new AlertEntry() : ClusterIncidents.JudgeStalls(book.Watches, stalls, Clock.Now());
        stalls = null;
        Write(Routing.Route(book, found, Policy, Clock.Now()), () =>
        {
            AlertMeters.Raised(found.Alerts);
            Send();
        });
    }

    // Check for an open incident only when the update is applied, because the running evaluation may resolve it.
    private void Hear(JobsToEvaluate news) => forLookout.Add(() =>
    {
        foreach (var (job, setback) in news.Jobs)
            if (setback is not { IsExecution: true } || book.Watches.GetValueOrDefault(job.Value)?.Find(setback.Kind) is not { ClearedAt: null })
                evaluator.Note(job, setback);
    });

    private void Look()
    {
        forLookout.ForEach(tell => tell());
        forLookout.Clear();
        looking = true;
        var (watches, floor, cancel) = (book.Watches, book.Floor ?? since, life.Token);
        _ = Task.Run(() => evaluator.LookAsync(watches, floor, cancel), cancel)
            .PipeTo(Self, Self, success: found => new Looked(found, null), failure: e => new Looked(new AlertEntry(), e));
    }

    private void Raise(Looked look)
    {
        if (look.Failure is not (null or AskTimeoutException or SchedulerUnavailableException or OperationCanceledException))
            Log.Error(look.Failure, "Could not evaluate alerts for jobs; will retry.");
        Write(Routing.Route(book, look.Found, Policy, Clock.Now()), () =>
        {
            AlertMeters.Raised(look.Found.Alerts);
            looking = false;
            Stash.UnstashAll();
            if (look.Failure is null && evaluator.IsBehind) Look();
            Send();
        });
    }

    private void Send() => Write(NotificationQueue.Revise(book, Policy, underWay, Clock.Now()), SendDue);

    private void SendDue()
    {
        var due = Dispatch.Due(book, Policy, underWay, Clock.Now());
        Write(due, () =>
        {
            foreach (var delivery in due.Deliveries)
            {
                underWay.Add(delivery.Id);
                var (message, cancel) = (book.MessageOf(delivery), life.Token);
                _ = Task.Run(() => alerting.Sender().SendAsync(message, cancel), cancel).PipeTo(
                    Self, Self, receipt => new Tried(delivery, receipt), _ => new Tried(delivery, new Receipt(DeliveryState.Sending, "it was interrupted")));
            }
        });
    }

    private void Settle(Tried tried)
    {
        if (!underWay.Remove(tried.Delivery.Id)) return;
        var entry = Dispatch.Settle(book, tried.Delivery, tried.Receipt, Policy, Clock.Now());
        var settled = entry.Deliveries[0];
        AlertMeters.Tried(settled);
        if (settled.State == DeliveryState.Failed) Log.Error("Could not notify channel {0} of \"{1}\": {2}", settled.Channel, settled.Title, settled.Detail);
        Write(entry, Send);
    }

    private void Answer(AlertEntry entry, IActorRef asker) => Write(entry, () =>
    {
        asker.Tell(AlertsShown.Of(Policy) with { Deliveries = entry.Deliveries });
        Send();
    });

    private void Answer((AlertEntry Entry, AlertsShown Answer) decision, IActorRef asker) => Write(decision.Entry, () => asker.Tell(decision.Answer));

    // The snapshot lets the journal drop the entries that still have the output, including those of alerts that are no longer kept.
    private void DeleteOutput(DeleteAlertOutput asked, IActorRef asker)
    {
        var (entry, answer) = AlertControls.Decide(book, asked);
        Write(entry with { Floor = book.Floor }, () =>
        {
            SaveState(book.Whole);
            asker.Tell(answer);
        });
    }

    private void Write(AlertEntry entry, Action then)
    {
        if (entry.IsEmpty)
        {
            then();
            return;
        }

        Persist(entry, _ =>
        {
            book.Apply(entry);
            partitions.Publish(entry, book.Watches);
            meters.Note(book);
            if (LastSequenceNr % SnapshotEvery == 0) SaveState(book.Whole);
            then();
        });
    }

    private sealed record Looked(AlertEntry Found, Exception? Failure) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Tried(Delivery Delivery, Receipt Receipt) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
