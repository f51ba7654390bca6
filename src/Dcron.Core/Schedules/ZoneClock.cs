using System.Collections.Concurrent;

namespace Dcron.Core.Schedules;

/// <summary>A time zone as a series of periods with a constant offset. It queries the zone only for offsets at UTC
/// instants, which are correct in every zone, unlike the base offset and the invalid and ambiguous times of
/// <see cref="TimeZoneInfo"/>.</summary>
internal sealed class ZoneClock
{
    /// <summary>Two days before the maximum date, so that adding an offset cannot overflow.</summary>
    public static readonly long MaxSupportedTicks = DateTime.MaxValue.Ticks - (2 * TimeSpan.TicksPerDay);

    public static readonly ZoneClock Utc = new(_ => 0);

    private static readonly ConcurrentDictionary<string, ZoneClock> Cache = new();

    private readonly Func<long, long> offsetLookup;
    private readonly ConcurrentDictionary<int, OffsetPeriod[]> periodsByYear = new();
    private OffsetPeriod lastUsedPeriod = new(0, 0, 0, 0);

    private ZoneClock(Func<long, long> offsetAt) => offsetLookup = offsetAt;

    public bool IsUtc => ReferenceEquals(this, Utc);

    /// <summary>Returns null and adds a problem if the zone is unavailable.</summary>
    /// <param name="id">An IANA ID, or null for UTC.</param>
    public static ZoneClock? Resolve(string? id, List<Problem> problems)
    {
        if (id is null)
            return Utc;
        id = id.Trim();
        if (TryFind(id, out var zone))
            return zone;
        problems.Add(ZoneNames.CreateUnknownZoneProblem(id));
        return null;
    }

    public OffsetPeriod GetPeriodAt(long utcTicks)
    {
        var asked = Volatile.Read(ref lastUsedPeriod);
        return utcTicks >= asked.StartUtcTicks && utcTicks < asked.EndUtcTicks ? asked : FindPeriod(utcTicks);
    }

    // This is a separate method, so that the caller does not allocate this method's closure on every call.
    private OffsetPeriod FindPeriod(long utcTicks)
    {
        var year = new DateTime(Math.Clamp(utcTicks, 0, MaxSupportedTicks)).Year;
        var stretches = periodsByYear.GetOrAdd(year, ComputePeriods);
        var found = Array.FindLast(stretches, stretch => stretch.StartUtcTicks <= utcTicks) ?? stretches[0];
        Volatile.Write(ref lastUsedPeriod, found);
        return found;
    }

    /// <summary>The first UTC instant with this local time. If a clock change skips that time, the instant after the
    /// gap.</summary>
    public long ToUtcTicks(long localTicks)
    {
        // Start two days earlier, which exceeds every zone's UTC offset.
        var stretch = GetPeriodAt(Math.Max(localTicks - (2 * TimeSpan.TicksPerDay), 0));
        while (localTicks >= stretch.EndUtcTicks + stretch.OffsetTicks && stretch.EndUtcTicks < MaxSupportedTicks)
            stretch = GetPeriodAt(stretch.EndUtcTicks);
        return Math.Max(localTicks - stretch.OffsetTicks, stretch.StartUtcTicks);
    }

    private static bool TryFind(string id, [NotNullWhen(true)] out ZoneClock? zone)
    {
        if (Cache.TryGetValue(id, out zone))
            return true;
        if (!ZoneNames.IsIana(id))
            return false;
        if (id is "UTC" or "Etc/UTC")
            zone = Utc;
        else if (TimeZones.GetOffsetLookup(id) is { } offsets)
            zone = new ZoneClock(offsets);
        else
            return false;
        zone = Cache.GetOrAdd(id, zone);
        return true;
    }

    private OffsetPeriod[] ComputePeriods(int year)
    {
        var start = new DateTime(year, 1, 1).Ticks;
        var end = year >= new DateTime(MaxSupportedTicks).Year ? MaxSupportedTicks : new DateTime(year + 1, 1, 1).Ticks;

        // Start a day early to detect whether the year begins inside a repeated hour.
        var changes = new List<(long At, long Before, long After)>();
        var from = Math.Max(start - TimeSpan.TicksPerDay, 0);
        for (var day = from; day < end; day += TimeSpan.TicksPerDay)
        {
            var next = Math.Min(day + TimeSpan.TicksPerDay, end - 1);
            if (OffsetAt(day) != OffsetAt(next))
                changes.Add((FindTransition(day, next), OffsetAt(day), OffsetAt(next)));
        }

        var stretches = new List<OffsetPeriod>();
        var repeats = 0L;
        foreach (var (at, before, after) in changes)
        {
            if (at > start)
                stretches.Add(
                    new OffsetPeriod(stretches.Count == 0 ? start : stretches[^1].EndUtcTicks, at, before, repeats)
                );
            repeats = after < before ? at + before : 0;
        }

        var lastStart = stretches.Count == 0 ? start : stretches[^1].EndUtcTicks;
        stretches.Add(new OffsetPeriod(lastStart, end, OffsetAt(end - 1), repeats));
        return [.. stretches];
    }

    private long FindTransition(long low, long high)
    {
        var before = OffsetAt(low);
        while (high - low > TimeSpan.TicksPerSecond)
        {
            var middle = low + ((high - low) / 2 / TimeSpan.TicksPerSecond * TimeSpan.TicksPerSecond);
            if (OffsetAt(middle) == before)
                low = middle;
            else
                high = middle;
        }

        return high;
    }

    private long OffsetAt(long utcTicks) => offsetLookup(utcTicks);

    /// <summary>A period with a constant offset, also split at each new year. All values are in ticks.</summary>
    /// <param name="RepeatedLocalTimeEnd">The local time until which the clock repeats times from before this period, or 0 if
    /// it repeats none.</param>
    public sealed record OffsetPeriod(
        long StartUtcTicks,
        long EndUtcTicks,
        long OffsetTicks,
        long RepeatedLocalTimeEnd
    );
}
