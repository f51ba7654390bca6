using System.Globalization;
using Dcron.Actors.Client;
using Dcron.Actors.Protocol;
using Dcron.Core.Calendars;
using Dcron.Core.Definitions;
using Dcron.Core.Schedules;
using Dcron.Ui.Live;
using Microsoft.AspNetCore.Components;

namespace Dcron.Ui.Editor;

/// <summary>When a job would be due, under the calendars that there are.</summary>
public sealed partial class ScheduleAhead
{
    private const int Shown = 4;

    private readonly Dictionary<CalendarId, CalendarDefinition?> calendars = [];
    private IReadOnlyList<(DateTimeOffset At, string? Excluded)> due = [];
    private bool hasBlackouts;

    /// <summary>Null: its schedule cannot be read yet.</summary>
    [Parameter, EditorRequired]
    public JobDefinition? Job { get; set; }

    [Inject]
    private IDcronClient Client { get; set; } = null!;

    [Inject]
    private TimeProvider Clock { get; set; } = null!;

    [Inject]
    private Ticker Ticker { get; set; } = null!;

    private string JobZone => Job?.Schedule.TimeZone ?? "UTC";

    private bool TwoZones => JobZone != Viewer.Zone;

    protected override IDisposable? Subscribe() => Ticker.Watch(ShowAsync);

    protected override Task RefreshAsync()
    {
        Look();
        return Task.CompletedTask;
    }

    protected override async Task OnParametersSetAsync()
    {
        Look();
        if (await LearnAsync()) Look();
    }

    private void Look()
    {
        var known = Job?.Bind(CalendarCatalogue.Of(0, calendars.Values.OfType<CalendarDefinition>()));
        var found = new List<(DateTimeOffset, string?)>();
        for (var at = known?.NextDue(Clock.GetUtcNow()); at is { } next && found.Count < Shown; at = known!.NextDue(next)) found.Add((next, known!.WhyExcluded(next)));
        due = found;
    }

    // Without a scheduler nobody knows the calendars; the times are then those of the schedule alone.
    private async Task<bool> LearnAsync()
    {
        try
        {
            var wanted = (Job?.Calendars ?? []).Where(c => !calendars.ContainsKey(c)).ToList();
            if (!hasBlackouts)
            {
                wanted.AddRange((await Client.ListCalendarsAsync(CancellationToken.None)).Where(c => c.Blackout).Select(c => c.Name));
                hasBlackouts = true;
            }

            foreach (var name in wanted.Distinct()) calendars[name] = await Client.FindCalendarAsync(name, CancellationToken.None);
            return wanted.Count > 0;
        }
        catch (SchedulerUnavailableException)
        {
            return false;
        }
    }

    /// <summary>A due time that is an hour off from the day before has a reason; null: it is not on such a day.</summary>
    internal static string? ClockChange(DateTimeOffset at, string zoneName)
    {
        var zone = TimeZones.Find(zoneName) ?? TimeZoneInfo.Utc;
        // Clocks are set at night, so noon tells the days apart whatever time the job is due at.
        var noon = TimeZoneInfo.ConvertTime(at, zone).Date.AddHours(12);
        return (zone.GetUtcOffset(noon) - zone.GetUtcOffset(noon.AddDays(-1))).Ticks switch
        {
            > 0 => "DST: clocks go forward that day",
            < 0 => "DST: clocks go back that day",
            _ => null,
        };
    }

    private static string Written(DateTimeOffset at, string zone) =>
        TimeZoneInfo.ConvertTime(at, TimeZones.Find(zone) ?? TimeZoneInfo.Utc).ToString("ddd d MMM HH:mm:ss", CultureInfo.InvariantCulture);
}
