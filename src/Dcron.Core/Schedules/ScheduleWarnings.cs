namespace Dcron.Core.Schedules;

/// <summary>Warns of valid schedules that mean something else in the scheduler they were probably copied from. Dcron's
/// interpretation cannot change, because stored jobs rely on it.</summary>
public static class ScheduleWarnings
{
    private static readonly JobId PlaceholderJobId = JobId.Parse("job");

    /// <summary>At most one warning per part of the schedule, giving its meaning in Dcron and the syntax for the other
    /// meaning.</summary>
    public static ImmutableArray<string> Collect(Schedule schedule) =>
        schedule switch
        {
            UnionSchedule union => [.. union.Parts.SelectMany(part => Collect(part))],
            CronSchedule cron
                when !cron.Text.StartsWith('@')
                    && FindWarning(cron, CronFields.SplitOnWhitespace(cron.Text)) is { } warning => [warning],
            _ => [],
        };

    private static string? FindWarning(CronSchedule cron, string[] fields) =>
        CheckAwsSyntax(cron, fields) ?? CheckQuartzWeekdays(cron, fields) ?? CheckBothDayFields(cron, fields);

    private static string? CheckAwsSyntax(CronSchedule cron, string[] fields) =>
        QuartzCron.TranslateAwsFields(fields) is { } aws
            ? $"'{cron.Text}' looks like an AWS cron expression, but Dcron reads the first of six fields as seconds, so it runs {Describe(cron)}. "
                + $"{FormatDialectAdvice("AWS", aws)}. To keep it as it is, replace '?' with '*'"
            : null;

    // Weekday 0 gives no warning: it implies a dialect that numbers days as Dcron does, such as Spring.
    private static string? CheckQuartzWeekdays(CronSchedule cron, string[] fields) =>
        QuartzCron.TranslateQuartzFields(fields) is { Text: { } text } quartz
        && !AreSameWeekdays(CronFields.SplitOnWhitespace(cron.Expression)[^1], CronFields.SplitOnWhitespace(text)[^1])
            ? $"'{cron.Text}' looks like a Quartz cron expression, where weekday 1 is Sunday, but in Dcron 1 is Monday, so it runs {Describe(cron)}. "
                + $"{FormatDialectAdvice("Quartz", quartz)}. To keep it as it is, replace '?' with '*'"
            : null;

    // As in cron, a field that starts with a star does not count as restricted, even with a step.
    private static string? CheckBothDayFields(CronSchedule cron, string[] fields)
    {
        var day = fields[^3];
        var weekday = fields[^1];
        if (day[0] is '*' or '?' || weekday[0] is '*' or '?')
            return null;
        if (CronValues.TryExpandField(day, 1, 31, out var days) && days.Length == 31 && AreSameWeekdays(weekday, "*"))
            return null;
        return $"'{cron.Text}' restricts both day fields, and in Dcron both must match, so it runs {Describe(cron)}. "
            + $"To run when either matches, as classic cron does, write '{CronFields.BuildUnionOfDayFields(fields)}'";
    }

    private static bool AreSameWeekdays(string one, string other) =>
        CronValues.TryExpandField(one, 0, CronValues.SundayAsSeven, out var these)
        && CronValues.TryExpandField(other, 0, CronValues.SundayAsSeven, out var those)
            ? these.SequenceEqual(those)
            : one.Equals(other, StringComparison.OrdinalIgnoreCase);

    private static string FormatDialectAdvice(string dialect, Translation translation) =>
        translation.TrySuggestEquivalent(null, PlaceholderJobId, out var advice)
            ? $"For the {dialect} meaning, {advice}"
            : $"The {dialect} meaning has no exact equivalent: {advice}";

    private static string Describe(CronSchedule cron) => ScheduleDescriber.Describe(cron).TrimEnd(',');
}
