namespace Dcron.Core.Schedules;

/// <summary><c>@at 2026-12-24T18:00:00+01:00</c>: due once, at that instant.</summary>
public sealed class OnceSchedule : Schedule
{
    public const string Keyword = "@at";
    internal const string Example = "@at 2026-12-24T18:00:00+01:00";

    private OnceSchedule(string text, string? timeZone, DateTimeOffset at)
        : base(text, timeZone) => DueTime = at;

    /// <summary>UTC, whole seconds.</summary>
    public DateTimeOffset DueTime { get; }

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after) => DueTime > after ? DueTime : null;

    internal static Schedule? Parse(string text, string? timeZone, string argument, List<Problem> problems)
    {
        if (argument.Length == 0)
            return Refuse($"{Keyword} must be followed by a timestamp");
        if (!Instants.HasTimestampSyntax(argument))
            return Refuse($"'{argument}' after {Keyword} is not an RFC 3339 timestamp with an offset or Z");
        if (!Instants.TryParse(argument, out var at))
            return Refuse($"'{argument}' specifies a date or time that does not exist");
        if (at.Ticks % TimeSpan.TicksPerSecond != 0)
            return Refuse($"'{argument}' has fractional seconds; due times must be whole seconds");
        return new OnceSchedule(text, timeZone, at);

        Schedule? Refuse(string message)
        {
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, message, Example));
            return null;
        }
    }
}
