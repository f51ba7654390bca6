using Dcron.Actors.ClusterState;
using Dcron.Actors.History;
using Dcron.Actors.Nodes;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Settings;
using Dcron.Actors.Stores;
using Dcron.Actors.Telemetry;
using Dcron.Actors.Upgrades;
using Dcron.Actors.Watchdog;
using Dcron.Actors.Wire;
using Dcron.Actors.Wire.Journal;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Owns one partition of the jobs and is the only writer of their events. Its supervisor restarts it from the
/// journal after each failed write. It works in rounds: messages that arrive during a journal write are batched into
/// the next one. No order, reply or update is sent before it is durable.</summary>
internal sealed class PartitionActor : JournaledActor
{
    /// <summary>Keeps a journal entry well below the stores' size limits.</summary>
    private const int MaxEventsInEntry = 4000;

    /// <summary>Keeps a message well below the remoting frame size.</summary>
    private const int MaxUpdatesPerMessage = 2000;

    private static readonly TimeSpan MaxRevocationBackoff = TimeSpan.FromSeconds(30);

    private readonly int index;
    private readonly long term;
    private readonly bool isFirstStart;
    private readonly IActorRef scheduler;
    private readonly ICanTell history;
    private readonly IActorRef pubSubMediator;
    private readonly Partition partition;
    private readonly SnapshotTrigger snapshotTrigger;
    private readonly WakeTimer timer;
    private readonly ResendBackoff revocationBackoff = new(MaxRevocationBackoff, Random.Shared);
    private readonly List<object> inbox = [];
    private readonly Queue<RoutedRedaction> redactions = [];
    private readonly List<ExecutionId> completedNotifications = [];
    private readonly ICanTell notifier = Context.ActorSelection($"/user/{ClusterPeers.NotifierName}");
    private PartitionRound? roundBeingPersisted;
    private DateTimeOffset? writeStartedAt;
    private TimeSpan? lastWriteDuration;
    private bool hasEnteredTerm;
    private bool hasReceivedDependents;
    private bool isAwaitingPauseRules;
    private bool isRoundRequested;
    private bool mayHaveUnconfirmedRevocations;
    private bool hasRequestedNodeLoads;
    private bool hasReportedAffectedJobs;
    private DateTimeOffset lastRecoveredEventAt;

    public PartitionActor(
        int index,
        long term,
        DcronSettings settings,
        PartitionOptions options,
        IActorRef scheduler,
        ICanTell history,
        IActorRef mediator,
        TimeProvider clock
    )
        : base(term, FindingCode.JournalDown, clock)
    {
        isFirstStart = Interlocked.Increment(ref options.StartCount.Value) == 1;
        this.index = index;
        this.term = term;
        this.scheduler = scheduler;
        this.history = history;
        pubSubMediator = mediator;
        partition = new Partition(settings, Context.GetLogger(), index, options);
        isAwaitingPauseRules = options.StartsPaused;
        snapshotTrigger = new SnapshotTrigger(partition);
        timer = new WakeTimer(clock, Self);
    }

    public override string PersistenceId => $"partition-{index}";

    private FormatGate? FormatGate => partition.Options.FormatGate;

    protected override void PostStop()
    {
        if (hasEnteredTerm)
            scheduler.Tell(new PartitionDown(index));
        timer.Dispose();
        base.PostStop();
    }

    protected override bool TryApplyStoredEntry(object entry)
    {
        switch (entry)
        {
            case PartitionSnapshot snapshot:
                partition.Recover(snapshot);
                return true;
            case PartitionEvents events:
                partition.Recover(events, FollowsGap);
                snapshotTrigger.RecordEntry(events);
                if (events.Events is [.., var last])
                    lastRecoveredEventAt = last.At;
                return true;
            case CalendarEntry calendars:
                partition.Recover(calendars);
                snapshotTrigger.RecordEntry(calendars);
                return true;
            case PauseRules rules:
                partition.PauseRules = rules;
                return true;
            default:
                return false;
        }
    }

    protected override void OnRecovered()
    {
        hasEnteredTerm = true;
        partition.StartSequenceNr = LastSequenceNr;
        partition.BeginTerm(Clock.Now());
        if (partition.SlotState.HasLimitsOrUsage)
            scheduler.Tell(BuildSlotReport());
        scheduler.Tell(
            new PartitionUp(index) { ParentsByJob = partition.Dependencies.ParentsByJob, IsFirstStart = isFirstStart }
        );
        RequestRound();
    }

