using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Scheduler;
using Dcron.Actors.Scheduler.Partitions;
using Dcron.Actors.Stores;

namespace Dcron.Actors.Alerts;

/// <summary>
/// Owns the alert state and sends notifications. The scheduler runs it even without channels. An alert is journaled
/// with the incident that it opens or resolves, and each delivery attempt is journaled before it is made. After a
/// crash, the next instance re-evaluates all jobs and sends pending notifications.
/// </summary>
internal sealed class AlertActor(
    SchedulerTerm term,
    AlertFactsReader factsReader,
    AlertDependencies alerting,
    AlertProgress progress
) : ClusterStateActor(StoredStreams.Alerts, term.Number, term.Clock)
{
    private const int EventsPerSnapshot = 200;

    private static readonly TimeSpan ReminderCheckInterval = TimeSpan.FromSeconds(5);

    private readonly AlertState state = new("scheduler");
    private readonly HashSet<string> deliveriesInFlight = [];
    private readonly List<Action> pendingEvaluatorUpdates = [];
    private readonly CancellationTokenSource shutdownSource = new();
    private readonly AlertMeters meters = new();
    private readonly AlertEvaluator evaluator = new(factsReader, alerting, term.Clock);
    private bool isEvaluating;
    private bool hasDeferredCommands;
    private DateTimeOffset nextReminderCheckAt;
    private StallReport? pendingStallReport;

    private AlertPolicy Policy => alerting.Policy;

    public static SchedulerFeature CreateFeature(AlertDependencies alerting) =>
        new("alerts", term => CreateProps(term, alerting), IsAlertMessage);

    private static bool IsAlertMessage(object message) =>
        message
            is AlertQuestion
                or ReadBackup { Part: BackupPart.Troubles }
                or JobsToEvaluate
                or StallsEvaluated
                or PartitionUp;

    private static Props CreateProps(SchedulerTerm term, AlertDependencies alerting)
    {
        var partitions = new AlertFactsReader(term.Partitions, term.Settings.ClientTimeout);
        var progress = new AlertProgress(term.Clock);
        term.Scheduler.Tell(new StatusPart("alerts", progress.AddToStatus));
        return Props.Create(() => new AlertActor(term, partitions, alerting, progress)).WithBackoffSupervisor();
    }

    protected override void PostStop()
    {
        shutdownSource.Cancel();
        shutdownSource.Dispose();
        meters.Dispose();
        base.PostStop();
    }

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not AlertEntry recorded)
            return false;
        state.Apply(recorded);
        return true;
    }

    protected override void OnTermEntered() => PersistAndContinue(CreateFirstEntry(), () =>
        {
            for (var index = 0; index < factsReader.PartitionCount; index++)
                factsReader.PublishAllFiringAlerts(index, state.StatesBySubject);
            term.Scheduler.Tell(
                new ImportNodes([.. ClusterAlerts.ListNodes(state.StatesBySubject.Values, Clock.Now())])
            );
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
                pendingStallReport = m.Report;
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
                Sender.Tell(ResponseSizeLimiter.FitToMessageSize(AlertsShown.FromState(state, Policy, m, Clock.Now())));
                break;
            case TestAlert m:
                PersistAndReply(Routing.CreateTestDeliveries(state, m, Policy, Clock.Now()));
                break;
            case RecordAlerts m:
                var finished = m.Deliveries.RemoveAll(d => !d.IsOver);
                PersistAndReply(new AlertEntry { Alerts = m.Alerts, Deliveries = finished });
                break;
            // The running evaluation would bring back what these remove.
            case DeleteAlertOutput or AcknowledgeAlerts { Closes: true } when isEvaluating:
                hasDeferredCommands = true;
                Stash.Stash();
                break;
            case AcknowledgeAlerts m:
                var (entry, answer) = AlertCommandRules.DecideAcknowledgement(state, m);
                var routed = m.Closes ? Routing.RouteAlerts(state, entry, Policy, Clock.Now()) : entry;
                PersistAndReply(new AlertDecision(routed, answer));
                break;
            case AddSilence m:
                PersistAndReply(AlertCommandRules.DecideAddSilence(state, m, Clock.Now()));
                break;
            case RemoveSilence m:
                PersistAndReply(AlertCommandRules.DecideRemoveSilence(state, m, Clock.Now()));
                break;
            case DeleteAlertOutput m:
                DeleteOutput(m, Sender);
                break;
            case ReadBackup m:
                Sender.Tell(BackupPages.BuildIncidentPage(state, m.AfterJob));
                break;
            case RestoreIncidents m:
                var missing = m.Incidents.RemoveAll(w => state.StatesBySubject.ContainsKey(w.Key));
                PersistAndReply(new AlertEntry { Watches = missing });
                break;
            default:
                return false;
        }

        return true;
    }

    // Without earlier alert state, events before this term raise no alerts.
    private AlertEntry CreateFirstEntry() =>
        term.Incident is { Kind: StoreIncident.Adopted, At: var at } && !(state.EvaluationWatermark >= at)
            ? AlertCommandRules.SilenceAdoptedStore(state, at)
            : new AlertEntry { Floor = state.EvaluationWatermark ?? term.StartedAt };

    private void OnPartitionUp(int index)
    {
        factsReader.PublishAllFiringAlerts(index, state.StatesBySubject);
        pendingEvaluatorUpdates.Add(() => evaluator.SchedulePartitionScan(index));
    }

    private void OnWake()
    {
        Timer.WakeAtNextTick();
        if (!isEvaluating && (!evaluator.IsIdle || pendingEvaluatorUpdates.Count > 0 || pendingStallReport is not null))
            StartEvaluation();
        PersistAndContinue(Routing.EnqueueDueDigests(state, Policy, Clock.Now()), QueueDueReminders);
    }

    private void QueueDueReminders()
    {
        var isDue = Clock.Now().HasReachedDeadline(nextReminderCheckAt, ReminderCheckInterval);
        if (isDue)
            nextReminderCheckAt = Clock.Now() + ReminderCheckInterval;
        var reminders = isDue ? Reminders.EnqueueDueNotifications(state, Policy, Clock.Now()) : new AlertEntry();
        PersistAndContinue(reminders, ProcessNotificationQueue);
    }

    // Check for an open incident only when the update is applied, because the running evaluation may resolve it.
    private void QueueForEvaluation(JobsToEvaluate news) =>
        pendingEvaluatorUpdates.Add(() =>
        {
            foreach (var (job, setback) in news.Jobs)
                if (
                    setback is not { HasExecution: true }
                    || state.StatesBySubject.GetValueOrDefault(job.Value)?.FindFiringAlert(setback.Kind)
                        is not { ClearedAt: null }
                )
                    evaluator.Enqueue(job, setback);
        });

    private void StartEvaluation()
    {
        pendingEvaluatorUpdates.ForEach(tell => tell());
        pendingEvaluatorUpdates.Clear();
        isEvaluating = true;
        var watches = state.StatesBySubject;
        var floor = state.EvaluationWatermark ?? term.StartedAt;
        var cancel = shutdownSource.Token;
        var stalls = pendingStallReport;
        pendingStallReport = null;
        _ = Task.Run(() => evaluator.EvaluateAsync(watches, floor, stalls, cancel), cancel)
            .PipeTo(Self, Self, found => new EvaluationFinished(found, null), e => new EvaluationFinished(new(), e));
    }

    private void HandleEvaluationResult(EvaluationFinished result)
    {
        var isExpected =
            result.Failure is AskTimeoutException or SchedulerUnavailableException or OperationCanceledException;
        if (result.Failure is not null && !isExpected)
            Log.Error(result.Failure, "Could not evaluate alerts for jobs; will retry.");
        PersistAndContinue(Routing.RouteAlerts(state, result.AlertChanges, Policy, Clock.Now()), () =>
        {
            AlertMeters.RecordRaisedAlerts(result.AlertChanges.Alerts);
            isEvaluating = false;
            Stash.UnstashAll();
            if (result.Failure is null)
                progress.RecordEvaluation();
            if (result.Failure is null && evaluator.HasBacklog && !hasDeferredCommands)
                StartEvaluation();
            hasDeferredCommands = false;
            ProcessNotificationQueue();
        });
    }

    private void ProcessNotificationQueue()
    {
        var entry = NotificationQueue.ConsolidatePendingDeliveries(state, Policy, deliveriesInFlight, Clock.Now());
        PersistAndContinue(entry, SendDueNotifications);
    }

    private void SendDueNotifications()
    {
        var due = DeliveryScheduler.StartDueDeliveries(state, Policy, deliveriesInFlight, Clock.Now());
        PersistAndContinue(due, () =>
        {
            foreach (var delivery in due.Deliveries)
            {
                deliveriesInFlight.Add(delivery.Id);
                var message = state.GetMessage(delivery);
                var cancel = shutdownSource.Token;
                var interrupted = new DeliveryAttempted(
                    delivery,
                    new DeliveryResult(DeliveryState.Sending, "it was interrupted")
                );
                _ = Task.Run(() => alerting.GetSender().SendAsync(message, cancel), cancel)
                    .PipeTo(Self, Self, receipt => new DeliveryAttempted(delivery, receipt), _ => interrupted);
            }
        });
    }

    private void HandleDeliveryResult(DeliveryAttempted result)
    {
        if (!deliveriesInFlight.Remove(result.Delivery.Id))
            return;
        var entry = DeliveryScheduler.RecordDeliveryResult(state, result.Delivery, result.Receipt, Policy, Clock.Now());
        var settled = entry.Deliveries[0];
        AlertMeters.RecordDeliveryAttempt(settled);
        if (settled.State == DeliveryState.Failed)
            Log.Error("Could not notify channel {0} of \"{1}\": {2}", settled.Channel, settled.Title, settled.Detail);
        PersistAndContinue(entry, ProcessNotificationQueue);
    }

    private void PersistAndReply(AlertEntry entry) =>
        PersistAndReply(
            new AlertDecision(entry, AlertsShown.FromPolicy(Policy) with { Deliveries = entry.Deliveries })
        );

    private void PersistAndReply(AlertDecision decision) => PersistAndContinue(decision.Entry, () =>
        {
            Sender.Tell(decision.Answer);
            ProcessNotificationQueue();
        });

    // Purges even if no alert changes, because the entries of expired alerts may contain the output.
    private void DeleteOutput(DeleteAlertOutput asked, IActorRef asker)
    {
        var (entry, answer) = AlertCommandRules.DecideDeleteOutput(state, asked);
        PersistAndContinue(entry, () => PurgeAndReply(() => SaveStateSnapshot(state.Snapshot), asker, answer));
    }

    private void PersistAndContinue(AlertEntry entry, Action then)
    {
        if (entry.IsEmpty)
        {
            then();
            return;
        }

        Persist(entry, _ =>
        {
            state.Apply(entry);
            factsReader.PublishAlertChanges(entry, state.StatesBySubject);
            meters.UpdateGauges(state);
            if (LastSequenceNr % EventsPerSnapshot == 0)
                SaveStateSnapshot(state.Snapshot);
            then();
        });
    }

    private sealed record EvaluationFinished(AlertEntry AlertChanges, Exception? Failure)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;

    private sealed record DeliveryAttempted(Delivery Delivery, DeliveryResult Receipt)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
