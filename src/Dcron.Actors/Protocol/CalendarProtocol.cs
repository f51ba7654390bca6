namespace Dcron.Actors.Protocol;

/// <summary>Journal entry of the calendar actor and of each partition, with the changed calendars. As a snapshot, it
/// holds all calendars.</summary>
public sealed record CalendarEntry(
    long Version,
    ImmutableArray<CalendarDefinition> Put,
    ImmutableArray<CalendarId> Deleted
)
{
    public static CalendarEntry FromCatalogue(CalendarCatalogue all) => new(all.Version, [.. all.All.Values], []);

    public static CalendarEntry FromDifference(CalendarCatalogue from, CalendarCatalogue to) =>
        new(
            to.Version,
            [.. to.All.Values.Where(c => from.Find(c.Name)?.Equals(c) != true)],
            [.. from.All.Keys.Where(name => to.Find(name) is null)]
        );

    public CalendarCatalogue ApplyTo(CalendarCatalogue catalogue) => catalogue.WithChanges(Version, Put, Deleted);
}

/// <summary>Client to scheduler; answered by <see cref="CalendarFound"/>.</summary>
public sealed record FindCalendar(CalendarId Calendar);

/// <param name="Calendar">Null if the calendar does not exist.</param>
public sealed record CalendarFound(CalendarDefinition? Calendar);

/// <summary>Client to scheduler; answered by <see cref="CalendarsListed"/>.</summary>
public sealed record ListCalendars;

/// <param name="Items">In order of name.</param>
public sealed record CalendarsListed(ImmutableArray<CalendarSummary> Items);

// The following messages stay within one scheduler and have no serializer.

/// <summary>Calendar actor to partition: the full catalogue. Resent until answered by
/// <see cref="CalendarsRecorded"/>.</summary>
internal sealed record CalendarsUpdate(CalendarCatalogue Catalogue, IActorRef ReplyTo);

/// <summary>Partition to calendar actor: the version is durable, and the affected attempts are revoked, except on the
/// nodes that did not respond.</summary>
internal sealed record CalendarsRecorded(int Partition, long Version, IReadOnlyList<string> UnresponsiveNodes);

/// <summary>Calendar actor to partition: list the jobs that use this calendar, and reject new uses until the next
/// catalogue update. Answered by <see cref="CalendarUsers"/>.</summary>
internal sealed record AskCalendarUsers(CalendarId Calendar, IActorRef ReplyTo);

internal sealed record CalendarUsers(int Partition, CalendarId Calendar, int JobCount, IReadOnlyList<JobId> SampleJobs);