    private SlotsReported BuildSlotReport()
    {
        var context = partition.CreatePlanningContext(Clock.Now());
        var slots = partition.SlotState;
        var usage = partition.Jobs.AllJobs.Select(j => slots.UpdateUsage(j.Name, j, context)).OfType<JobSlots>();
        return new SlotsReported(index, partition.StartSequenceNr, 0, [.. usage]) { Limits = slots.Limits };
    }

    protected override void OnMessage(object message)
    {
        switch (message)
        {
            case Wake:
                RequestRound();
                break;
            case DependentsKnown m:
                OnDependentsKnown(m);
                break;
            case ApplyPauses m when isAwaitingPauseRules:
                isAwaitingPauseRules = false;
                inbox.Insert(0, m);
                RequestRound();
                break;
            case ProjectionSubscribed m:
                partition.JobFeed.Subscribe(m, Clock.Now());
                RequestRound();
                break;
            case StartRound:
                isRoundRequested = false;
                if (redactions.TryDequeue(out var redaction))
                    Redact(redaction);
                else
                    RunRound();
                break;
            case RoutedRedaction m:
                redactions.Enqueue(m);
                RequestRound();
                break;
            case HeartbeatPing m:
                AnswerHeartbeat(m);
                break;
            case SchedulerRecorded m:
                partition.HistoryOutbox.Acknowledge(m.Number);
                RequestRound();
                break;
            case NotificationsSettled m:
                completedNotifications.AddRange(m.Executions);
                RequestRound();
                break;
            case NodeLoads m:
                partition.Nodes.UpdateLoads(m);
                break;
            case HistoryChecked m:
                OnHistoryChecked(m);
                break;
            default:
                inbox.Add(message);
                RequestRound();
                break;
        }
    }

    // Checks whether the history has all attempts of recent executions. API nodes must know of each execution whose
    // history record is still partial. The read also makes the history store the summary of a large execution.
    private void CheckExecutionsRecorded(DateTimeOffset now)
    {
        foreach (var id in partition.ClosedExecutions.TakeDueHistoryChecks(now))
            _ = history
                .Ask<RangeRead>(
                    new ReadRange(id.Job, id.Due.AddSeconds(-1), id.Due) { Summarized = true },
                    partition.Settings.ClientTimeout
                )
                .PipeTo(
                    Self,
                    Self,
                    success: read => new HistoryChecked(id, read.Range),
                    failure: _ => new HistoryChecked(id, null)
                );
    }

    private void OnHistoryChecked(HistoryChecked answer)
    {
        if (answer.RecordedRange is not { } range)
            return;
        if (!partition.ClosedExecutions.ConfirmRecorded(answer.Execution, range, Clock.Now()))
            return;
        partition.JobFeed.MarkChanged(answer.Execution.Job);
        RequestRound();
    }

    private void OnDependentsKnown(DependentsKnown known)
    {
        partition.JobFeed.MarkChangedDependents(partition.Jobs, partition.DependentsByParent, known);
        partition.DependentsByParent = known.DependentsByParent;
        hasReceivedDependents = true;
        RequestRound();
    }

    // Messages that are already in the mailbox precede StartRound, so they are handled in the same batch and share one
    // journal write.
    private void RequestRound()
    {
        var isReady =
            hasEnteredTerm && hasReceivedDependents && Guard?.AllowsPlanning != false && !isAwaitingPauseRules;
        if (!isReady || roundBeingPersisted is not null || isRoundRequested)
            return;
        isRoundRequested = true;
        Self.Tell(StartRound.Instance);
    }

    // Events without a command, and the copies of pause rules and calendars, follow from other stored state.
    protected override IEnumerable<(string Text, string Job)> DescribeChanges(object entry) =>
        entry is PartitionEvents written && roundBeingPersisted is { CommandedJobs: { IsEmpty: false } jobs }
            ? ChangeDescriptions.ForEvents(written.Events.Where(e => jobs.Contains(e.Job)))
            : [];

