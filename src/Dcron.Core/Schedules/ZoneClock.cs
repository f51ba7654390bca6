using System.Collections.Concurrent;

namespace Dcron.Core.Schedules;

/// <summary>A time zone as a series of periods with a constant offset. Get one from <see cref="TimeZones"/>, which
/// replaces its rules when tzdata changes. Thread-safe.</summary>
public sealed class ZoneClock
{
    /// <summary>Two days before the maximum date, so that adding an offset cannot overflow.</summary>
    internal static readonly long MaxSupportedTicks = DateTime.MaxValue.Ticks - (2 * TimeSpan.TicksPerDay);

    public static readonly ZoneClock Utc = new("UTC", null);

    private const int MaxDisplayOffsetMinutes = 14 * 60;

    private readonly string? path;
    private volatile Rules rules;

    internal ZoneClock(string id, string? file)
    {
        Id = id;
        // UTC is never read from its file, which a mount over the link /etc/localtime replaces.
        IsUtc =
            (id.StartsWith("Etc/", StringComparison.Ordinal) ? id[4..] : id) is "UTC" or "UCT" or "Universal" or "Zulu";
        path = IsUtc ? null : file;
        rules = new(_ => 0);
        if (!IsUtc && !TryReload())
            rules = TimeZones.GetBundledOffsetLookup(id) is { } bundled
                ? new(bundled)
                : new(_ => 0) { Fault = $"time zone '{id}' is not installed" };
    }

    public string Id { get; }

    internal bool IsUtc { get; }

    /// <summary>Why the zone has no rules, or null. A zone that has rules never loses them.</summary>
    internal string? Fault => rules.Fault;

    /// <summary>Null unless the rules are from the system's tzdata.</summary>
    internal ZoneFile? SourceFile => rules.SourceFile;

    /// <summary>Whether the zone's file is missing from tzdata. False on Windows, which has no such files.</summary>
    internal bool IsMissingFromSystem => path is not null && SourceFile is null;

    /// <summary>The offset in whole minutes, as <see cref="DateTimeOffset"/> requires.</summary>
    public TimeSpan GetUtcOffset(DateTimeOffset at) =>
        TimeSpan.FromMinutes(
            Math.Clamp(
                OffsetAt(at.UtcTicks) / TimeSpan.TicksPerMinute,
                -MaxDisplayOffsetMinutes,
                MaxDisplayOffsetMinutes
            )
        );

    /// <summary>The offset of a local time. A skipped or repeated time counts as standard time.</summary>
    public TimeSpan GetUtcOffset(DateTime local)
    {
        var before = GetOffsetNear(local.Ticks - TimeSpan.TicksPerDay);
        var after = GetOffsetNear(local.Ticks + TimeSpan.TicksPerDay);
        var (standard, daylight) = before < after ? (before, after) : (after, before);
        return Fits(daylight) && !Fits(standard) ? daylight : standard;

        bool Fits(TimeSpan offset) => GetOffsetNear(local.Ticks - offset.Ticks) == offset;

        TimeSpan GetOffsetNear(long ticks) =>
            GetUtcOffset(new DateTimeOffset(Math.Clamp(ticks, 0, MaxSupportedTicks), TimeSpan.Zero));
    }

    public DateTimeOffset ToLocal(DateTimeOffset at) =>
        at.UtcTicks < TimeSpan.TicksPerDay || at.UtcTicks > MaxSupportedTicks ? at : at.ToOffset(GetUtcOffset(at));

    /// <summary>Returns whether the rules changed. They stay while the file is missing or damaged, as during an
    /// update.</summary>
    internal bool TryReload()
    {
        if (ZoneFile.Read(path) is not { } file || file.HasSameContentAs(SourceFile))
            return false;
        rules = new(file.GetOffsetTicks) { SourceFile = file };
        return true;
    }

    /// <summary>Returns null and adds a problem if the zone is unavailable.</summary>
    /// <param name="id">An IANA ID, or null for UTC.</param>
    internal static ZoneClock? Resolve(string? id, List<Problem> problems)
    {
        if (id is null)
            return Utc;
        id = id.Trim();
        if (TimeZones.Find(id) is { } zone)
            return zone;
        problems.Add(ZoneNames.CreateUnknownZoneProblem(id));
        return null;
    }

    internal OffsetPeriod GetPeriodAt(long utcTicks)
    {
        var asked = rules.LastUsedPeriod;
        return utcTicks >= asked.StartUtcTicks && utcTicks < asked.EndUtcTicks ? asked : FindPeriod(utcTicks);
    }

    // This is a separate method, so that the caller does not allocate this method's closure on every call.
    private OffsetPeriod FindPeriod(long utcTicks)
    {
        var year = new DateTime(Math.Clamp(utcTicks, 0, MaxSupportedTicks)).Year;
        var current = rules;
        var stretches = current.PeriodsByYear.GetOrAdd(year, ComputePeriods);
        var found = Array.FindLast(stretches, stretch => stretch.StartUtcTicks <= utcTicks) ?? stretches[0];
        current.LastUsedPeriod = found;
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

    internal long OffsetAt(long utcTicks) => rules.OffsetLookup(utcTicks);

    // The caches belong to the rules, so that one assignment replaces both.
    private sealed class Rules(Func<long, long> offsetLookup)
    {
        public Func<long, long> OffsetLookup => offsetLookup;
        public ZoneFile? SourceFile { get; init; }
        public string? Fault { get; init; }
        public ConcurrentDictionary<int, OffsetPeriod[]> PeriodsByYear { get; } = new();
        public OffsetPeriod LastUsedPeriod { get; set; } = new(0, 0, 0, 0);
    }

    /// <summary>A period with a constant offset, also split at each new year. All values are in ticks.</summary>
    /// <param name="RepeatedLocalTimeEnd">The local time until which the clock repeats times from before this period, or 0 if
    /// it repeats none.</param>
    internal sealed record OffsetPeriod(
        long StartUtcTicks,
        long EndUtcTicks,
        long OffsetTicks,
        long RepeatedLocalTimeEnd
    );
}
