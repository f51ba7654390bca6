namespace Dcron.Core.Schedules;

/// <summary><c>@every 2w from 2027-01-08T06:00</c>: due at the start and after each further period. Whole days are
/// calendar days in the schedule's time zone, with the daylight-saving rules of a fixed time in a
/// <see cref="CronSchedule"/>. Any other period is elapsed time.</summary>
public sealed partial class AnchoredSchedule : Schedule
{
    internal const string Example = "@every 2w from 2027-01-08T06:00";

    private readonly ZoneClock zone;
    private readonly long startTicks;
    private readonly bool isStartLocal;

    private AnchoredSchedule(string text, ScheduleParser.Context context, TimeSpan period, long start, bool isLocal)
        : base(text, context.TimeZone)
    {
        zone = context.Zone;
        Period = period;
        startTicks = start;
        isStartLocal = isLocal;
    }

    /// <summary>Whole seconds, at least one.</summary>
    public TimeSpan Period { get; }

    /// <summary>The first due time, in UTC.</summary>
    public DateTimeOffset FirstDueTime => new(isStartLocal ? zone.ToUtcTicks(startTicks) : startTicks, TimeSpan.Zero);

    /// <summary>The start in the schedule's zone. Later days use this time even if a clock change skipped it.</summary>
    internal DateTime LocalStart => new(isStartLocal ? startTicks : startTicks + zone.OffsetAt(startTicks));

    internal override string? Fault => zone.Fault;

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after)
    {
        if (Fault is not null)
            return null;
        var first = FirstDueTime;
        if (after < first)
            return first;

        // For a period of whole days, start the search one period early. The zone's offset may have changed by up to a
        // day since the start, so the count of calendar days can be behind the elapsed time.
        var inDays = Period.Ticks % TimeSpan.TicksPerDay == 0;
        var elapsed = (after - first).Ticks / Period.Ticks;
        for (var count = inDays ? Math.Max(1, elapsed - 1) : elapsed + 1; ; count++)
        {
            var ticks = (inDays ? LocalStart.Ticks : first.UtcTicks) + ((Int128)count * Period.Ticks);
            if (ticks > ZoneClock.MaxSupportedTicks)
                return null;
            var due = inDays ? zone.ToUtcTicks((long)ticks) : (long)ticks;
            if (due > after.UtcTicks)
                return new DateTimeOffset(due, TimeSpan.Zero);
        }
    }

    /// <param name="start">The text after <c>from</c>.</param>
    internal static Schedule? Parse(
        string text,
        TimeSpan period,
        string start,
        ScheduleParser.Context context,
        List<Problem> problems
    )
    {
        if (StartTimeRegex().Match(start) is not { Success: true } shape)
            return Refuse("'from' must be followed by a date, optionally with a time in whole seconds and an offset");

        var time = shape.Groups["time"].Value;
        var offset = shape.Groups["offset"].Value;
        var clock = time.Length switch
        {
            0 => "00:00:00",
            5 => time + ":00",
            _ => time,
        };
        if (!Instants.TryParse($"{shape.Groups["date"].Value}T{clock}{(offset.Length > 0 ? offset : "Z")}", out var at))
            return Refuse($"'{start}' specifies a date or time that does not exist");
        if (at.Year is < 1970 or > 9000)
            return Refuse($"'{start}' is not between the years 1970 and 9000");

        return new AnchoredSchedule(text, context, period, at.UtcTicks, isLocal: offset.Length == 0);

        Schedule? Refuse(string message)
        {
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, message, Example));
            return null;
        }
    }

    [GeneratedRegex(
        "^(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})([Tt ](?<time>[0-9]{2}:[0-9]{2}(:[0-9]{2})?)(?<offset>[Zz]|[+-][0-9]{2}:[0-9]{2})?)?$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex StartTimeRegex();
}
