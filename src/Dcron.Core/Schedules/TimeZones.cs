using System.Collections.Concurrent;
using NodaTime;
using NodaTime.TimeZones;

namespace Dcron.Core.Schedules;

/// <summary>The only source of time zone rules. A zone comes from the system's tzdata, as for <c>date</c>, or else from
/// the bundled database. Each name has one <see cref="ZoneClock"/>, which follows updates.</summary>
public static class TimeZones
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(1);
    private static readonly ConcurrentDictionary<string, ZoneClock> ZonesInUse = new();
    private static int version;

    /// <summary>UTC and the zones of all locations, without aliases, sorted.</summary>
    public static IReadOnlyList<string> Ids =>
        field ??= [
            .. TzdbDateTimeZoneSource
                .Default.ZoneLocations!.Select(place => place.ZoneId)
                .Append("UTC")
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Increases when the rules of a zone in use change.</summary>
    public static int Version => Volatile.Read(ref version);

    internal static IReadOnlyList<string> BundledIds => DateTimeZoneProviders.Tzdb.Ids;

    /// <summary>The zone with exactly this IANA name, or null.</summary>
    public static ZoneClock? Find(string id)
    {
        if (ZonesInUse.TryGetValue(id, out var zone))
            return zone.Fault is null ? zone : null;
        zone = Load(id);
        return zone.Fault is null ? ZonesInUse.GetOrAdd(id, zone) : null;
    }

    /// <summary>Like <see cref="Find"/>, but also accepts the spellings of the operating system.</summary>
    public static ZoneClock? FindForDisplay(string name) =>
        Find(name.Replace("posix/", "", StringComparison.Ordinal))
        ?? Find(
            BundledIds.FirstOrDefault(id => id.Equals(name, StringComparison.OrdinalIgnoreCase))
                ?? WindowsToIana(name)
                ?? ""
        );

    /// <summary>The IANA name of a Windows time zone, or null if it has none.</summary>
    public static string? WindowsToIana(string id) =>
        TzdbDateTimeZoneSource.Default.WindowsToTzdbIds.GetValueOrDefault(id);

    /// <summary>Applies tzdata updates until the timer is disposed. It fires with the housekeeping tick, so it adds no
    /// wake-up.</summary>
    public static ITimer FollowUpdates(TimeProvider clock, Action<string> onChanged) =>
        clock.CreateTimer(_ => Refresh().ForEach(onChanged), null, clock.GetTimeUntilNextTick(), RefreshInterval);

    /// <summary>The zone that stored data names. It has a <see cref="ZoneClock.Fault"/> while it is unknown.</summary>
    internal static ZoneClock GetStored(string? id) => id is null ? ZoneClock.Utc : ZonesInUse.GetOrAdd(id, Load);

    /// <summary>Adds a zone whose file is outside the system's tzdata.</summary>
    internal static ZoneClock Register(string id, string path) => ZonesInUse[id] = new ZoneClock(id, path);

    /// <returns>The zones that changed.</returns>
    internal static List<string> Refresh()
    {
        var changed = ZonesInUse.Where(zone => zone.Value.TryReload()).Select(zone => zone.Key).ToList();
        Interlocked.Add(ref version, changed.Count);
        return changed;
    }

    /// <summary>Reads a zone's current rules, without following updates.</summary>
    internal static ZoneClock Load(string id)
    {
        var folder = Environment.GetEnvironmentVariable("TZDIR") is { Length: > 0 } own ? own : "/usr/share/zoneinfo";
        return new(id, ZoneNames.IsIana(id) && !OperatingSystem.IsWindows() ? Path.Join(folder, id) : null);
    }

    /// <summary>A function from an instant to the zone's UTC offset, both in ticks. Null if no zone has exactly that
    /// name.</summary>
    internal static Func<long, long>? GetBundledOffsetLookup(string id)
    {
        if (!ZoneNames.IsIana(id) || !BundledIds.Contains(id))
            return null;
        var zone = DateTimeZoneProviders.Tzdb[id];
        return utcTicks => zone.GetUtcOffset(Instant.FromUnixTimeTicks(utcTicks - DateTime.UnixEpoch.Ticks)).Ticks;
    }
}
