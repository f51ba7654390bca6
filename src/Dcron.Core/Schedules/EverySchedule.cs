namespace Dcron.Core.Schedules;

/// <summary><c>@every 1h30m</c>: due at each multiple of the period since 1970-01-01T00:00:00Z. Edits, restarts,
/// failovers and time zones therefore do not shift its due times.</summary>
public sealed class EverySchedule : Schedule
{
    public const string Keyword = "@every";
    internal const string Example = "@every 1h30m";

    private readonly long periodSeconds;

    private EverySchedule(string text, string? timeZone, TimeSpan period)
        : base(text, timeZone)
    {
        Period = period;
        periodSeconds = period.Ticks / TimeSpan.TicksPerSecond;
    }

    /// <summary>Whole seconds, at least one.</summary>
    public TimeSpan Period { get; }

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after)
    {
        var now = after.ToUnixTimeSeconds();
        var next = now - GetSecondsIntoPeriod(now) + (Int128)periodSeconds;
        return next > DateTimeOffset.MaxValue.ToUnixTimeSeconds()
            ? null
            : DateTimeOffset.FromUnixTimeSeconds((long)next);
    }

    /// <summary>Returns an <see cref="AnchoredSchedule"/> if <c>from</c> follows the period.</summary>
    internal static Schedule? Parse(
        string text,
        string argument,
        ScheduleParser.Context context,
        List<Problem> problems
    )
    {
        var words = CronFields.SplitOnWhitespace(argument);
        var from = Array.FindIndex(words, word => word.Equals("from", StringComparison.OrdinalIgnoreCase));
        if (from >= 0)
            argument = string.Join(' ', words[..from]);

        if (argument.Length == 0)
            return Refuse($"{Keyword} must be followed by an interval");
        if (DurationText.GetMissingUnitHint(argument) is { } question)
        {
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, $"{Keyword} {question}"));
            return null;
        }

        if (!DurationText.TryParse(argument, out var period))
            return Refuse(
                $"'{argument}' after {Keyword} is not a valid duration: expected {DurationText.FormatDescription}"
            );
        if (period < TimeSpan.FromSeconds(1) || period.Ticks % TimeSpan.TicksPerSecond != 0)
            return Refuse($"the interval {argument} must be a whole number of seconds, at least 1s");
        if (from >= 0)
            return AnchoredSchedule.Parse(text, period, string.Join(' ', words[(from + 1)..]), context, problems);
        return new EverySchedule(text, context.TimeZone, period);

        Schedule? Refuse(string message)
        {
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, message, Example));
            return null;
        }
    }

    // Never negative, even before 1970.
    private long GetSecondsIntoPeriod(long seconds)
    {
        var remainder = seconds % periodSeconds;
        return remainder < 0 ? remainder + periodSeconds : remainder;
    }
}
