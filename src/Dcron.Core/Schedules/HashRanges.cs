namespace Dcron.Core.Schedules;

/// <summary>Jenkins' <c>H(0-7)</c> and <c>H(0-29)/10</c>. Cronos reads only a plain <c>H</c>, so these become numbers
/// first.</summary>
internal static partial class HashRanges
{
    public static bool ContainsHashRange(string field) => field.Contains("H(", StringComparison.OrdinalIgnoreCase);

    /// <summary>Replaces each hash range in the field with the job's values. Null if a range is invalid.</summary>
    /// <param name="position">The field's index, from 0 (second) to 5 (day of week).</param>
    public static string? ExpandForJob(string field, int position, JobId job)
    {
        // Do not change the hashed string: that would move the due times of stored jobs.
        var hash = StableHash.Compute($"{job}/H{position}");
        var (_, first, last) = CronFields.FieldRanges[position];
        var items = field
            .Split(',')
            .Select(item => ContainsHashRange(item) ? ExpandForJob(item, first, last, hash) : item)
            .ToList();
        return items.Contains(null) ? null : string.Join(',', items);
    }

    private static string? ExpandForJob(string item, int first, int last, ulong hash)
    {
        if (HashRangeRegex().Match(item) is not { Success: true } shape)
            return null;
        if (!CronValues.TryParseValue(shape.Groups["from"].Value, last, out var from))
            return null;
        if (!CronValues.TryParseValue(shape.Groups["to"].Value, last, out var to))
            return null;
        if (from < first || from > to || to > last)
            return null;

        var size = to - from + 1;
        var step = shape.Groups["step"].Success
            ? int.Parse(shape.Groups["step"].Value, CultureInfo.InvariantCulture)
            : size;
        if (step < 1 || step > size)
            return null;
        var start = from + (int)(hash % (ulong)step);
        return step == size ? $"{start}" : $"{start}-{to}/{step}";
    }

    [GeneratedRegex(
        @"^[Hh]\((?<from>\w+)-(?<to>\w+)\)(/(?<step>[0-9]{1,2}))?$",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant,
        Timeout.Infinite
    )]
    private static partial Regex HashRangeRegex();
}
