using System.Globalization;
using Dcron.Core.Schedules;

namespace Dcron.Core.Documents;

/// <summary>The minute of schedules that name just one, such as <c>30 2 * * *</c> or <c>@daily</c>: with another they are due as often as before.</summary>
internal static class CronMinute
{
    public const string None = "its schedule does not specify a single minute of the hour";

    // Counted from the end: seconds may stand before it.
    private static readonly Index Place = ^5;

    /// <summary>A number, or <c>H</c>; null: the schedule is of another kind.</summary>
    public static string? Of(Schedule schedule) => Parts(schedule).Select(MinuteOf).Distinct().ToList() is [var one] && IsOne(one) ? one : null;

    public static bool IsOne(string text) => text == "H" || Number(text) is not null;

    public static int? Number(string? text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) && n < 60 ? n : null;

    /// <summary>The text of a schedule that has <see cref="Of"/>, with all else as it was written.</summary>
    public static string With(Schedule schedule, string minute) => Of(schedule) == minute
        ? schedule.Text
        : string.Join($" {UnionSchedule.Separator} ", Parts(schedule).Cast<CronSchedule>().Select(cron =>
        {
            var fields = (cron.Text.StartsWith('@') ? cron.Expression : cron.Text).Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            fields[Place] = minute;
            return string.Join(' ', fields);
        }));

    // The expression has a number for H(0-7), but another minute could leave that range.
    private static string MinuteOf(Schedule part) =>
        part is CronSchedule cron && (cron.Text.StartsWith('@') || !HashRanges.AreIn(CronFields.Split(cron.Text)[Place]))
            ? cron.Expression.Split(' ')[Place]
            : "";

    private static IEnumerable<Schedule> Parts(Schedule schedule) => schedule is UnionSchedule union ? union.Parts : [schedule];
}
