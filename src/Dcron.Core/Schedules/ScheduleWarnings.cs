namespace Dcron.Core.Schedules;

/// <summary>
/// Warns of valid schedules that mean something else in the scheduler they were probably copied from. Dcron's
/// interpretation cannot change, because stored jobs rely on it.
/// </summary>
public static class ScheduleWarnings
{
    private static readonly JobId AnyJob = JobId.Of("job");

    /// <summary>
    /// At most one warning per part of the schedule, giving its meaning in Dcron and the syntax for the other meaning.
    /// </summary>
    public static ImmutableArray<string> Collect(Schedule schedule) =>
        schedule switch
        {
            UnionSchedule union => [.. union.Parts.SelectMany(part => Collect(part))],
            CronSchedule cron
                when !cron.Text.StartsWith('@') && Find(cron, CronFields.Split(cron.Text)) is { } warning => [warning],
            _ => [],
        };

    private static string? Find(CronSchedule cron, string[] fields) =>
        CheckAwsSyntax(cron, fields) ?? CheckQuartzWeekdays(cron, fields) ?? CheckBothDayFields(cron, fields);

    private static string? CheckAwsSyntax(CronSchedule cron, string[] fields) =>
        QuartzCron.FromAws(fields) is { } aws
            ? $"'{cron.Text}' looks like an AWS cron expression, but Dcron reads the first of six fields as seconds, so it runs {Describe(cron)}. "
                + $"{Advise("AWS", aws)}. To keep it as it is, replace '?' with '*'"
            : null;

    // Weekday 0 gives no warning: it implies a dialect that numbers days as Dcron does, such as Spring.
    private static string? CheckQuartzWeekdays(CronSchedule cron, string[] fields) =>
        QuartzCron.FromQuartz(fields) is { Text: { } text } quartz
        && !AreSameWeekdays(CronFields.Split(cron.Expression)[^1], CronFields.Split(text)[^1])
            ? $"'{cron.Text}' looks like a Quartz cron expression, where weekday 1 is Sunday, but in Dcron 1 is Monday, so it runs {Describe(cron)}. "
                + $"{Advise("Quartz", quartz)}. To keep it as it is, replace '?' with '*'"
            : null;

    // As in cron, a field that starts with a star does not count as restricted, even with a step.
    private static string? CheckBothDayFields(CronSchedule cron, string[] fields)
    {
        var day = fields[^3];
        var weekday = fields[^1];
        if (day[0] is '*' or '?' || weekday[0] is '*' or '?')
            return null;
        if (CronValues.TryRead(day, 1, 31, out var days) && days.Length == 31 && AreSameWeekdays(weekday, "*"))
            return null;
        return $"'{cron.Text}' restricts both day fields, and in Dcron both must match, so it runs {Describe(cron)}. "
            + $"To run when either matches, as classic cron does, write '{CronFields.EitherDay(fields)}'";
    }

    private static bool AreSameWeekdays(string one, string other) =>
        CronValues.TryRead(one, 0, CronValues.SundayAsSeven, out var these)
        && CronValues.TryRead(other, 0, CronValues.SundayAsSeven, out var those)
            ? these.SequenceEqual(those)
            : one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static string Advise(string dialect, Translation translation) =>
        translation.TryAdvise(null, AnyJob, out var advice)
            ? $"For the {dialect} meaning, {advice}"
            : $"The {dialect} meaning has no exact equivalent: {advice}";

    private static string Describe(CronSchedule cron) => ScheduleWords.Describe(cron).TrimEnd(',');
}
