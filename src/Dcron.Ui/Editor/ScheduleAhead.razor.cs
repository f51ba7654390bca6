using Dcron.Core.Calendars;
using Dcron.Ui.Live;

namespace Dcron.Ui.Editor;

/// <summary>Previews a job's next due times, taking calendars into account.</summary>
public sealed partial class ScheduleAhead
{
    private const int MaxShown = 4;

    private readonly Dictionary<CalendarId, CalendarDefinition?> calendars = [];
    private IReadOnlyList<(DateTimeOffset At, string? Excluded)> nextDueTimes = [];
    private bool hasLoadedBlackouts;

    /// <summary>Null while the schedule is invalid.</summary>
    [Parameter, EditorRequired]
    public JobDefinition? Job { get; set; }

    private string JobZone => Job?.Schedule.TimeZone ?? "UTC";

    private bool ShowsBothZones => JobZone != Viewer.TimeZoneId;

    protected override IDisposable? Subscribe() => Ticker.Watch(RerenderAsync);

    protected override Task RefreshAsync()
    {
        ComputeDueTimes();
        return Task.CompletedTask;
    }

    protected override async Task OnParametersSetAsync()
    {
        ComputeDueTimes();
        if (await LoadCalendarsAsync())
            ComputeDueTimes();
    }

    private void ComputeDueTimes()
    {
        var known = Job?.BindCalendars(CalendarCatalogue.Create(0, calendars.Values.OfType<CalendarDefinition>()));
        var found = new List<(DateTimeOffset, string?)>();
        DateTimeOffset? coolsUntil = null;
        var first = known?.NextDue(Clock.GetUtcNow());
        for (var at = first; at is { } next && found.Count < MaxShown; at = known!.NextDue(next))
        {
            var why = known!.WhyExcluded(next) ?? (next <= coolsUntil ? "cooldown" : null);
            found.Add((next, why));
            if (why is null)
                coolsUntil = next + known.Cooldown;
        }

        nextDueTimes = found;
    }

    // If no scheduler is reachable, the preview ignores calendars.
    private async Task<bool> LoadCalendarsAsync()
    {
        try
        {
            var wanted = (Job?.Calendars ?? []).Where(c => !calendars.ContainsKey(c)).ToList();
            if (!hasLoadedBlackouts)
            {
                var all = await Client.ListCalendarsAsync(CancellationToken.None);
                wanted.AddRange(all.Where(c => c.Blackout).Select(c => c.Name));
                hasLoadedBlackouts = true;
            }

            foreach (var name in wanted.Distinct())
                calendars[name] = await Client.FindCalendarAsync(name, CancellationToken.None);
            return wanted.Count > 0;
        }
        catch (SchedulerUnavailableException)
        {
            return false;
        }
    }

    /// <summary>A note that explains a one-hour shift on the day of a DST change. Null on other days.</summary>
    internal static string? DescribeDstChange(DateTimeOffset at, string zoneName)
    {
        var zone = TimeZones.Find(zoneName) ?? ZoneClock.Utc;
        // Clocks change at night, so comparing offsets at noon works for any due time.
        var noon = zone.ToLocal(at).Date.AddHours(12);
        return (zone.GetUtcOffset(noon) - zone.GetUtcOffset(noon.AddDays(-1))).Ticks switch
        {
            > 0 => "DST: clocks go forward that day",
            < 0 => "DST: clocks go back that day",
            _ => null,
        };
    }

    private static string FormatTime(DateTimeOffset at, string zone) =>
        (TimeZones.Find(zone) ?? ZoneClock.Utc)
            .ToLocal(at)
            .ToString("ddd d MMM HH:mm:ss", CultureInfo.InvariantCulture);
}
