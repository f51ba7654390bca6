using System.Globalization;
using Dcron.Core.Schedules;

namespace Dcron.Core.Tests.Schedules;

/// <summary>
/// A UTC offset transition from the tz database. All are in the past, so database updates do not change them.
/// </summary>
/// <param name="At">Time of the transition, in UTC.</param>
/// <param name="Before">Offset before the transition.</param>
/// <param name="After">Offset after the transition. Unchanged for control cases without a transition.</param>
internal sealed record ClockChange(string ZoneId, DateTime At, TimeSpan Before, TimeSpan After, string Note)
{
    public static readonly ClockChange[] All =
    [
        Create("America/New_York", "2025-03-09T07:00:00Z", "-05:00", "-04:00", "02:00 becomes 03:00"),
        Create("America/New_York", "2025-11-02T06:00:00Z", "-04:00", "-05:00", "02:00 becomes 01:00"),
        Create("Europe/London", "2025-03-30T01:00:00Z", "00:00", "01:00", "01:00 becomes 02:00"),
        Create("Europe/London", "2025-10-26T01:00:00Z", "01:00", "00:00", "02:00 becomes 01:00"),
        Create("Europe/Dublin", "2025-03-30T01:00:00Z", "00:00", "01:00", "01:00 becomes 02:00"),
        Create(
            "Europe/Dublin",
            "2025-10-26T01:00:00Z",
            "01:00",
            "00:00",
            "02:00 becomes 01:00; the tz database calls winter the exception here"
        ),
        Create("America/Santiago", "2025-04-06T03:00:00Z", "-03:00", "-04:00", "24:00 becomes 23:00"),
        Create("America/Santiago", "2025-09-07T04:00:00Z", "-04:00", "-03:00", "00:00 becomes 01:00"),
        Create("America/Sao_Paulo", "2018-02-18T02:00:00Z", "-02:00", "-03:00", "24:00 becomes 23:00"),
        Create("America/Sao_Paulo", "2018-11-04T03:00:00Z", "-03:00", "-02:00", "00:00 becomes 01:00"),
        Create("Africa/Cairo", "2025-04-24T22:00:00Z", "02:00", "03:00", "00:00 becomes 01:00"),
        Create("Africa/Cairo", "2025-10-30T21:00:00Z", "03:00", "02:00", "24:00 becomes 23:00"),
        Create("Australia/Lord_Howe", "2025-04-05T15:00:00Z", "11:00", "10:30", "02:00 becomes 01:30"),
        Create("Australia/Lord_Howe", "2025-10-04T15:30:00Z", "10:30", "11:00", "02:00 becomes 02:30"),
        Create(
            "Asia/Kathmandu",
            "1985-12-31T18:30:00Z",
            "05:30",
            "05:45",
            "00:00 becomes 00:15, the last change there was"
        ),
        Create("Asia/Kathmandu", "2025-03-09T18:15:00Z", "05:45", "05:45", "no change"),
        Create("Africa/Casablanca", "2025-02-23T02:00:00Z", "01:00", "00:00", "03:00 becomes 02:00 for Ramadan"),
        Create("Africa/Casablanca", "2025-04-06T02:00:00Z", "00:00", "01:00", "02:00 becomes 03:00"),
        Create("Pacific/Apia", "2011-12-30T10:00:00Z", "-10:00", "14:00", "the whole of 30 December is left out"),
        Create("Pacific/Apia", "2012-03-31T14:00:00Z", "14:00", "13:00", "04:00 becomes 03:00"),
        Create("UTC", "2025-03-30T01:00:00Z", "00:00", "00:00", "no change"),
        Create("UTC", "2025-10-26T01:00:00Z", "00:00", "00:00", "no change"),
    ];

    private readonly Func<long, long> offsetLookup = TimeZones.Find(ZoneId)!.OffsetAt;

    public TimeSpan GetUtcOffset(DateTime utc) => new(offsetLookup(utc.Ticks));

    public override string ToString() => $"{ZoneId} {At:yyyy-MM-dd'T'HH:mm:ss'Z'}";

    private static ClockChange Create(string zone, string at, string before, string after, string note) =>
        new(
            zone,
            DateTime.Parse(at, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal),
            TimeSpan.Parse(before),
            TimeSpan.Parse(after),
            note
        );
}
