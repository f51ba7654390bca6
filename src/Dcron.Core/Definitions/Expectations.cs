using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>A job's SLA. A violation raises an alert, but does not affect how the job runs.</summary>
[JobPart]
public sealed record Expectations
{
    public static readonly Expectations None = new();

    /// <summary>The time of day by which the most recent due time must have succeeded.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public TimeOnly? DoneBy { get; init; }

    /// <summary>The time zone of <see cref="DoneBy"/>, or null for the schedule's zone.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public string? TimeZone { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public TimeSpan? StartsWithin { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public RunLength? RunsAtMost { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, SupportsFastPath = true)]
    public RunLength? RunsAtLeast { get; init; }
}

/// <summary>A limit on the duration of an attempt.</summary>
/// <param name="Fixed">Null to derive the limit from the job's recent successful runs.</param>
public sealed record RunLength(TimeSpan? Fixed)
{
    public const string HistoryBasedKeyword = "usual";

    public static readonly RunLength HistoryBased = new(Fixed: null);

    public override string ToString() => Fixed is { } length ? DurationText.Format(length) : HistoryBasedKeyword;
}

/// <summary>A time of day, written <c>06:00</c>.</summary>
public static class DayTime
{
    public static bool TryParse(string text, out TimeOnly time) => TryParse(text, ["H:mm"], out time);

    /// <summary>Refuses <c>24:00</c>, the end of a day, which .NET would read as its start.</summary>
    public static bool TryParse(string text, string[] formats, out TimeOnly time) =>
        TimeOnly.TryParseExact(text, formats, CultureInfo.InvariantCulture, DateTimeStyles.None, out time)
        && !text.StartsWith("24", StringComparison.Ordinal);

    public static string Format(TimeOnly time) => time.ToString("HH:mm", CultureInfo.InvariantCulture);

    /// <summary>The latest instant up to and including now at which the zone's clock reached or skipped this
    /// time.</summary>
    public static DateTimeOffset LastOccurrence(TimeOnly time, string? zone, DateTimeOffset now) =>
        OccurrencesAround(time, zone, now).Last(at => at <= now);

    public static DateTimeOffset NextOccurrence(TimeOnly time, string? zone, DateTimeOffset now) =>
        OccurrencesAround(time, zone, now).First(at => at > now);

    private static IEnumerable<DateTimeOffset> OccurrencesAround(TimeOnly time, string? zone, DateTimeOffset now)
    {
        var clock = TimeZones.GetStored(zone);
        var localTicks = Enumerable.Range(-2, 5).Select(day => now.UtcDateTime.Date.AddDays(day).Ticks + time.Ticks);
        return localTicks.Select(ticks => new DateTimeOffset(clock.ToUtcTicks(ticks), TimeSpan.Zero));
    }
}
