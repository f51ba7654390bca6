using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>Decides the result of calendar commands, without side effects.</summary>
public static class CalendarRules
{
    private const int MaxListedJobs = 5;

    /// <param name="Reply">If not null, send this reply and change nothing.</param>
    /// <param name="CalendarToSave">Null if the calendar is deleted or unchanged.</param>
    public readonly record struct Decision(CalendarReply? Reply, JobChange Change, CalendarDefinition? CalendarToSave);

    public static Decision Decide(CalendarCatalogue known, CalendarCommand command)
    {
        var present = known.Find(command.Calendar);
        return command switch
        {
            CalendarCommand.Put x => DecidePut(known, present, x.Definition),
            CalendarCommand.Import x => DecidePut(known, present, WithImportedDates(present, x)),
            CalendarCommand.Delete x => present is null
                ? new Decision(new CalendarReply.NotFound(x.Calendar), JobChange.None, null)
                : new Decision(null, JobChange.Deleted, null),
            _ => throw new InvalidOperationException($"Unknown command {command.GetType().Name}."),
        };
    }

    /// <summary>Why the calendar cannot be deleted, or null if no job uses it.</summary>
    /// <param name="users">The number of jobs that use it.</param>
    /// <param name="names">The names of at least the first few of those jobs.</param>
    public static string? WhyCannotDelete(CalendarId calendar, int users, IEnumerable<JobId> names)
    {
        if (users == 0)
            return null;
        var first = string.Join(", ", names.Order().Take(MaxListedJobs));
        var (jobs, them) = users == 1 ? ("job", "it") : ("jobs", "them");
        return $"calendar '{calendar}' is used by {users} {jobs}: {first}{(users > MaxListedJobs ? ", ..." : "")}; remove it from {them} first";
    }

    private static CalendarDefinition WithImportedDates(CalendarDefinition? present, CalendarCommand.Import import)
    {
        var calendar = present ?? new CalendarDefinition { Name = import.Calendar };
        return calendar with { Dates = import.Dates };
    }

    private static Decision DecidePut(CalendarCatalogue known, CalendarDefinition? present, CalendarDefinition wanted)
    {
        if (wanted.Equals(present))
            return new Decision(null, JobChange.None, null);
        if (present is null && known.All.Count >= CalendarCatalogue.MaxCalendars)
            return Refuse($"the cluster has reached its limit of {known.All.Count} calendars; delete an unused one");
        if (wanted.Dates.Count > CalendarDefinition.MaxDates)
            return Refuse(
                $"calendar '{wanted.Name}' would have {wanted.Dates.Count} dates; the limit is {CalendarDefinition.MaxDates} per calendar"
            );
        var others = known.All.Values.Where(c => c.Name != wanted.Name).Sum(c => c.Dates.Count);
        if (others + wanted.Dates.Count > CalendarCatalogue.MaxTotalDates)
            return Refuse(
                $"all calendars together would have {others + wanted.Dates.Count} dates; "
                    + $"the limit is {CalendarCatalogue.MaxTotalDates} per cluster, so remove past dates"
            );
        return new Decision(null, present is null ? JobChange.Created : JobChange.Updated, wanted);
    }

    private static Decision Refuse(string reason) => new(new CalendarReply.Refused(reason), JobChange.None, null);
}
