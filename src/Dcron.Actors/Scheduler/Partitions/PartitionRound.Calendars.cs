using Dcron.Actors.Protocol;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;
using Dcron.Core.Rules;

namespace Dcron.Actors.Scheduler.Partitions;

internal sealed partial class PartitionRound
{
    private const int FewUsers = 5;

    private readonly CalendarCatalogue calendarsBefore = partition.Jobs.Calendars;

    /// <summary>Persisted after the events. If it is lost, the calendars are resent, and applying them again is idempotent.</summary>
    public CalendarEntry? Calendars { get; private set; }

    private void Take(CalendarsUpdate told)
    {
        partition.ClosingCalendar = null;
        if (told.Catalogue.Version > partition.Jobs.Calendars.Version) ChangeTo(told);
        // Wait on a repeated update too: the revocations of the first one may still be unconfirmed.
        var revoking = partition.Jobs.All.Where(job => job.Revoking).Select(job => job.Name).ToList();
        replies.Add(_ => partition.Held.Hold(
            revoking,
            now + partition.Settings.RevocationTimeout,
            (nodes, self) => told.Keeper.Tell(new CalendarsRecorded(partition.Index, told.Catalogue.Version, nodes), self)));
    }

    private void Take(AskCalendarUsers ask)
    {
        partition.ClosingCalendar = ask.Calendar;
        var users = partition.Jobs.All.Where(job => !job.Deleted && job.Definition.Calendars.Contains(ask.Calendar)).Select(job => job.Name).Order().ToList();
        replies.Add(self => ask.Keeper.Tell(new CalendarUsers(partition.Index, ask.Calendar, users.Count, [.. users.Take(FewUsers)]), self));
    }

    private void ChangeTo(CalendarsUpdate told)
    {
        Calendars = CalendarEntry.Between(calendarsBefore, told.Catalogue);
        partition.Jobs.Calendars = told.Catalogue;
        context = partition.Context(now);
        foreach (var job in partition.Jobs.All.ToList())
        {
            if (ReferenceEquals(job.Bind(told.Catalogue), job)) continue;
            var known = context with { Fault = partition.Quarantine.FaultOf(job.Name) };
            Decide(job.Name, before => JobDecisions.CalendarsChanged(before!, known));
        }
    }

    private JobReply.Refused? RefuseClosing(JobCommand command) =>
        command is JobCommand.Put put && partition.ClosingCalendar is { } closing && put.Definition.Calendars.Contains(closing)
            ? new JobReply.Refused($"calendar '{closing}', which job '{put.Job}' names, is being deleted")
            : null;
}
