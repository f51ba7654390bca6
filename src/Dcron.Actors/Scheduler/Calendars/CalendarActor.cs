using Akka.Actor;
using Dcron.Actors.ClusterState;
using Dcron.Actors.Primitives;
using Dcron.Actors.Protocol;
using Dcron.Actors.Upgrades;

namespace Dcron.Actors.Scheduler.Calendars;

/// <summary>
/// Stores the cluster's calendars. It handles one change at a time: it persists the change, sends it until every
/// partition has persisted it too, and then replies. Planning does not depend on this actor, because partitions use
/// their own copies.
/// </summary>
internal sealed class CalendarActor(
    long term,
    IReadOnlyList<IActorRef> partitions,
    TimeProvider clock,
    FormatGate? formats
) : ClusterStateActor("calendars", term, clock)
{
    private const int MaxWaiting = 100;
    private const int SnapshotAfterEntries = 20;

    private readonly Queue<(CalendarCommand Command, IActorRef Asker)> waiting = new();
    private readonly Acknowledgements recorded = new(partitions.Count);
    private CalendarCatalogue catalogue = CalendarCatalogue.Empty;
    private IActorRef? asker;
    private CalendarDeletion? deletion;
    private int entriesSinceSnapshot;

    public static SchedulerFeature Feature { get; } =
        new(
            "calendars",
            term =>
                Props
                    .Create(() => new CalendarActor(term.Number, term.Partitions, term.Clock, term.Formats))
                    .Supervised(),
            message => message is CalendarCommand or FindCalendar or ListCalendars or PartitionUp
        );

    protected override bool Recover(object entry)
    {
        if (entry is not CalendarEntry change)
            return false;
        Apply(change);
        return true;
    }

    protected override void OnTermEntered()
    {
        Save();
        SendToAllPartitions();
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
                recorded.RequestFrom(m.Index);
                SendDueMessages();
                return true;
            case CalendarsRecorded m:
                recorded.Acknowledge(m.Partition, m.Version, m.Unreached);
                SetTimer();
                return true;
            case CalendarUsers m:
                OnUsers(m);
                return true;
            case FormatDecided m:
                OnFormatDecided(m);
                return true;
            case Wake:
                SendDueMessages();
                return true;
            default:
                return false;
        }
    }

    private void HandleCommand(CalendarCommand command, IActorRef from)
    {
        if (asker is null)
            StartChange(command, from);
        else if (waiting.Count < MaxWaiting)
            waiting.Enqueue((command, from));
        else
            from.Tell(
                new CalendarReply.Refused(
                    $"{waiting.Count} other calendar changes are already pending; try again in a moment"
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

        asker = from;
        if (command is CalendarCommand.Delete delete)
        {
            deletion = new CalendarDeletion(delete.Calendar, partitions.Count);
            SendDueMessages();
        }
        else if (decision.Put is { } calendar)
        {
            Put(calendar, decision.Change, from);
        }
        else
        {
            // A no-op may be a retry of a change that some partitions have not recorded yet.
            AnswerWhenRecorded(decision.Change);
        }
    }

    // A calendar that release 0.2.0 cannot read waits for the store's upgrade, and later changes wait behind it.
    private void Put(CalendarDefinition calendar, JobChange change, IActorRef from)
    {
        if (formats is null || JobFormats.FindFormat3Feature(calendar) is not { } feature)
        {
            PersistChange(new CalendarEntry(catalogue.Version + 1, [calendar], []), change);
            return;
        }

        _ = formats
            .EnableAsync(StoreFormat.V3)
            .PipeTo(Self, success: passed => new FormatDecided(
                calendar,
                change,
                from,
                passed ? null : formats.ExplainRefusal("calendar", calendar.Name.Value, feature)
            ));
    }

    private void OnFormatDecided(FormatDecided decided)
    {
        // After an actor restart, the requesting change is no longer in progress.
        if (!decided.Asker.Equals(asker))
            return;
        if (decided.Refusal is { } refusal)
            Answer(new CalendarReply.Refused(refusal));
        else
            PersistChange(new CalendarEntry(catalogue.Version + 1, [decided.Calendar], []), decided.Change);
    }

    private void PersistChange(CalendarEntry entry, JobChange change) => Persist(entry, e =>
        {
            Apply(e);
            SendToAllPartitions();
            AnswerWhenRecorded(change);
            if (entriesSinceSnapshot >= SnapshotAfterEntries)
                Save();
        });

    private void Save()
    {
        entriesSinceSnapshot = 0;
        SaveState(CalendarEntry.FromCatalogue(catalogue));
    }

    private void Apply(CalendarEntry entry)
    {
        catalogue = entry.ApplyTo(catalogue);
        entriesSinceSnapshot++;
    }

    private void AnswerWhenRecorded(JobChange change) =>
        recorded.WhenAllAcknowledged(unreached => Answer(new CalendarReply.Accepted(change, unreached)));

    private void OnUsers(CalendarUsers users)
    {
        if (deletion is not { } asked || asked.Calendar != users.Calendar)
            return;
        asked.RecordAnswer(users);
        if (asked.Next is not null)
            return;
        deletion = null;
        if (asked.Refusal is { } refusal)
        {
            // Resending the catalogue lets jobs use the calendar again.
            SendToAllPartitions();
            Answer(new CalendarReply.Refused(refusal));
        }
        else
        {
            PersistChange(new CalendarEntry(catalogue.Version + 1, [], [asked.Calendar]), JobChange.Deleted);
        }
    }

    private void Answer(CalendarReply reply)
    {
        asker.Tell(reply);
        asker = null;
        while (asker is null && waiting.TryDequeue(out var next))
            StartChange(next.Command, next.Asker);
    }

    private void SendToAllPartitions()
    {
        recorded.RequestFromAll(catalogue.Version);
        SendDueMessages();
    }

    private void SendDueMessages()
    {
        var now = Clock.Now();
        var update = new CalendarsUpdate(catalogue, Self);
        foreach (var partition in recorded.TakeDue(now))
        {
            partitions[partition].Tell(update);
            // The update unblocks every calendar in that partition, so the deletion check must be repeated.
            deletion?.AskAgain(partition);
        }

        foreach (var partition in deletion?.TakeDue(now) ?? [])
            partitions[partition].Tell(new AskCalendarUsers(deletion!.Calendar, Self));
        SetTimer();
    }

    private void SetTimer() => Timer.WakeAt(Instants.Earliest(recorded.NextResendAt, deletion?.Next));

    private sealed record FormatDecided(
        CalendarDefinition Calendar,
        JobChange Change,
        IActorRef Asker,
        string? Refusal
    );
}
