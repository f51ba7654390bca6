namespace Dcron.Core.Schedules;

/// <summary>Another scheduler's expression in Dcron's syntax.</summary>
/// <param name="Text">Not validated yet. Null if Dcron cannot express the schedule, in which case <see cref="Explanation"/>
/// gives the reason.</param>
internal sealed record Translation(string? Text)
{
    /// <summary>The zone that the expression names, or null for the job's zone.</summary>
    public string? TimeZone { get; init; }

    /// <summary>The year field of the expression, in cron syntax.</summary>
    public string YearField { get; init; } = "*";

    public string? Explanation { get; init; }

    public static Translation Unsupported(string why) => new(Text: null) { Explanation = why };

    /// <param name="fields">Six, with seconds first.</param>
    public static Translation FromFields(string[] fields)
    {
        var spelled = fields.Select(NormalizeField).ToList();
        return new Translation(string.Join(' ', spelled.Skip(spelled[0] == "0" ? 1 : 0)));

        static string NormalizeField(string field, int position) =>
            field == "?" ? "*" : string.Join(',', field.Split(',').Select(item => NormalizeStep(item, position)));
    }

    /// <summary>What to write instead, as in <c>write '0 12 * * *' (every day at 12:00)</c>.</summary>
    /// <returns>False if there is no exact equivalent. The advice is then the reason.</returns>
    public bool TrySuggestEquivalent(string? jobZone, JobId job, out string advice)
    {
        advice = Explanation ?? "";
        if (Text is null)
            return false;
        if (!ScheduleParser.TryParse(Text, TimeZone ?? jobZone, job, out var schedule, out var problems))
        {
            advice = problems.Count > 0 ? problems[0].Message : "it is not valid";
            return false;
        }

        List<string> fields = TimeZone is null ? [] : [$"timezone: {TimeZone}"];
        if (YearField != "*")
        {
            if (ParseYearRange() is not var (first, last))
            {
                advice = $"startsAt and expiresAt can limit a job to one range of years, but not to '{YearField}'";
                return false;
            }

            var zone = ZoneClock.Resolve(schedule.TimeZone, [])!;
            fields.Add($"startsAt: {FormatYearStart(first, zone)}");
            fields.Add($"expiresAt: {FormatYearStart(last + 1, zone)}");
        }

        // Do not describe a schedule with a hash range. Its times depend on the job's name, which is unknown when the
        // advice is for a warning.
        var words = HashRanges.ContainsHashRange(Text) ? "" : $" ({ScheduleDescriber.Describe(schedule).TrimEnd(',')})";
        advice =
            $"write '{Text}'{words}{(fields.Count > 0 ? $" with {ScheduleDescriber.JoinList(fields)}" : "")}{(Explanation is null ? "" : $". {Explanation}")}";
        return true;
    }

    // Cronos needs a start before a step, and rejects a step beyond the field's range, as in 0/60. Crontab syntax also
    // needs the range's end.
    private static string NormalizeStep(string item, int position)
    {
        if (item.Split('/') is not [var range, var by])
            return item;
        if (!int.TryParse(by, NumberStyles.None, CultureInfo.InvariantCulture, out var step))
            return item;
        var (_, first, last) = CronFields.FieldRanges[position];
        if (range.Length == 0)
            range = "*";
        if (step > last)
            return range == "*" ? $"{first}" : range.Split('-')[0];
        if (position < 5 && int.TryParse(range, NumberStyles.None, CultureInfo.InvariantCulture, out var start))
            range = start == first ? "*" : $"{start}-{last}";
        return $"{range}/{by}";
    }

    private (int First, int Last)? ParseYearRange()
    {
        var ends = YearField
            .Split('-')
            .Select(end => int.TryParse(end, NumberStyles.None, CultureInfo.InvariantCulture, out var year) ? year : 0)
            .ToList();
        return ends.Count <= 2 && ends[0] >= 1970 && ends[0] <= ends[^1] && ends[^1] < 9000
            ? (ends[0], ends[^1])
            : null;
    }

    private static string FormatYearStart(int year, ZoneClock zone) =>
        Instants.Format(new DateTimeOffset(zone.ToUtcTicks(new DateTime(year, 1, 1).Ticks), TimeSpan.Zero));
}
