using System.Globalization;

namespace Dcron.Core.Schedules;

/// <summary>Describes schedules in English, such as <c>on weekdays at 08:30</c>. A schedule without an accurate short form is described field by field.</summary>
public static class ScheduleWords
{
    /// <summary>The description begins in lower case and omits the time zone.</summary>
    public static string Of(Schedule schedule) => schedule switch
    {
        UnionSchedule union => string.Join("; and ", union.Parts.Select(Of)),
        EverySchedule every => "every " + Length(every.Period),
        AnchoredSchedule anchored => $"every {Length(anchored.Period)} from {Moment(anchored.LocalStart)}",
        OnceSchedule once => once.At.ToString("'once, on' d MMMM yyyy 'at' HH:mm:ss 'UTC'", CultureInfo.InvariantCulture),
        ManualSchedule => "manual runs only",
        ClusterStartSchedule => "when the cluster starts",
        AfterSchedule after => Of(after),
        CronSchedule cron => CronWords.Of(cron.Expression),
        _ => schedule.Text,
    };

    /// <summary>The time zone of the times in the description. Null if it has no times or names the zone itself.</summary>
    public static string? ZoneOf(Schedule schedule) => schedule is CronSchedule or UnionSchedule or AnchoredSchedule ? schedule.TimeZone ?? "UTC" : null;

    private static string Of(AfterSchedule after)
    {
        var jobs = List([.. after.Jobs.Select(j => j.Value)], after.Join == AfterJoin.Any ? "or" : "and");
        return after.On switch
        {
            AfterOn.Success => $"after {jobs}",
            AfterOn.Failure => $"after a failure of {jobs}",
            AfterOn.Done => $"after {jobs}, regardless of outcome",
            _ => after.Text,
        };
    }

    /// <summary><c>a</c>, <c>a and b</c>, <c>a, b and c</c>.</summary>
    internal static string List(IReadOnlyList<string> items, string last = "and") =>
        items.Count == 1 ? items[0] : $"{string.Join(", ", items.SkipLast(1))} {last} {items[^1]}";

    /// <summary><c>minute</c>, <c>15 minutes</c>.</summary>
    internal static string Many(long count, string unit) => count == 1 ? unit : string.Create(CultureInfo.InvariantCulture, $"{count} {unit}s");

    private static string Moment(DateTime at) =>
        at.ToString(at.Second == 0 ? "d MMMM yyyy 'at' HH:mm" : "d MMMM yyyy 'at' HH:mm:ss", CultureInfo.InvariantCulture);

    private static string Length(TimeSpan period)
    {
        (long Seconds, string Name)[] units = [(86400, "day"), (3600, "hour"), (60, "minute"), (1, "second")];
        var seconds = (long)period.TotalSeconds;
        foreach (var (size, name) in units)
            if (seconds % size == 0) return seconds / size < 100 || size == 86400 ? Many(seconds / size, name) : DurationText.Format(period);
        return DurationText.Format(period);
    }
}
