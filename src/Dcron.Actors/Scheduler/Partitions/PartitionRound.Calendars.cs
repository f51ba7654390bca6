using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private const int MaxListedUsers = 5;

    private readonly CalendarCatalogue calendarsBefore = partition.Jobs.Calendars;

    /// <summary>
    /// Persisted after the events. If it is lost, the calendars are resent, and applying them again is idempotent.
    /// </summary>
    public CalendarEntry? Calendars { get; private set; }

    private void HandleCalendarsUpdate(CalendarsUpdate update)
    {
        partition.CalendarBeingDeleted = null;
        if (update.Catalogue.Version > partition.Jobs.Calendars.Version)
            ApplyCalendars(update);
        // Wait on a repeated update too: the revocations of the first one may still be unconfirmed.
        var revoking = partition.Jobs.All.Where(job => job.IsRevoking).Select(job => job.Name).ToList();
        replies.Add(_ =>
            partition.HeldReplies.Hold(revoking, now + partition.Settings.RevocationTimeout, (nodes, self) =>
                update.ReplyTo.Tell(new CalendarsRecorded(partition.Index, update.Catalogue.Version, nodes), self)
            )
        );
    }

    private void HandleAskCalendarUsers(AskCalendarUsers ask)
    {
        partition.CalendarBeingDeleted = ask.Calendar;
        var users = partition
            .Jobs.All.Where(job => !job.Deleted && job.Definition.Calendars.Contains(ask.Calendar))
            .Select(job => job.Name)
            .Order()
            .ToList();
        replies.Add(self =>
            ask.ReplyTo.Tell(
                new CalendarUsers(partition.Index, ask.Calendar, users.Count, [.. users.Take(MaxListedUsers)]),
                self
            )
        );
    }

    private void ApplyCalendars(CalendarsUpdate update)
    {
        Calendars = CalendarEntry.Between(calendarsBefore, update.Catalogue);
        partition.Jobs.Calendars = update.Catalogue;
        context = partition.CreateContext(now);
        foreach (var job in partition.Jobs.All.ToList())
        {
            if (ReferenceEquals(job.BindCalendars(update.Catalogue), job))
                continue;
            var known = context with { Fault = partition.Quarantine.FaultOf(job.Name) };
            Decide(job.Name, before => JobDecisions.CalendarsChanged(before!, known));
        }
    }

    private JobReply.Refused? RefuseIfCalendarIsBeingDeleted(JobCommand command) =>
        command is JobCommand.Put put
        && partition.CalendarBeingDeleted is { } closing
        && put.Definition.Calendars.Contains(closing)
            ? new JobReply.Refused($"calendar '{closing}', which job '{put.Job}' names, is being deleted")
            : null;
}
