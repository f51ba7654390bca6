using Cronos;

namespace Dcron.Core.Schedules;

/// <summary>The fields of one cron expression, normalized to the syntax of Cronos.</summary>
internal sealed class CronFields
{
    public static readonly ImmutableArray<(string Name, int First, int Last)> FieldRanges =
    [
        ("second", 0, 59),
        ("minute", 0, 59),
        ("hour", 0, 23),
        ("day of month", 1, 31),
        ("month", 1, 12),
        ("day of week", 0, 7),
    ];

    private readonly string[] fields;

    private CronFields(string[] fields) => this.fields = fields;

    public CronFormat Format => fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;

    public bool HasHashedField => fields.Any(each => each[0] == 'H');

    /// <summary>Whether the expression repeats within a day (a star, range or step in the hour, minute or second),
    /// rather than naming fixed times. The two behave differently when clocks are set back.</summary>
    public bool RepeatsWithinDay => fields.SkipLast(3).Any(each => each.AsSpan().IndexOfAny("*?-/") >= 0);

    public override string ToString() => string.Join(' ', fields);

    public static string[] SplitOnWhitespace(string text) =>
        text.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A schedule text that is due when either the day of month or the day of week matches.</summary>
    public static string BuildUnionOfDayFields(string[] fields) =>
        string.Join(
            ' ',
            [.. fields[..^1], "*", $"{UnionSchedule.Separator}", .. fields[..^3], "*", fields[^2], fields[^1]]
        );

    /// <summary>Returns null if Cronos rejects the expression, and adds a problem for each invalid field.</summary>
    public static CronFields? Parse(string text, JobId job, List<Problem> problems)
    {
        var given = SplitOnWhitespace(text);
        if (given.Length is not (5 or 6) || CronHints.LooksLikePlainEnglish(text))
        {
            AddProblem(DescribeInvalidExpression(text, given.Length));
            return null;
        }

        var first = 6 - given.Length;
        var spelled = new CronFields([.. given.Select((each, i) => NormalizeField(each, first + i, job))]);
        if (CronExpression.TryParse(spelled.ToString(), spelled.Format, 0, out _))
            return spelled;

        // Check the fields separately, so that every invalid one is reported.
        for (var i = 0; i < given.Length; i++)
        {
            if (ValidateField(given.Length, i, spelled.fields[i]) is not { } wrong)
                continue;
            wrong = CronHints.ForOversizedStep(given[i], first + i) ?? wrong;
            AddProblem($"'{given[i]}' is not a valid {FieldRanges[first + i].Name}: {wrong}");
        }

        return null;

        void AddProblem(string message) =>
            problems.Add(new Problem(ScheduleParser.ScheduleFieldName, message, CronSchedule.Example));
    }

    // Cronos accepts neither a star inside a list nor a lower-case h. '~' is Dcron's alias for H.
    private static string NormalizeField(string field, int position, JobId job)
    {
        if (HashRanges.ContainsHashRange(field))
            field = HashRanges.ExpandForJob(field, position, job) ?? field;
        if (field is "~" or "h")
            return "H";
        if (field.StartsWith("~/", StringComparison.Ordinal) || field.StartsWith("h/", StringComparison.Ordinal))
            return "H" + field[1..];
        if (!field.Contains(','))
            return field;
        var all = $"{FieldRanges[position].First}-{FieldRanges[position].Last}";
        string ExpandStar(string item) =>
            item == "*" || item.StartsWith("*/", StringComparison.Ordinal) ? all + item[1..] : item;
        return string.Join(',', field.Split(',').Select(ExpandStar));
    }

    private static string? ValidateField(int count, int index, string field)
    {
        if (field.Length > 1 && field.AsSpan(1).Contains('~'))
            return "random ranges are not supported; use H or H(a-b) to derive a value from the job name";
        var (_, first, last) = FieldRanges[6 - count + index];
        if (HashRanges.ContainsHashRange(field))
            return $"expected H(a-b) or H(a-b)/n, with an ascending range within {first}-{last} and a step that fits in it";

        var alone = Enumerable.Repeat("*", count).ToArray();
        alone[index] = field;
        try
        {
            var format = count == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            CronExpression.Parse(string.Join(' ', alone), format, 0);
            return null;
        }
        catch (CronFormatException refused)
        {
            return ExtractParseErrorReason(refused.Message);
        }
    }

    // Extracts the reason from a Cronos message such as "The given cron expression has an invalid format. Minutes:
    // Value must be a number between 0 and 59 (all inclusive)."
    private static string ExtractParseErrorReason(string message)
    {
        var start = message.IndexOf(": ", StringComparison.Ordinal);
        var reason = message[(start + 2)..].TrimEnd('.').Replace(" (all inclusive)", "", StringComparison.Ordinal);
        return char.ToLowerInvariant(reason[0]) + reason[1..];
    }

    private static string DescribeInvalidExpression(string text, int count)
    {
        if (count is 5 or 6)
            return $"'{text}' is not a valid cron expression{CronHints.ForExpression(text)}";
        var fields = DisplayText.Pluralize(count, "field");
        var hint =
            count == 7
                ? "; a year field is not supported, so use startsAt and expiresAt"
                : CronHints.ForExpression(text);
        return $"'{text}' has {fields}; a cron expression has 5 (minute, hour, day of month, month, day of week) or 6 (seconds first){hint}";
    }
}
