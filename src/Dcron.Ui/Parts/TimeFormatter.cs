using System.Text.RegularExpressions;
using Dcron.Ui.Live;

namespace Dcron.Ui.Parts;

/// <summary>Formats times and durations for display.</summary>
internal static partial class TimeFormatter
{
    /// <summary>Date, time and zone.</summary>
    public static string FormatFull(DateTimeOffset at, Viewer viewer) =>
        $"{ToViewerZone(at, viewer):yyyy-MM-dd HH:mm:ss} {FormatUtcOffset(at, viewer)}";

    /// <summary>Replaces the UTC timestamps in a cluster message with the viewer's local time, formatted by
    /// <see cref="FormatFull"/>.</summary>
    public static string LocalizeTimestamps(string sentence, Viewer viewer)
    {
        string Localize(string text) =>
            DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
                ? FormatFull(at, viewer)
                : text;
        return UtcTimestampRegex().Replace(sentence, found => Localize(found.Value));
    }

    /// <summary>Only the time for today, otherwise the date and time.</summary>
    public static string FormatShort(DateTimeOffset at, DateTimeOffset now, Viewer viewer)
    {
        var there = ToViewerZone(at, viewer);
        var here = ToViewerZone(now, viewer);
        return there.Date == here.Date ? there.ToString("HH:mm:ss", CultureInfo.InvariantCulture)
            : there.Year == here.Year ? there.ToString("ddd d MMM HH:mm", CultureInfo.InvariantCulture)
            : there.ToString("d MMM yyyy HH:mm", CultureInfo.InvariantCulture);
    }

    public static string FormatDate(DateTimeOffset at, Viewer viewer) =>
        ToViewerZone(at, viewer).ToString("ddd d MMM yyyy", CultureInfo.InvariantCulture);

    public static string FormatTimeOfDay(DateTimeOffset at, Viewer viewer, bool seconds = false) =>
        ToViewerZone(at, viewer).ToString(seconds ? "HH:mm:ss" : "HH:mm", CultureInfo.InvariantCulture);

    /// <summary><c>UTC</c>, or the zone's UTC offset at that instant.</summary>
    public static string FormatUtcOffset(DateTimeOffset at, Viewer viewer) =>
        viewer.TimeZoneId is "UTC" or "Etc/UTC"
            ? "UTC"
            : ToViewerZone(at, viewer).ToString("'UTC'zzz", CultureInfo.InvariantCulture);

    /// <summary>The time zone of a job's schedule. Null if it is the viewer's zone, or the schedule does not use
    /// one.</summary>
    public static string? GetJobZoneIfDifferent(JobView? job, Viewer viewer) =>
        job is not null
        && ScheduleDescriber.GetDisplayedTimeZone(job.Definition.Schedule) is { } zone
        && zone != viewer.TimeZoneId
            ? zone
            : null;

    public static DateTimeOffset ConvertLocalToUtc(DateTime local, ZoneClock zone) =>
        new DateTimeOffset(local, zone.GetUtcOffset(local)).ToUniversalTime();

    /// <summary>Uses UTC, so that a link means the same in every time zone.</summary>
    public static string FormatForUrl(DateTimeOffset at) =>
        at.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm'Z'", CultureInfo.InvariantCulture);

    /// <summary>Parses an instant from a URL. Null if it is invalid.</summary>
    public static DateTimeOffset? ParseInstant(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
        && at.Year is > 1970 and < 9000
            ? at
            : null;

    /// <summary>One or two units, such as <c>3.2 s</c>, <c>4 min 10 s</c>, <c>2 d 3 h</c>.</summary>
    public static string FormatDuration(TimeSpan length)
    {
        var c = CultureInfo.InvariantCulture;
        return length switch
        {
            { TotalMilliseconds: < 1 } => "0 s",
            { TotalSeconds: < 1 } => string.Create(c, $"{length.TotalMilliseconds:0} ms"),
            { TotalSeconds: < 10 } => string.Create(c, $"{length.TotalSeconds:0.#} s"),
            { TotalMinutes: < 1 } => string.Create(c, $"{(int)length.TotalSeconds} s"),
            { TotalHours: < 1 } => FormatTwoUnits((int)length.TotalMinutes, "min", length.Seconds, "s"),
            { TotalDays: < 1 } => FormatTwoUnits((int)length.TotalHours, "h", length.Minutes, "min"),
            _ => FormatTwoUnits((int)length.TotalDays, "d", length.Hours, "h"),
        };

        static string FormatTwoUnits(int many, string unit, int rest, string smaller) =>
            rest == 0 ? $"{many} {unit}" : $"{many} {unit} {rest} {smaller}";
    }

    [GeneratedRegex(@"\b\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", RegexOptions.ExplicitCapture, Timeout.Infinite)]
    private static partial Regex UtcTimestampRegex();

    private static DateTimeOffset ToViewerZone(DateTimeOffset at, Viewer viewer) => viewer.TimeZone.ToLocal(at);
}
