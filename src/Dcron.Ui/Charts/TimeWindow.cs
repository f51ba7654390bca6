using Dcron.Ui.Live;
using Dcron.Ui.Parts;

namespace Dcron.Ui.Charts;

/// <summary>The day, hour or minute of the timeline that a URL selects.</summary>
/// <param name="StepDuration">The duration of one bar in the most detailed chart.</param>
/// <param name="Date">The day in the viewer's time zone, or null for an hour or a minute.</param>
internal sealed record TimeWindow(DateTimeOffset From, DateTimeOffset To, TimeSpan StepDuration, DateOnly? Date)
{
    private const string DayFormat = "yyyy-MM-dd";

    public TimeSpan Duration => To - From;

    /// <summary>Parses the URL's parameters. Defaults to today, and returns null for an invalid time.</summary>
    public static TimeWindow? Parse(string? day, string? hour, string? minute, DateTimeOffset now, Viewer viewer)
    {
        if (minute is not null)
            return ParseInstant(minute) is { } at ? new(at, at.AddMinutes(1), TimeSpan.FromSeconds(1), null) : null;
        if (hour is not null)
            return ParseInstant(hour) is { } from ? new(from, from.AddHours(1), TimeSpan.FromMinutes(1), null) : null;
        if (day is null)
            return ForDay(DateOnly.FromDateTime(viewer.TimeZone.ToLocal(now).Date), viewer);
        return
            DateOnly.TryParseExact(day, DayFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var date)
            && date.Year is > 1970 and < 9000
            ? ForDay(date, viewer)
            : null;
    }

    public string Url => Date is { } date ? BuildDayUrl(date) : BuildUrl(From, StepDuration);

    public string PreviousUrl =>
        Date is { } date ? BuildDayUrl(date.AddDays(-1)) : BuildUrl(From - Duration, StepDuration);

    public string NextUrl => Date is { } date ? BuildDayUrl(date.AddDays(1)) : BuildUrl(To, StepDuration);

    /// <summary>The link that zooms in on a step, down to a window of one minute.</summary>
    public static string GetZoomInUrl(DateTimeOffset from, TimeSpan width, Viewer viewer)
    {
        if (width <= TimeSpan.FromMinutes(1))
            return "timeline?minute=" + TimeFormatter.FormatForUrl(from);
        return "timeline?hour=" + TimeFormatter.FormatForUrl(StartOfHour(from, viewer));
    }

    /// <summary>The link from a minute to its hour, or from an hour to its day. Null for a day.</summary>
    public string? GetZoomOutUrl(Viewer viewer)
    {
        if (Date is not null)
            return null;
        if (StepDuration < TimeSpan.FromMinutes(1))
            return "timeline?hour=" + TimeFormatter.FormatForUrl(StartOfHour(From, viewer));
        return BuildDayUrl(DateOnly.FromDateTime(viewer.TimeZone.ToLocal(From).Date));
    }

    // Uses the viewer's time zone, because some zones have half-hour offsets.
    private static DateTimeOffset StartOfHour(DateTimeOffset at, Viewer viewer) =>
        at.AddMinutes(-viewer.TimeZone.ToLocal(at).Minute);

    public string FormatTitle(Viewer viewer)
    {
        if (Date is { } date)
            return date.ToString("dddd d MMMM yyyy", CultureInfo.InvariantCulture);
        var start = $"{TimeFormatter.FormatDate(From, viewer)}, {TimeFormatter.FormatTimeOfDay(From, viewer)}";
        return StepDuration < TimeSpan.FromMinutes(1)
            ? start
            : $"{start} to {TimeFormatter.FormatTimeOfDay(To, viewer)}";
    }

    /// <summary>The running executions due in this window, newest first. A null job selects all jobs.</summary>
    public IReadOnlyList<ExecutionView> GetRunningExecutions(JobReadModel readModel, JobId? job)
    {
        var open = job is { } one
            ? readModel.GetOpenExecutions(one)
            : readModel.RunningJobs.SelectMany(j => j.OpenExecutions).Concat(readModel.OpenExecutionsOfDeletedJobs);
        var running = open.Where(o => o.Id.Due >= From && o.Id.Due < To)
            .Where(o => o.Attempts.Any(a => a.State == AttemptState.Running))
            .OrderByDescending(o => o.Id.Due);
        return [.. running.Select(o => ExecutionViews.MergeWithRecord(o, recorded: null, withOutput: false))];
    }

    private static string BuildUrl(DateTimeOffset from, TimeSpan step) =>
        $"timeline?{(step < TimeSpan.FromMinutes(1) ? "minute" : "hour")}={TimeFormatter.FormatForUrl(from)}";

    private static string BuildDayUrl(DateOnly date) =>
        "timeline?day=" + date.ToString(DayFormat, CultureInfo.InvariantCulture);

    private static TimeWindow ForDay(DateOnly date, Viewer viewer)
    {
        var zone = viewer.TimeZone;
        return new(StartOfDay(date, zone), StartOfDay(date.AddDays(1), zone), TimeSpan.FromMinutes(1), date);
    }

    // Some zones start daylight saving time at midnight, so the day begins an hour later.
    private static DateTimeOffset StartOfDay(DateOnly date, ZoneClock zone) =>
        new(zone.ToUtcTicks(date.ToDateTime(TimeOnly.MinValue).Ticks), TimeSpan.Zero);

    private static DateTimeOffset? ParseInstant(string text)
    {
        const string format = "yyyy-MM-dd'T'HH:mm'Z'";
        const DateTimeStyles utc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var isValid = DateTimeOffset.TryParseExact(text, format, CultureInfo.InvariantCulture, utc, out var at);
        return isValid && at.Year is > 1970 and < 9000 ? at : null;
    }
}
