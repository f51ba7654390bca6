using Akka.Actor;
using Akka.Event;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;

namespace Dcron.Actors.Alerts;

/// <summary>
/// Owns the alert state and sends notifications. The scheduler runs it even without channels. An alert is journaled
/// with the incident that it opens or resolves, and each delivery attempt is journaled before it is made. After a
/// crash, the next instance re-evaluates all jobs and sends pending notifications.
/// </summary>
/// <param name="since">The start of the term. If there is no alert state yet, earlier events raise no alerts.</param>
internal sealed class AlertActor(
    long term,
    DateTimeOffset since,
    PartitionAlertFacts partitions,
    Alerting alerting,
    TimeProvider clock
) : ClusterStateActor("alerts", term, clock)
{
    private const int SnapshotEvery = 200;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(1),
        RemindersEvery = TimeSpan.FromSeconds(5);

    private readonly AlertState state = new("scheduler");
    private readonly HashSet<string> deliveriesInFlight = [];
    private readonly List<Action> pendingEvaluatorUpdates = [];
    private readonly CancellationTokenSource shutdown = new();
    private readonly AlertMeters meters = new();
    private readonly AlertEvaluator evaluator = new(partitions, alerting, clock);
    private bool isEvaluating;
    private DateTimeOffset remindersAt;
    private StallReport? stalls;

    private AlertPolicy Policy => alerting.Policy;

    public static SchedulerFeature Feature(Alerting alerting) =>
        new(
            "alerts",
            term => CreateProps(term, alerting),
            message =>
                message
                    is AlertQuestion
                        or ReadBackup { Part: BackupPart.Troubles }
                        or JobsToEvaluate
                        or StallsEvaluated
                        or PartitionUp
        );

    private static Props CreateProps(SchedulerTerm term, Alerting alerting)
    {
        var partitions = new PartitionAlertFacts(term.Partitions, term.Settings.ClientTimeout);
        return Props
            .Create(() => new AlertActor(term.Number, term.Since, partitions, alerting, term.Clock))
            .Supervised();
    }

    protected override void PostStop()
    {
        shutdown.Cancel();
        shutdown.Dispose();
        meters.Dispose();
        base.PostStop();
    }

    protected override bool Recover(object entry)
    {
        if (entry is not AlertEntry recorded)
            return false;
        state.Apply(recorded);
        return true;
    }

    protected override void OnTermEntered() => Write(new AlertEntry { Floor = state.Floor ?? since }, () =>
        {
            for (var index = 0; index < partitions.PartitionCount; index++)
                partitions.PublishAll(index, state.Watches);
            Timer.WakeAt(Clock.Now());
        });

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case Wake:
                OnWake();
                break;
            case JobsToEvaluate m:
                QueueForEvaluation(m);
                break;
            case StallsEvaluated m:
                stalls = m.Report;
                break;
            case PartitionUp m:
                OnPartitionUp(m.Index);
                break;
            case EvaluationFinished m:
                HandleEvaluationResult(m);
                break;
            case DeliveryAttempted m:
                HandleDeliveryResult(m);
                break;
            case ShowAlerts m:
                Sender.Tell(AnswerLimit.Fit(AlertsShown.FromState(state, Policy, m, Clock.Now())));
                break;
            case TestAlert m:
                PersistAndReply(Routing.CreateTest(state, m, Policy, Clock.Now()), Sender);
                break;
            case RecordAlerts m:
                PersistAndReply(
                    new AlertEntry { Alerts = m.Alerts, Deliveries = m.Deliveries.RemoveAll(d => !d.IsOver) },
                    Sender
                );
                break;
            case AcknowledgeAlerts m:
                Answer(AlertControls.Decide(state, m), Sender);
                break;
            case AddSilence m:
                Answer(AlertControls.Decide(state, m, Clock.Now()), Sender);
                break;
            case RemoveSilence m:
                Answer(AlertControls.Decide(state, m, Clock.Now()), Sender);
                break;
            // A running evaluation may already have read the output.
            case DeleteAlertOutput when isEvaluating:
                Stash.Stash();
                break;
            case DeleteAlertOutput m:
                DeleteOutput(m, Sender);
                break;
            case ReadBackup m:
                Sender.Tell(BackupPages.BuildIncidentPage(state, m.After));
                break;
            case RestoreIncidents m:
                PersistAndReply(
                    new AlertEntry { Watches = m.Troubles.RemoveAll(w => state.Watches.ContainsKey(w.Key)) },
                    Sender
                );
                break;
            default:
                return false;
        }

        return true;
    }

    private void OnPartitionUp(int index)
    {
        partitions.PublishAll(index, state.Watches);
        pendingEvaluatorUpdates.Add(() => evaluator.Rescan(index));
    }

    private void OnWake()
    {
        Timer.WakeAt(Clock.Now() + TickInterval);
        if (!isEvaluating)
            StartEvaluation();
        Write(Routing.EnqueueDueDigests(state, Policy, Clock.Now()), QueueDueReminders);
    }

    private void QueueDueReminders()
    {
        var isDue = Clock.Now().HasReached(remindersAt, RemindersEvery);
        if (isDue)
            remindersAt = Clock.Now() + RemindersEvery;
        Write(isDue ? Reminders.EnqueueDue(state, Policy, Clock.Now()) : new AlertEntry(), RaiseStalls);
    }

    // Bypasses the evaluator, which could block on the stalled partitions.
    private void RaiseStalls()
    {
        var found = stalls is null
            ? new AlertEntry()
            : ClusterIncidents.EvaluateStalls(state.Watches, stalls, Clock.Now());
        stalls = null;
        Write(Routing.Route(state, found, Policy, Clock.Now()), () =>
        {
            AlertMeters.RecordRaised(found.Alerts);
            ProcessNotificationQueue();
        });
    }

    // Check for an open incident only when the update is applied, because the running evaluation may resolve it.
    private void QueueForEvaluation(JobsToEvaluate news) =>
        pendingEvaluatorUpdates.Add(() =>
        {
            foreach (var (job, setback) in news.Jobs)
                if (
                    setback is not { IsExecution: true }
                    || state.Watches.GetValueOrDefault(job.Value)?.Find(setback.Kind) is not { ClearedAt: null }
                )
                    evaluator.Enqueue(job, setback);
        });

    private void StartEvaluation()
    {
        pendingEvaluatorUpdates.ForEach(tell => tell());
        pendingEvaluatorUpdates.Clear();
        isEvaluating = true;
        var watches = state.Watches;
        var floor = state.Floor ?? since;
        var cancel = shutdown.Token;
        _ = Task.Run(() => evaluator.EvaluateAsync(watches, floor, cancel), cancel)
            .PipeTo(
                Self,
                Self,
                success: found => new EvaluationFinished(found, null),
                failure: e => new EvaluationFinished(new AlertEntry(), e)
            );
    }

    private void HandleEvaluationResult(EvaluationFinished result)
    {
        if (
            result.Failure
            is not (null or AskTimeoutException or SchedulerUnavailableException or OperationCanceledException)
        )
            Log.Error(result.Failure, "Could not evaluate alerts for jobs; will retry.");
        Write(Routing.Route(state, result.Found, Policy, Clock.Now()), () =>
        {
            AlertMeters.RecordRaised(result.Found.Alerts);
            isEvaluating = false;
            Stash.UnstashAll();
            if (result.Failure is null && evaluator.IsBehind)
                StartEvaluation();
            ProcessNotificationQueue();
        });
    }

    private void ProcessNotificationQueue() =>
        Write(NotificationQueue.Revise(state, Policy, deliveriesInFlight, Clock.Now()), SendDue);

    private void SendDue()
    {
        var due = Dispatch.StartDueDeliveries(state, Policy, deliveriesInFlight, Clock.Now());
        Write(due, () =>
        {
            foreach (var delivery in due.Deliveries)
            {
                deliveriesInFlight.Add(delivery.Id);
                var message = state.GetMessage(delivery);
                var cancel = shutdown.Token;
                _ = Task.Run(() => alerting.Sender().SendAsync(message, cancel), cancel)
                    .PipeTo(
                        Self,
                        Self,
                        receipt => new DeliveryAttempted(delivery, receipt),
                        _ => new DeliveryAttempted(delivery, new Receipt(DeliveryState.Sending, "it was interrupted"))
                    );
            }
        });
    }

    private void HandleDeliveryResult(DeliveryAttempted result)
    {
        if (!deliveriesInFlight.Remove(result.Delivery.Id))
            return;
        var entry = Dispatch.RecordResult(state, result.Delivery, result.Receipt, Policy, Clock.Now());
        var settled = entry.Deliveries[0];
        AlertMeters.RecordDeliveryAttempt(settled);
        if (settled.State == DeliveryState.Failed)
            Log.Error("Could not notify channel {0} of \"{1}\": {2}", settled.Channel, settled.Title, settled.Detail);
        Write(entry, ProcessNotificationQueue);
    }

    private void PersistAndReply(AlertEntry entry, IActorRef asker) => Write(entry, () =>
        {
            asker.Tell(AlertsShown.FromPolicy(Policy) with { Deliveries = entry.Deliveries });
            ProcessNotificationQueue();
        });

    private void Answer((AlertEntry Entry, AlertsShown Answer) decision, IActorRef asker) =>
        Write(decision.Entry, () => asker.Tell(decision.Answer));

    // Saves a snapshot so that the journal entries that still contain the output are deleted, including those of
    // expired alerts.
    private void DeleteOutput(DeleteAlertOutput asked, IActorRef asker)
    {
        var (entry, answer) = AlertControls.Decide(state, asked);
        Write(entry with { Floor = state.Floor }, () =>
        {
            SaveState(state.Snapshot);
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
            state.Apply(entry);
            partitions.Publish(entry, state.Watches);
            meters.UpdateGauges(state);
            if (LastSequenceNr % SnapshotEvery == 0)
                SaveState(state.Snapshot);
            then();
        });
    }

    private sealed record EvaluationFinished(AlertEntry Found, Exception? Failure)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;

    private sealed record DeliveryAttempted(Delivery Delivery, Receipt Receipt)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
