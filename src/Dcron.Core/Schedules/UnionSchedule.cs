namespace Dcron.Core.Schedules;

/// <summary>Schedules joined by <c>|</c>, as in <c>0 4 13 * * | 0 4 * * 5</c>: due whenever any part is, and only once
/// if several are. It expresses a crontab line that restricts both the day of month and the day of week.</summary>
public sealed class UnionSchedule : Schedule
{
    public const char Separator = '|';

    internal UnionSchedule(string text, string? timeZone, ImmutableArray<Schedule> parts)
        : base(text, timeZone) => Parts = parts;

    /// <summary>At least two.</summary>
    public ImmutableArray<Schedule> Parts { get; }

    internal override string? Fault => Parts.FirstOrDefault(part => part.Fault is not null)?.Fault;

    public override Schedule WithCronDaylightSaving() =>
        new UnionSchedule(Text, TimeZone, [.. Parts.Select(part => part.WithCronDaylightSaving())]);

    internal override bool HasSameDueTimesAs(Schedule other) =>
        other is UnionSchedule union
        && Equals(other)
        && Parts.Zip(union.Parts).All(pair => pair.First.HasSameDueTimesAs(pair.Second));

    internal override int GetDueTimesHashCode() =>
        Parts.Aggregate(0, (hash, part) => HashCode.Combine(hash, part.GetDueTimesHashCode()));

    public override DateTimeOffset? GetNextDueTime(DateTimeOffset after)
    {
        DateTimeOffset? first = null;
        foreach (var part in Parts)
        {
            var next = part.GetNextDueTime(after);
            if (next is not null && (first is null || next < first))
                first = next;
        }

        return first;
    }
}
