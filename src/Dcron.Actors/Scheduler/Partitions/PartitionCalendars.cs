using Dcron.Actors.Protocol;

namespace Dcron.Actors.Scheduler.Partitions;

/// <summary>Applies calendar changes to a partition's jobs, and guards a calendar during its deletion.</summary>
internal sealed class PartitionCalendars(Partition partition)
{
    private const int MaxListedJobs = 5;

    // While a calendar's deletion is pending, no job may start using that calendar.
    private CalendarId? calendarBeingDeleted;

    public void HandleCalendarsUpdate(PartitionRound round, CalendarsUpdate update)
    {
        calendarBeingDeleted = null;
        if (update.Catalogue.Version > partition.Jobs.Calendars.Version)
            ApplyCalendars(round, update);
        // Wait for revocations even if the update is a repeat, because those of the original update may still be
        // unconfirmed.
        var revoking = partition.Jobs.AllJobs.Where(job => job.IsRevoking).Select(job => job.Name).ToList();
        round.QueueReply(_ =>
            partition.HeldReplies.HoldUntilRevocationsConfirmed(
                revoking,
                round.Now + partition.Settings.RevocationTimeout,
                (nodes, self) =>
                    update.ReplyTo.Tell(new CalendarsRecorded(partition.Index, update.Catalogue.Version, nodes), self)
            )
        );
    }

    public void HandleAskCalendarUsers(PartitionRound round, AskCalendarUsers ask)
    {
        calendarBeingDeleted = ask.Calendar;
        var users = partition
            .Jobs.AllJobs.Where(job => !job.Deleted && job.Definition.Calendars.Contains(ask.Calendar))
            .Select(job => job.Name)
            .Order()
            .ToList();
        var answer = new CalendarUsers(partition.Index, ask.Calendar, users.Count, [.. users.Take(MaxListedJobs)]);
        round.QueueReply(self => ask.ReplyTo.Tell(answer, self));
    }

    public JobReply.Refused? RefuseIfCalendarIsBeingDeleted(JobCommand command) =>
        command is JobCommand.Put put
        && calendarBeingDeleted is { } closing
        && put.Definition.Calendars.Contains(closing)
            ? new JobReply.Refused($"calendar '{closing}', which job '{put.Job}' names, is being deleted")
            : null;

    private void ApplyCalendars(PartitionRound round, CalendarsUpdate update)
    {
        round.SetCalendars(update.Catalogue);
        foreach (var job in partition.Jobs.AllJobs.ToList())
        {
            if (ReferenceEquals(job.BindCalendars(update.Catalogue), job))
                continue;
            var known = round.Context with { QuarantineReason = partition.Quarantine.GetQuarantineReason(job.Name) };
            round.DecideAndCommit(job.Name, before => JobDecisions.HandleCalendarsChanged(before!, known));
        }
    }
}
