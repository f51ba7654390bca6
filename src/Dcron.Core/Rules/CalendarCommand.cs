using Dcron.Core.Calendars;
using Dcron.Core.Jobs;

namespace Dcron.Core.Rules;

/// <summary>A client's command for one calendar. The <see cref="CalendarReply"/> follows once every partition has
/// recorded the change and revoked the attempts that it excludes.</summary>
public abstract record CalendarCommand(CalendarId Calendar)
{
    /// <summary>Creates or replaces the calendar. An identical definition changes nothing.</summary>
    public sealed record Put(CalendarDefinition Definition) : CalendarCommand(Definition.Name);

    /// <summary>Replaces the calendar's non-recurring dates and keeps the rest. Creates the calendar if it does not
    /// exist.</summary>
    public sealed record Import(CalendarId Calendar, ImmutableSortedSet<DateOnly> Dates) : CalendarCommand(Calendar);

    /// <summary>Deletes the calendar. The command is refused while a job uses it.</summary>
    public sealed record Delete(CalendarId Calendar) : CalendarCommand(Calendar);
}

/// <summary>The answer to a <see cref="CalendarCommand"/>.</summary>
public abstract record CalendarReply
{
    /// <summary>The change is durable and known to every partition.</summary>
    /// <param name="Unreached">Nodes that did not confirm the revocation in time. They may still start newly excluded
    /// runs until they respond or leave.</param>
    public sealed record Accepted(JobChange Change, ImmutableArray<string> Unreached) : CalendarReply;

    public sealed record NotFound(CalendarId Calendar) : CalendarReply;

    public sealed record Refused(string Reason) : CalendarReply;
}

/// <summary>A calendar in a list.</summary>
/// <param name="Dates">The number of non-recurring dates.</param>
/// <param name="Yearly">The number of yearly dates.</param>
public sealed record CalendarSummary(
    CalendarId Name,
    string Description,
    string? TimeZone,
    int Dates,
    int Yearly,
    ImmutableSortedSet<DayOfWeek> Weekly,
    int Windows,
    bool Blackout
)
{
    public static CalendarSummary FromDefinition(CalendarDefinition c) =>
        new(
            c.Name,
            c.Description,
            c.TimeZone,
            c.Dates.Count,
            c.Yearly.Count,
            c.Weekly,
            c.Windows.Length,
            c.Blackout is not null
        );
}
