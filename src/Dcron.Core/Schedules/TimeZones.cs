using System.Collections.Concurrent;
using NodaTime;
using NodaTime.TimeZones;

namespace Dcron.Core.Schedules;

/// <summary>
/// The time zones of IANA. Their rules are those of the system, but for Windows, which has others under names of its own: there they come with Dcron,
/// so that a due time is the same on every node.
/// </summary>
public static class TimeZones
{
    // Not read before somebody asks: a command line is to start fast.
    private static readonly Lazy<IReadOnlyList<string>> AllIds = new(() =>
        [.. (OperatingSystem.IsWindows() ? Carried.Ids : TimeZoneInfo.GetSystemTimeZones().Select(zone => zone.Id)).Where(ZoneNames.IsIana).Order(StringComparer.Ordinal)]);

    private static readonly ConcurrentDictionary<string, TimeZoneInfo> Renamed = new();

    /// <summary>All that can be asked for, in order.</summary>
    public static IReadOnlyList<string> Ids => AllIds.Value;

    private static IDateTimeZoneProvider Carried => DateTimeZoneProviders.Tzdb;

    /// <summary>The zone, to show times in; null: there is none of that name.</summary>
    public static TimeZoneInfo? Find(string id) => OperatingSystem.IsWindows() ? OnWindows(id) : OfSystem(id);

    /// <summary>IANA's name of a zone of Windows; null: it has none.</summary>
    public static string? OfWindows(string id) => TzdbDateTimeZoneSource.Default.WindowsToTzdbIds.GetValueOrDefault(id);

    /// <summary>How far the zone is from UTC at an instant, both in ticks; null: there is no zone of exactly that name.</summary>
    internal static Func<long, long>? OffsetsOf(string id) => OperatingSystem.IsWindows() ? CarriedOffsetsOf(id) : SystemOffsetsOf(id);

    internal static Func<long, long>? CarriedOffsetsOf(string id)
    {
        if (!Carried.Ids.Contains(id)) return null;
        var zone = Carried[id];
        return utcTicks => zone.GetUtcOffset(Instant.FromUnixTimeTicks(utcTicks - DateTime.UnixEpoch.Ticks)).Ticks;
    }

    internal static Func<long, long>? SystemOffsetsOf(string id)
    {
        // Whether another spelling such as "europe/berlin" is found depends on the file system and on what was looked up before.
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) || zone.Id != id) return null;
        return utcTicks => zone.GetUtcOffset(new DateTime(utcTicks, DateTimeKind.Utc)).Ticks;
    }

    private static TimeZoneInfo? OfSystem(string id) => TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone) ? zone : null;

    // Under the name that was asked for, since that is shown.
    private static TimeZoneInfo? OnWindows(string id) =>
        TzdbDateTimeZoneSource.Default.TzdbToWindowsIds.TryGetValue(id, out var name) && OfSystem(name) is { } zone
            ? Renamed.GetOrAdd(id, _ => TimeZoneInfo.CreateCustomTimeZone(id, zone.BaseUtcOffset, id, id, id, zone.GetAdjustmentRules()))
            : OfSystem(id);
}
