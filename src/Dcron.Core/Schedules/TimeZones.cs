using System.Collections.Concurrent;
using NodaTime;
using NodaTime.TimeZones;

namespace Dcron.Core.Schedules;

/// <summary>IANA time zones. The rules come from the operating system, except on Windows, whose names and rules differ.
/// There Dcron uses a bundled database, so that due times are the same on every node.</summary>
public static class TimeZones
{
    // Loaded lazily, so that the CLI starts fast.
    private static readonly Lazy<IReadOnlyList<string>> LazyIds = new(() =>
    {
        var ids = OperatingSystem.IsWindows() ? BundledZones.Ids : TimeZoneInfo.GetSystemTimeZones().Select(z => z.Id);
        return [.. ids.Where(ZoneNames.IsIana).Order(StringComparer.Ordinal)];
    });

    private static readonly ConcurrentDictionary<string, TimeZoneInfo> WindowsZonesByIanaId = new();

    /// <summary>All available zone IDs, sorted.</summary>
    public static IReadOnlyList<string> Ids => LazyIds.Value;

    private static IDateTimeZoneProvider BundledZones => DateTimeZoneProviders.Tzdb;

    /// <summary>The zone for displaying times, or null if the name is unknown.</summary>
    public static TimeZoneInfo? Find(string id) => OperatingSystem.IsWindows() ? FindOnWindows(id) : FindSystemZone(id);

    /// <summary>The IANA name of a Windows time zone, or null if it has none.</summary>
    public static string? WindowsToIana(string id) =>
        TzdbDateTimeZoneSource.Default.WindowsToTzdbIds.GetValueOrDefault(id);

    /// <summary>A function from an instant to the zone's UTC offset, both in ticks. Null if no zone has exactly that
    /// name.</summary>
    internal static Func<long, long>? GetOffsetLookup(string id) =>
        OperatingSystem.IsWindows() ? GetBundledOffsetLookup(id) : GetSystemOffsetLookup(id);

    internal static Func<long, long>? GetBundledOffsetLookup(string id)
    {
        if (!BundledZones.Ids.Contains(id))
            return null;
        var zone = BundledZones[id];
        return utcTicks => zone.GetUtcOffset(Instant.FromUnixTimeTicks(utcTicks - DateTime.UnixEpoch.Ticks)).Ticks;
    }

    internal static Func<long, long>? GetSystemOffsetLookup(string id)
    {
        // Require the exact ID: whether "europe/berlin" is found depends on the file system and on earlier lookups.
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) || zone.Id != id)
            return null;
        return utcTicks => zone.GetUtcOffset(new DateTime(utcTicks, DateTimeKind.Utc)).Ticks;
    }

    private static TimeZoneInfo? FindSystemZone(string id) =>
        TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) ? zone : null;

    // The zone keeps the requested IANA name, because that name is displayed.
    private static TimeZoneInfo? FindOnWindows(string id) =>
        TzdbDateTimeZoneSource.Default.TzdbToWindowsIds.TryGetValue(id, out var name)
        && FindSystemZone(name) is { } zone
            ? WindowsZonesByIanaId.GetOrAdd(id, _ =>
                TimeZoneInfo.CreateCustomTimeZone(id, zone.BaseUtcOffset, id, id, id, zone.GetAdjustmentRules())
            )
            : FindSystemZone(id);
}
