using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler.Calendars;

/// <summary>Stores the cluster's calendars. It handles one change at a time: it persists the change, sends it until
/// every partition has persisted it too, and then replies. Planning does not depend on this actor, because partitions
/// use their own copies.</summary>
internal sealed class CalendarActor(
    long term,
    IReadOnlyList<IActorRef> partitions,
    TimeProvider clock,
    FormatGate? formatGate
) : ClusterStateActor("calendars", term, clock)
{
    private const int MaxQueuedCommands = 100;
    private const int SnapshotAfterEntries = 20;

    private readonly Queue<(CalendarCommand Command, IActorRef Asker)> queuedCommands = new();
    private readonly PartitionAckTracker partitionAcknowledgements = new(partitions.Count);
    private CalendarCatalogue catalogue = CalendarCatalogue.Empty;
    private IActorRef? currentRequester;
    private CalendarDeletion? pendingDeletion;
    private int entriesSinceSnapshot;

    public static SchedulerFeature Feature { get; } =
        new(
            "calendars",
            term =>
                Props
                    .Create(() => new CalendarActor(term.Number, term.Partitions, term.Clock, term.StoreFormatGate))
                    .WithBackoffSupervisor(),
            message => message is CalendarCommand or FindCalendar or ListCalendars or PartitionUp
        );

    protected override bool TryApplyStoredEntry(object entry)
    {
        if (entry is not CalendarEntry change)
            return false;
        ApplyEntry(change);
        return true;
    }

    protected override void OnTermEntered()
    {
        SaveCatalogueSnapshot();
        BroadcastCatalogue();
    }

    protected override bool TryHandleMessage(object message)
    {
        switch (message)
        {
            case CalendarCommand m:
                HandleCommand(m, Sender);
                return true;
            case FindCalendar m:
                Sender.Tell(new CalendarFound(catalogue.Find(m.Calendar)));
                return true;
            case ListCalendars:
                Sender.Tell(new CalendarsListed([.. catalogue.All.Values.Select(CalendarSummary.FromDefinition)]));
                return true;
            case PartitionUp m:
                partitionAcknowledgements.RequestFromPartition(m.Index);
                SendPendingPartitionRequests();
                return true;
            case CalendarsRecorded m:
                partitionAcknowledgements.Acknowledge(m.Partition, m.Version, m.UnresponsiveNodes);
                SetTimer();
                return true;
            case CalendarUsers m:
                HandleCalendarUsers(m);
                return true;
            case FormatDecided m:
                OnFormatDecided(m);
                return true;
            case Wake:
                SendPendingPartitionRequests();
                return true;
            default:
                return false;
        }
    }

    private void HandleCommand(CalendarCommand command, IActorRef from)
    {
        if (currentRequester is null)
            StartChange(command, from);
        else if (queuedCommands.Count < MaxQueuedCommands)
            queuedCommands.Enqueue((command, from));
        else
            from.Tell(
                new CalendarReply.Refused(
                    $"{queuedCommands.Count} other calendar changes are already pending; try again in a moment"
                )
            );
    }

    private void StartChange(CalendarCommand command, IActorRef from)
    {
        var decision = CalendarRules.Decide(catalogue, command);
        if (decision.Reply is { } reply)
        {
            from.Tell(reply);
            return;
        }

        currentRequester = from;
        if (command is CalendarCommand.Delete delete)
        {
            pendingDeletion = new CalendarDeletion(delete.Calendar, partitions.Count);
            SendPendingPartitionRequests();
        }
        else if (decision.CalendarToSave is { } calendar)
        {
            PutCalendar(calendar, decision.Change, from);
        }
        else
        {
            // A no-op may be a retry of a change that some partitions have not recorded yet.
            ReplyWhenPartitionsAcknowledge(decision.Change);
        }
    }

    // A calendar that needs a newer format waits for the store's upgrade, and later changes wait behind it.
    private void PutCalendar(CalendarDefinition calendar, JobChange change, IActorRef from)
    {
        if (formatGate is null || JobFormats.FindRequirement(calendar) is not { } required)
        {
            PersistChange(new CalendarEntry(catalogue.Version + 1, [calendar], []), change);
            return;
        }

        _ = formatGate
            .EnableAsync(required.Format)
            .PipeTo(Self, success: passed => new FormatDecided(
                calendar,
                change,
                from,
                passed ? null : formatGate.ExplainSaveRefusal("calendar", calendar.Name.Value, required)
            ));
    }

    private void OnFormatDecided(FormatDecided decided)
    {
        // Ignore a decision about a change that is no longer in progress, which can happen after this actor restarts.
        if (!decided.ReplyTo.Equals(currentRequester))
            return;
        if (decided.RefusalReason is { } refusal)
            ReplyAndStartNextChange(new CalendarReply.Refused(refusal));
        else
            PersistChange(new CalendarEntry(catalogue.Version + 1, [decided.Calendar], []), decided.Change);
    }

    private void PersistChange(CalendarEntry entry, JobChange change) => Persist(entry, e =>
        {
            ApplyEntry(e);
            BroadcastCatalogue();
            ReplyWhenPartitionsAcknowledge(change);
            if (entriesSinceSnapshot >= SnapshotAfterEntries)
                SaveCatalogueSnapshot();
        });

    private void SaveCatalogueSnapshot()
    {
        entriesSinceSnapshot = 0;
        SaveStateSnapshot(CalendarEntry.FromCatalogue(catalogue));
    }

    private void ApplyEntry(CalendarEntry entry)
    {
        catalogue = entry.ApplyTo(catalogue);
        entriesSinceSnapshot++;
    }

    private void ReplyWhenPartitionsAcknowledge(JobChange change) =>
        partitionAcknowledgements.WhenAllAcknowledged(unreached =>
            ReplyAndStartNextChange(new CalendarReply.Accepted(change, unreached))
        );

    private void HandleCalendarUsers(CalendarUsers users)
    {
        if (pendingDeletion is not { } asked || asked.Calendar != users.Calendar)
            return;
        asked.RecordAnswer(users);
        if (asked.NextResendAt is not null)
            return;
        pendingDeletion = null;
        if (asked.RefusalReason is { } refusal)
        {
            // The partitions blocked new uses of the calendar during the deletion check. Resending the catalogue lifts
            // that block.
            BroadcastCatalogue();
            ReplyAndStartNextChange(new CalendarReply.Refused(refusal));
        }
        else
        {
            PersistChange(new CalendarEntry(catalogue.Version + 1, [], [asked.Calendar]), JobChange.Deleted);
        }
    }

    private void ReplyAndStartNextChange(CalendarReply reply)
    {
        currentRequester.Tell(reply);
        currentRequester = null;
        while (currentRequester is null && queuedCommands.TryDequeue(out var next))
            StartChange(next.Command, next.Asker);
    }

    private void BroadcastCatalogue()
    {
        partitionAcknowledgements.RequestFromAllPartitions(catalogue.Version);
        SendPendingPartitionRequests();
    }

    private void SendPendingPartitionRequests()
    {
        var now = Clock.Now();
        var update = new CalendarsUpdate(catalogue, Self);
        foreach (var partition in partitionAcknowledgements.TakePartitionsDueForSend(now))
        {
            partitions[partition].Tell(update);
            // The update unblocks every calendar in that partition, so the deletion check must be repeated.
            pendingDeletion?.RequeryPartition(partition);
        }

        foreach (var partition in pendingDeletion?.TakePartitionsToQuery(now) ?? [])
            partitions[partition].Tell(new AskCalendarUsers(pendingDeletion!.Calendar, Self));
        SetTimer();
    }

    private void SetTimer() =>
        Timer.WakeAt(Instants.Earliest(partitionAcknowledgements.NextResendAt, pendingDeletion?.NextResendAt));

    private sealed record FormatDecided(
        CalendarDefinition Calendar,
        JobChange Change,
        IActorRef ReplyTo,
        string? RefusalReason
    );
}
