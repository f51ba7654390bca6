namespace Dcron.Core.Schedules;

/// <summary>
/// <c>@every 1h30m</c>: due at each multiple of the period since 1970-01-01T00:00:00Z. Edits, restarts, failovers and
/// time zones therefore do not shift its due times.
/// </summary>
public sealed class EverySchedule : Schedule
{
    public const string Keyword = "@every";
    internal const string Example = "@every 1h30m";

    private readonly long seconds;

    private EverySchedule(string text, string? timeZone, TimeSpan period)
        : base(text, timeZone)
    {
        Period = period;
        this.seconds = period.Ticks / TimeSpan.TicksPerSecond;
    }

    /// <summary>Whole seconds, at least one.</summary>
    public TimeSpan Period { get; }

    public override DateTimeOffset? Next(DateTimeOffset after)
    {
        var now = after.ToUnixTimeSeconds();
        var next = now - Remainder(now) + (Int128)this.seconds;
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
        var words = CronFields.Split(argument);
        var from = Array.FindIndex(words, word => word.Equals("from", StringComparison.OrdinalIgnoreCase));
        if (from >= 0)
            argument = string.Join(' ', words[..from]);

        if (argument.Length == 0)
            problems.Add(new Problem(ScheduleParser.Field, $"{Keyword} must be followed by an interval", Example));
        else if (DurationText.GetMissingUnitHint(argument) is { } question)
            problems.Add(new Problem(ScheduleParser.Field, $"{Keyword} {question}"));
        else if (!DurationText.TryParse(argument, out var period))
            problems.Add(
                new Problem(
                    ScheduleParser.Field,
                    $"'{argument}' after {Keyword} is not a valid duration: expected {DurationText.Rule}",
                    Example
                )
            );
        else if (period < TimeSpan.FromSeconds(1) || period.Ticks % TimeSpan.TicksPerSecond != 0)
            problems.Add(
                new Problem(
                    ScheduleParser.Field,
                    $"the interval {argument} must be a whole number of seconds, at least 1s",
                    Example
                )
            );
        else if (from >= 0)
            return AnchoredSchedule.Parse(text, period, string.Join(' ', words[(from + 1)..]), context, problems);
        else
            return new EverySchedule(text, context.TimeZone, period);
        return null;
    }

    // Never negative, even before 1970.
    private long Remainder(long seconds)
    {
        var remainder = seconds % this.seconds;
        return remainder < 0 ? remainder + this.seconds : remainder;
    }
}
