using System.Globalization;
using Dcron.Core.Schedules;

namespace Dcron.Core.Definitions;

/// <summary>What is expected of a job. It changes nothing about how the job runs: somebody is told when it is not met.</summary>
[JobPart]
public sealed record Expectations
{
    public static readonly Expectations None = new();

    /// <summary>By this time of day the last due time before it has succeeded.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public TimeOnly? DoneBy { get; init; }

    /// <summary>In which <see cref="DoneBy"/> is read; null: that of the schedule.</summary>
    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public string? TimeZone { get; init; }

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public TimeSpan? StartsWithin { get; init; }

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public RunLength? RunsAtMost { get; init; }

    [JobField(Secrecy.Public, OnEdit.Keep, FastPath = true)]
    public RunLength? RunsAtLeast { get; init; }
}

/// <summary>A bound for how long an attempt runs.</summary>
/// <param name="Fixed">Null: it is learnt from the job's last successes.</param>
public sealed record RunLength(TimeSpan? Fixed)
{
    public const string UsualWord = "usual";

    public static readonly RunLength Usual = new(Fixed: null);

    public override string ToString() => Fixed is { } length ? DurationText.Format(length) : UsualWord;
}

/// <summary>A time of day, written <c>06:00</c>.</summary>
public static class DayTime
{
    public static bool TryParse(string text, out TimeOnly time) =>
        TimeOnly.TryParseExact(text, "H:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out time);

    public static string Text(TimeOnly time) => time.ToString("HH:mm", CultureInfo.InvariantCulture);

    /// <summary>When the zone's clock last reached this time, or jumped over it; that may be now.</summary>
    public static DateTimeOffset Last(TimeOnly time, string? zone, DateTimeOffset now) => Around(time, zone, now).Last(at => at <= now);

    public static DateTimeOffset Next(TimeOnly time, string? zone, DateTimeOffset now) => Around(time, zone, now).First(at => at > now);

    private static IEnumerable<DateTimeOffset> Around(TimeOnly time, string? zone, DateTimeOffset now)
    {
        var clock = ZoneClock.Read(zone, []) ?? ZoneClock.Utc;
        return Enumerable.Range(-2, 5).Select(day => new DateTimeOffset(clock.FirstTickOf(now.UtcDateTime.Date.AddDays(day).Ticks + time.Ticks), default));
    }
}
