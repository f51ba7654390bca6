namespace Dcron.Core.Schedules;

/// <summary>Describes schedules in English, such as <c>on weekdays at 08:30</c>. A schedule without an accurate short
/// form is described field by field.</summary>
public static class ScheduleDescriber
{
    /// <summary>The description begins in lower case and omits the time zone.</summary>
    public static string Describe(Schedule schedule) =>
        schedule switch
        {
            UnionSchedule union => string.Join("; and ", union.Parts.Select(Describe)),
            EverySchedule every => "every " + FormatPeriod(every.Period),
            AnchoredSchedule anchored =>
                $"every {FormatPeriod(anchored.Period)} from {FormatDateTime(anchored.LocalStart)}",
            OnceSchedule once => once.DueTime.ToString(
                "'once, on' d MMMM yyyy 'at' HH:mm:ss 'UTC'",
                CultureInfo.InvariantCulture
            ),
            ManualSchedule => "manual runs only",
            ClusterStartSchedule => "when the cluster starts",
            AfterSchedule after => DescribeDependencies(after),
            CronSchedule cron => CronDescriber.Describe(cron.Expression),
            _ => schedule.Text,
        };

    /// <summary>The time zone of the description's times. Null if it has none or names the zone itself.</summary>
    public static string? GetDisplayedTimeZone(Schedule schedule) =>
        schedule is CronSchedule or UnionSchedule or AnchoredSchedule ? schedule.TimeZone ?? "UTC" : null;

    private static string DescribeDependencies(AfterSchedule after)
    {
        var jobs = JoinList([.. after.Jobs.Select(j => j.Value)], after.Join == AfterJoin.Any ? "or" : "and");
        return after.On switch
        {
            AfterOn.Success => $"after {jobs}",
            AfterOn.Failure => $"after a failure of {jobs}",
            AfterOn.Done => $"after {jobs}, regardless of outcome",
            _ => after.Text,
        };
    }

    /// <summary>Joins the items as an English list: <c>a</c>, <c>a and b</c>, or <c>a, b and c</c>.</summary>
    internal static string JoinList(IReadOnlyList<string> items, string last = "and") =>
        items.Count == 1 ? items[0] : $"{string.Join(", ", items.SkipLast(1))} {last} {items[^1]}";

    /// <summary>Formats a count with its unit, such as <c>15 minutes</c>. A count of one yields only the unit:
    /// <c>minute</c>.</summary>
    internal static string Pluralize(long count, string unit) =>
        count == 1 ? unit : string.Create(CultureInfo.InvariantCulture, $"{count} {unit}s");

    private static string FormatDateTime(DateTime at) =>
        at.ToString(
            at.Second == 0 ? "d MMMM yyyy 'at' HH:mm" : "d MMMM yyyy 'at' HH:mm:ss",
            CultureInfo.InvariantCulture
        );

    private static string FormatPeriod(TimeSpan period)
    {
        (long Seconds, string Name)[] units = [(86400, "day"), (3600, "hour"), (60, "minute"), (1, "second")];
        var seconds = (long)period.TotalSeconds;
        foreach (var (size, name) in units)
            if (seconds % size == 0)
                return seconds / size < 100 || size == 86400
                    ? Pluralize(seconds / size, name)
                    : DurationText.Format(period);
        return DurationText.Format(period);
    }
}
