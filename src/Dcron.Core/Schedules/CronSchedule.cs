using Cronos;

namespace Dcron.Core.Schedules;

/// <summary>
/// A cron expression in Cronos syntax, with 5 fields or 6 with leading seconds, or a macro such as <c>@daily</c>. The
/// day of month, month and day of week must all match. <c>H</c> (or <c>~</c>) is a value derived from the job's name,
/// and <c>H(0-7)</c> is such a value within a range.
/// </summary>
/// <remarks><para>When clocks are set forward, the skipped times are due once, at the first instant after the gap. In New York, <c>30 2 * * *</c> is then due at 03:00, and <c>20 * * * *</c> at 01:20, 03:00 and 03:20.</para> <para>When clocks are set back, an expression that repeats within the day (a star, range or step in the hour, minute or second) is due in both passes of the repeated hour. One with fixed times is due only in the first pass.</para> <para>These are the rules of Cronos, but only its calendar is used. Its own time zone arithmetic goes back in time in zones whose standard offset changes (Africa/Casablanca, Pacific/Apia), and omits the repeated hour in Europe/Dublin.</para></remarks>
public sealed class CronSchedule : Schedule
{
    internal const string Example = "30 4 * * MON-FRI";

    private readonly CronExpression expression;
    private readonly bool runsTwiceInRepeatedHour;
    private readonly ZoneClock zone;

    private CronSchedule(
        string text,
        string? timeZone,
        string spelled,
        CronExpression expression,
        bool repeats,
        ZoneClock zone
    )
        : base(text, timeZone)
    {
        Expression = spelled;
        this.expression = expression;
        runsTwiceInRepeatedHour = repeats;
        this.zone = zone;
    }

    /// <summary>The normalized Cronos expression, with any macro expanded.</summary>
    internal string Expression { get; }

    internal bool DependsOnJobName { get; private init; }

    /// <summary>Whether the minute or hour field starts with a star. cron calls such a line a wildcard job.</summary>
    internal bool HasWildcardMinuteOrHour =>
        CronFields.SplitOnWhitespace(Text[0] == '@' ? Expression : Text) is [.., var minute, var hour, _, _, _]
        && (minute[0] == '*' || hour[0] == '*');

    internal override string? Fault => zone.Fault;

    private bool SkipsDaylightSavingGap { get; init; }

    public override Schedule WithCronDaylightSaving() =>
        new CronSchedule(Text, TimeZone, Expression, expression, HasWildcardMinuteOrHour, zone)
        {
            DependsOnJobName = DependsOnJobName,
            SkipsDaylightSavingGap = HasWildcardMinuteOrHour,
        };

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after)
    {
        if (Fault is not null)
            return null;
        var second = after.UtcTicks - (after.UtcTicks % TimeSpan.TicksPerSecond);
        var next = zone.IsUtc ? GetNextLocalTicks(second, inclusive: false) : GetNextUtcTicksInZone(second);
        return next is null ? null : new DateTimeOffset(next.Value, TimeSpan.Zero);
    }

    internal override bool HasSameDueTimesAs(Schedule other)
    {
        if (other is not CronSchedule cron || !Equals(other))
            return false;
        return cron.runsTwiceInRepeatedHour == runsTwiceInRepeatedHour
            && cron.SkipsDaylightSavingGap == SkipsDaylightSavingGap
            && cron.expression.Equals(expression);
    }

    internal override int GetDueTimesHashCode() =>
        DependsOnJobName ? HashCode.Combine(Text, expression) : GetHashCode();

    internal static Schedule? Parse(
        string text,
        string expression,
        ScheduleParser.Context context,
        List<Problem> problems
    )
    {
        if (CronFields.Parse(expression, context.Job, problems) is not { } fields)
            return null;

        var spelled = fields.ToString() is var anew && anew != text ? anew : text;
        // Use the upper half of the hash, because the lower half selects the job's partition.
        var cron = fields.HasHashedField
            ? CronExpression.Parse(spelled, fields.Format, (int)(StableHash.Compute(context.Job.ToString()) >> 33))
            : CronExpression.Parse(spelled, fields.Format);
        if (cron.GetNextOccurrence(DateTime.UnixEpoch) is null)
        {
            var message = $"'{text}' would never run: no date matches all of its fields";
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, message, Example));
            return null;
        }

        var spreads = fields.HasHashedField || HashRanges.ContainsHashRange(expression);
        return new CronSchedule(text, context.TimeZone, spelled, cron, fields.RepeatsWithinDay, context.Zone)
        {
            DependsOnJobName = spreads,
        };
    }

    // Walks from one change of the zone's offset to the next. Between changes, local time is UTC plus a constant.
    private long? GetNextUtcTicksInZone(long after)
    {
        var stretch = zone.GetPeriodAt(after);
        var from = after + stretch.OffsetTicks;
        var inclusive = false;
        if (!runsTwiceInRepeatedHour && from < stretch.RepeatedLocalTimeEnd)
        {
            from = stretch.RepeatedLocalTimeEnd;
            inclusive = true;
        }

        while (GetNextLocalTicks(from, inclusive) is { } next)
        {
            if (next < stretch.EndUtcTicks + stretch.OffsetTicks)
                return next - stretch.OffsetTicks;
            if (stretch.EndUtcTicks >= ZoneClock.MaxSupportedTicks)
                return null;

            var following = zone.GetPeriodAt(stretch.EndUtcTicks);
            if (next < stretch.EndUtcTicks + following.OffsetTicks && !SkipsDaylightSavingGap)
                return stretch.EndUtcTicks;

            from = stretch.EndUtcTicks + following.OffsetTicks;
            if (!runsTwiceInRepeatedHour && from < following.RepeatedLocalTimeEnd)
                from = following.RepeatedLocalTimeEnd;
            stretch = following;
            inclusive = true;
        }

        return null;
    }

    // Uses Cronos only as a calendar, by passing it local ticks as if they were UTC.
    private long? GetNextLocalTicks(long ticks, bool inclusive) =>
        ticks > ZoneClock.MaxSupportedTicks
            ? null
            : expression.GetNextOccurrence(new DateTime(Math.Max(ticks, 0), DateTimeKind.Utc), inclusive)?.Ticks;
}