    private void RunRound()
    {
        if (!hasReportedAffectedJobs && partition.Options.Incident is { Kind: StoreIncident.RolledBack } rollback)
            ReportAffectedJobs(rollback);
        var now = Clock.Now();
        var round = new PartitionRound(partition, now);
        round.HandleMessages(inbox, Unhandled);
        inbox.Clear();
        round.ReviewCrontabs();
        round.ProcessNodeWaits();
        round.PlanDueJobs(partition.DueQueue.TakeDueJobs(now));
        ResendRevocationsIfDue(round, now);
        var hasChanges = round.Events.Count > 0 || round.CalendarChanges is not null || round.NewPauseRules is not null;
        if (!hasChanges && completedNotifications.Count == 0 && !partition.ReturnGraces.NeedsImmediateSave)
        {
            CompleteRound(round);
            return;
        }

        roundBeingPersisted = round;
        writeStartedAt = now;
        List<object> entries = [];
        foreach (var part in round.Events.InBatches(MaxEventsInEntry))
            entries.Add(partition.CreateJournalEntry(part).WithCompressionIfAllowed(FormatGate));
        if (partition.ReturnGraces.NeedsImmediateSave)
            entries.Add(partition.CreateJournalEntry([]));
        if (completedNotifications.Count > 0)
            entries.Add(new PartitionEvents([]) { CompletedNotifications = [.. completedNotifications] });
        completedNotifications.Clear();
        if (round.CalendarChanges is { } calendars)
            entries.Add(calendars);
        if (round.NewPauseRules is { } rules)
            entries.Add(rules);
        var left = entries.Count;
        var began = Clock.GetTimestamp();
        PersistAllAsync(entries, entry =>
        {
            if (entry is PartitionEvents events)
            {
                snapshotTrigger.RecordEntry(events);
                partition.PendingNotifications.Apply(events);
            }

            if (--left > 0)
                return;
            lastWriteDuration = Clock.Now() - now;
            roundBeingPersisted = null;
            writeStartedAt = null;
            var writing = Clock.GetElapsedTime(began);
            var durable = Clock.GetUtcNow();
            JournalMeters.RecordJournalWrite(writing, round.Events.Count);
            CompleteRound(round);
            OutcomeMeters.CountOutcomes(round.Events);
            round.TraceSpans?.Emit(term, writing, durable);
            if (snapshotTrigger.TryBeginSnapshot())
                SavePartitionSnapshot();
        });
    }

    // Runs between rounds, because a snapshot must hold only durable events. It needs no event of its own, because no
    // rule reads the data that it removes.
    private void Redact(RoutedRedaction asked)
    {
        partition.Redact(asked.Job);
        PurgeAndReply(SavePartitionSnapshot, asked.ReplyTo, new JobReply.Accepted(JobChange.Updated, 0, []));
        RequestRound();
    }

    private void SavePartitionSnapshot() =>
        SaveSnapshot(partition.Snapshot(term, Clock.Now()).WithCompressionIfAllowed(FormatGate));

    // Does not answer while a journal write is stuck, so that the watchdog detects it.
    private void AnswerHeartbeat(HeartbeatPing asked)
    {
        var now = Clock.Now();
        if (writeStartedAt is { } since && now - since > WatchdogActor.HeartbeatTimeout)
            return;
        Sender.Tell(new HeartbeatPong(asked.TargetIndex, asked.PingNumber, partition.GetNextExpectedDue(now)));
        var journal = new JournalView(PersistenceId, LastSequenceNr, LastSnapshotSequenceNr, lastWriteDuration);
        scheduler.Tell(new JournalReported(index, journal));
    }

    private void ResendRevocationsIfDue(PartitionRound round, DateTimeOffset now)
    {
        if (!mayHaveUnconfirmedRevocations || !revocationBackoff.IsDue(now))
            return;
        mayHaveUnconfirmedRevocations = round.ResendRevocations();
        revocationBackoff.RecordSend(now);
    }

