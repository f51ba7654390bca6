using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>Translates the time fields of a watched line, which must keep the times at which Debian's cron ran it. An
/// import uses <see cref="CrontabTimes"/> directly, which translates what the author probably meant.</summary>
internal static partial class WatchedCrontabTimes
{
    /// <summary>A line that cron accepts but never runs becomes <c>@manually</c>. No note quotes the line.</summary>
    /// <param name="isStrict">False if no cron has read this file, so that <c>L</c>, <c>W</c>, <c>#</c> and <c>?</c>
    /// have Dcron's meaning.</param>
    public static string? ToScheduleText(
        string[] fields,
        JobId job,
        bool isStrict,
        Action<CrontabSeverity, string> notes,
        Action<string>? hints = null
    )
    {
        var normalized = new string[5];
        for (var i = 0; i < 5; i++)
        {
            var isExtension =
                fields[i] is [var first, ..]
                && (!isStrict || first == 'H' || fields[i].Contains('~'))
                && IsValidField(fields[i], i, job);
            if ((isExtension ? fields[i] : NormalizeLikeCron(fields[i], i, notes)) is not { } field)
            {
                var (name, low, high) = CrontabTimes.FieldRanges[i];
                var expected = $"*, numbers from {low} to {high}, ranges, or a step after * or a range";
                notes(CrontabSeverity.Error, $"bad {name.Replace(' ', '-')}: expected {expected}");
                return null;
            }

            normalized[i] = field;
        }

        var hasDayAndMonth = normalized[2].Length > 0 && normalized[3].Length > 0;
        if (hasDayAndMonth && !CrontabTimes.DayOccursInMonth(normalized[2], normalized[3]))
            normalized[2] = "";
        // When both day fields are restricted, either may match. If one matches nothing, only the other applies.
        if (CrontabTimes.RestrictsBothDayFields(fields) && (normalized[2].Length == 0) != (normalized[4].Length == 0))
            normalized[normalized[2].Length == 0 ? 2 : 4] = "*";
        return normalized.Contains("")
            ? ManualSchedule.Keyword
            : CrontabTimes.ToScheduleText(normalized, job, (_, warning) => hints?.Invoke(warning));
    }

    /// <summary>For cronie, writes Sunday at the end of a range as 7, so that <c>mon-sun</c> is not reversed.</summary>
    public static string[] ApplyFlavor(string[] fields, CronFlavor flavor)
    {
        return flavor.HasCronieSyntax
            ? [.. fields[..4], string.Join(',', fields[4].Split(',').Select(Rewrite))]
            : fields;

        static string Rewrite(string item)
        {
            var groups = CronItemPattern().Match(item).Groups;
            var from = CrontabTimes.ParseValue(groups["from"].Value, 4);
            var last = groups["to"];
            return from > 0 && CrontabTimes.ParseValue(last.Value, 4) == 0
                ? $"{from}-7{item[(last.Index + last.Length)..]}"
                : item;
        }
    }

    private static bool IsValidField(string field, int index, JobId job)
    {
        string[] alone = ["*", "*", "*", "*", "*"];
        alone[index] = field;
        return !field.Contains(UnionSchedule.Separator)
            && ScheduleParser.TryParse(CrontabTimes.ToScheduleText(alone, job, (_, _) => { }), null, job, out _, out _);
    }

    /// <summary>Removes the parts of a field that cron ignores. Empty if it matches nothing, and null if cron rejects
    /// it.</summary>
    private static string? NormalizeLikeCron(string field, int index, Action<CrontabSeverity, string> notes)
    {
        var (name, low, high) = CrontabTimes.FieldRanges[index];
        var items = new List<string>();
        foreach (var item in field.Split(','))
        {
            if (CronItemPattern().Match(item) is not { Success: true } shape)
                return null;
            var first = shape.Groups["from"];
            var last = shape.Groups["to"];
            var step = shape.Groups["step"];
            var from = first.Success ? CrontabTimes.ParseValue(first.Value, index) : low;
            var to =
                last.Success ? CrontabTimes.ParseValue(last.Value, index)
                : first.Success ? from
                : high;
            if (!(from >= low && from <= high && to >= low && to <= high))
                return null;
            var stride = 1;
            if (step.Success && !int.TryParse(step.Value, NumberStyles.None, CultureInfo.InvariantCulture, out stride))
                return null;
            if (stride == 0 || (step.Success && first.Success && !last.Success))
                return null;

            var range =
                first.Success
                    ? TrimZeroPadding(first.Value, from) + (last.Success ? $"-{TrimZeroPadding(last.Value, to)}" : "")
                : field[0] == '*' ? "*"
                : $"{low}-{high}";
            if (from <= to)
                items.Add(step.Success ? $"{range}/{stride}" : range);
            else
                notes(
                    CrontabSeverity.Warning,
                    $"the {name} range {from}-{to} is reversed and matches nothing, as in cron; "
                        + $"write {from}-{high},{low}-{to}"
                );

            if (shape.Length == item.Length)
                continue;
            var warning = $"the end of the {name} field is not cron syntax and is ignored, as in cron; remove it";
            notes(CrontabSeverity.Warning, warning);
            break;
        }

        return string.Join(',', items);

        // Removes leading zeros from a longer number, because the Cronos parser reads at most two digits.
        static string TrimZeroPadding(string text, int? value) => text is ['0', _, _, ..] ? $"{value}" : text;
    }

    [GeneratedRegex(
        @"^(\*|(?<from>[0-9A-Za-z]+)(-(?<to>[0-9A-Za-z]*))?)(/(?<step>[0-9A-Za-z]*))?",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex CronItemPattern();
}
