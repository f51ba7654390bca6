using Dcron.Core.Calendars;

namespace Dcron.Core.Definitions;

/// <summary>An immutable snapshot of all calendars in the cluster.</summary>
public sealed class CalendarCatalogue
{
    public const int MaxCalendars = 300;

    /// <summary>Dates are limited across all calendars, because every partition holds all of them.</summary>
    public const int MaxTotalDates = 50_000;

    public static readonly CalendarCatalogue Empty = Create(0, []);

    private readonly ImmutableArray<CalendarDefinition> blackouts;

    private CalendarCatalogue(long version, ImmutableSortedDictionary<CalendarId, CalendarDefinition> all)
    {
        Version = version;
        All = all;
        blackouts = [.. all.Values.Where(c => c.Blackout is not null)];
    }

    /// <summary>Increases with every change.</summary>
    public long Version { get; }

    public ImmutableSortedDictionary<CalendarId, CalendarDefinition> All { get; }

    public static CalendarCatalogue Create(long version, IEnumerable<CalendarDefinition> calendars) =>
        new(version, calendars.ToImmutableSortedDictionary(c => c.Name, c => c));

    public CalendarDefinition? Find(CalendarId name) => All.GetValueOrDefault(name);

    public CalendarCatalogue WithChanges(
        long version,
        IEnumerable<CalendarDefinition> put,
        IEnumerable<CalendarId> deleted
    ) => new(version, All.RemoveRange(deleted).SetItems(put.Select(c => KeyValuePair.Create(c.Name, c))));

    /// <summary>The calendars that apply to a job: those that it names, then blackouts. Unknown names are
    /// ignored.</summary>
    public ImmutableArray<CalendarDefinition> GetApplicable(JobDefinition job)
    {
        if (job.Calendars.IsEmpty && (blackouts.IsEmpty || job.IgnoreBlackouts || job.IsLocal))
            return [];
        var applied = ImmutableArray.CreateBuilder<CalendarDefinition>();
        foreach (var name in job.Calendars)
            if (Find(name) is { } calendar)
                applied.Add(calendar);
        if (job.IgnoreBlackouts)
            return applied.DrainToImmutable();
        foreach (var blackout in blackouts)
            if (!job.Calendars.Contains(blackout.Name) && blackout.Blackout!.AppliesTo(job.Labels))
                applied.Add(blackout);
        return applied.DrainToImmutable();
    }

    /// <summary>The calendars that a job names but that do not exist.</summary>
    public IEnumerable<CalendarId> FindMissingCalendars(JobDefinition job) =>
        job.Calendars.Where(name => !All.ContainsKey(name));
}