    private void CompleteRound(PartitionRound round)
    {
        // Send the scheduler's messages before the replies to clients: a client may follow up at once with a request
        // that depends on those messages.
        foreach (var message in round.MessagesToScheduler)
            scheduler.Tell(message);
        partition.Nodes.JournalPosition = new(PersistenceId, LastSequenceNr);
        var updates = round.SendOrdersAndReplies(Self);
        if (round.SlotReport is { } slots)
            scheduler.Tell(slots);
        foreach (var part in MessageBudget.SplitIntoBatches(updates, MaxUpdatesPerMessage, MessageSize.Of))
            pubSubMediator.Tell(new Publish(UpdatesTopic.Name, new UpdateBatch(part)));
        var now = Clock.Now();
        foreach (var message in partition.UndeliveredParentResults.TakeMessagesToSend(partition.Jobs, now))
            scheduler.Tell(message);
        foreach (var inquiry in partition.UpstreamProbes.TakeDueProbes(partition.Jobs, now))
            scheduler.Tell(inquiry);
        foreach (var send in partition.HistoryOutbox.TakeBatchesToSend(now))
            history.Tell(new RecordFromScheduler(send.Batch.Number, send.Batch.Attempts, send.Batch.Skips), Self);
        CheckExecutionsRecorded(now);
        if (partition.Settings.HasNotifier)
            SendExecutionNotifications(updates, now);
        var reportsFailures = partition.Options.ShouldReportFailures?.Invoke() == true;
        if (reportsFailures && JobsToEvaluate.FromEvents(round.Events, partition.Alerts) is { } news)
            scheduler.Tell(news);
        // A new revocation ends the backoff, but must not postpone a resend.
        var isResendNear =
            mayHaveUnconfirmedRevocations && revocationBackoff.NextResendAt <= now + ResendBackoff.InitialBackoff;
        if (round.HasSentRevocation && !isResendNear)
            revocationBackoff.ResetBackoff(now);
        mayHaveUnconfirmedRevocations |= round.HasSentRevocation;

        var hasMoreUpdates = partition.JobFeed.SendUpdates(partition, term, now, Self);
        timer.WakeAt(
            Instants.Earliest(
                partition.DueQueue.NextWakeAt,
                partition.JobFeed.NextBatchAt,
                partition.HeldReplies.NextDeadline,
                partition.Adoption.NextDeadline,
                partition.HistoryOutbox.Count > 0 ? now + HistoryOutbox.AcknowledgementTimeout : null,
                mayHaveUnconfirmedRevocations ? revocationBackoff.NextResendAt : null,
                partition.UndeliveredParentResults.NextResendAt,
                partition.UpstreamProbes.NextCheckAt,
                partition.PendingNotifications.NextResendAt,
                partition.ClosedExecutions.NextHistoryCheckAt
            )
        );
        RequestNodeLoadsIfNeeded();
        if (inbox.Count > 0 || redactions.Count > 0 || completedNotifications.Count > 0 || hasMoreUpdates)
            RequestRound();
    }

    private void SendExecutionNotifications(IEnumerable<Update> updates, DateTimeOffset now)
    {
        var firstAttempts = updates.OfType<Update.AttemptStarted>().Where(u => u.Attempt.Number == 1);
        ImmutableArray<ExecutionId> started = [.. firstAttempts.Select(u => u.Attempt.Execution)];
        if (!started.IsEmpty)
            notifier.Tell(new ExecutionsStarted(started), Self);
        if (partition.PendingNotifications.TakeResultsToSend(now) is { IsEmpty: false } ended)
            notifier.Tell(new ExecutionsEnded(ended), Self);
    }

    private void RequestNodeLoadsIfNeeded()
    {
        if (hasRequestedNodeLoads || !partition.NeedsNodeLoads)
            return;
        hasRequestedNodeLoads = true;
        scheduler.Tell(new LoadsWanted());
    }

    // Only the restored state shows what was pending, so this precedes the first round.
    private void ReportAffectedJobs(StoreIncident rollback)
    {
        hasReportedAffectedJobs = true;
        var jobs = partition.Jobs.AllJobs.Where(job => partition.Quarantine.GetQuarantineReason(job.Name) is null);
        var affected = Rollbacks.FindJobsThatMayHaveRun(
            jobs,
            partition.DependentsByParent,
            rollback.Through,
            rollback.Jobs.Select(JobId.Parse)
        );
        scheduler.Tell(
            new RollbackAffects(
                [.. affected.Take(StoreIncident.MaxJobs).Select(job => job.Value)],
                PersistenceId,
                lastRecoveredEventAt
            )
        );
    }

    private sealed class StartRound
    {
        public static readonly StartRound Instance = new();
    }

    /// <param name="RecordedRange">The history's records for the execution's due time. Null if it did not answer.</param>
    private sealed record HistoryChecked(ExecutionId Execution, RecordedRange? RecordedRange)
        : INoSerializationVerificationNeeded,
            IDeadLetterSuppression;
}
