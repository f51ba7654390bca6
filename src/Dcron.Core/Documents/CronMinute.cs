using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>Reads and replaces the minute of a single-minute schedule, such as <c>30 2 * * *</c> or <c>@daily</c>,
/// without changing its frequency.</summary>
internal static class CronMinute
{
    public const string NoSingleMinuteReason = "its schedule does not specify a single minute of the hour";

    // Counted from the end, because a seconds field may come first.
    private static readonly Index MinuteFieldIndex = ^5;

    /// <summary>The schedule's minute as a number or <c>H</c>. Null if it has no single minute.</summary>
    public static string? FromSchedule(Schedule schedule) =>
        GetScheduleParts(schedule).Select(GetMinuteField).Distinct().ToList() is [var one] && IsSingleMinute(one)
            ? one
            : null;

    public static bool IsSingleMinute(string text) => text == "H" || ParseNumber(text) is not null;

    public static int? ParseNumber(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n < 60 ? n : null;

    /// <summary>The schedule's text with only the minute replaced. <see cref="FromSchedule"/> must return a minute for
    /// the schedule.</summary>
    public static string ReplaceMinute(Schedule schedule, string minute)
    {
        if (FromSchedule(schedule) == minute)
            return schedule.Text;

        var parts = new List<string>();
        foreach (var cron in GetScheduleParts(schedule).Cast<CronSchedule>())
        {
            var text = cron.Text.StartsWith('@') ? cron.Expression : cron.Text;
            var fields = text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            fields[MinuteFieldIndex] = minute;
            parts.Add(string.Join(' ', fields));
        }

        return string.Join($" {UnionSchedule.Separator} ", parts);
    }

    // Returns an empty string for a hash range such as H(0-7), because a replacement minute could fall outside that
    // range.
    private static string GetMinuteField(Schedule part) =>
        part is CronSchedule cron
        && (
            cron.Text.StartsWith('@')
            || !HashRanges.ContainsHashRange(CronFields.SplitOnWhitespace(cron.Text)[MinuteFieldIndex])
        )
            ? cron.Expression.Split(' ')[MinuteFieldIndex]
            : "";

    private static IEnumerable<Schedule> GetScheduleParts(Schedule schedule) =>
        schedule is UnionSchedule union ? union.Parts : [schedule];
}
