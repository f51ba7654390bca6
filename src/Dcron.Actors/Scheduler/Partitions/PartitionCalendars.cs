using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies calendar changes to a partition's jobs, and guards a calendar during its deletion.</summary>
internal sealed class PartitionCalendars(Partition partition)
{
    private const int MaxListedUsers = 5;

    // Jobs may not start using this calendar.
    private CalendarId? beingDeleted;

    public void HandleCalendarsUpdate(PartitionRound round, CalendarsUpdate update)
    {
        beingDeleted = null;
        if (update.Catalogue.Version > partition.Jobs.Calendars.Version)
            ApplyCalendars(round, update);
        // Wait on a repeated update too: the revocations of the first one may still be unconfirmed.
        var revoking = partition.Jobs.All.Where(job => job.IsRevoking).Select(job => job.Name).ToList();
        round.Reply(_ =>
            partition.HeldReplies.Hold(revoking, round.Now + partition.Settings.RevocationTimeout, (nodes, self) =>
                update.ReplyTo.Tell(new CalendarsRecorded(partition.Index, update.Catalogue.Version, nodes), self)
            )
        );
    }

    public void HandleAskCalendarUsers(PartitionRound round, AskCalendarUsers ask)
    {
        beingDeleted = ask.Calendar;
        var users = partition
            .Jobs.All.Where(job => !job.Deleted && job.Definition.Calendars.Contains(ask.Calendar))
            .Select(job => job.Name)
            .Order()
            .ToList();
        round.Reply(self =>
            ask.ReplyTo.Tell(
                new CalendarUsers(partition.Index, ask.Calendar, users.Count, [.. users.Take(MaxListedUsers)]),
                self
            )
        );
    }

    public JobReply.Refused? RefuseIfCalendarIsBeingDeleted(JobCommand command) =>
        command is JobCommand.Put put && beingDeleted is { } closing && put.Definition.Calendars.Contains(closing)
            ? new JobReply.Refused($"calendar '{closing}', which job '{put.Job}' names, is being deleted")
            : null;

    private void ApplyCalendars(PartitionRound round, CalendarsUpdate update)
    {
        round.SetCalendars(update.Catalogue);
        foreach (var job in partition.Jobs.All.ToList())
        {
            if (ReferenceEquals(job.BindCalendars(update.Catalogue), job))
                continue;
            var known = round.Context with { Fault = partition.Quarantine.FaultOf(job.Name) };
            round.Decide(job.Name, before => JobDecisions.CalendarsChanged(before!, known));
        }
    }
}
