namespace Dcron.Core.Schedules;

/// <summary>The machine's time zone, from <c>TZ</c> or else the content of <c>/etc/localtime</c>.</summary>
/// <param name="Id">An IANA ID. Null for UTC, and for an unknown zone.</param>
public sealed record MachineZone(string? Id)
{
    private const int ComparedHours = 366 * 24;

    /// <summary>The zone that the runtime names, or null for UTC. It is wrong if a file is mounted over the link
    /// <c>/etc/localtime</c>, or if tzdata lacks the zone.</summary>
    public string? RuntimeId { get; private init; }

    /// <summary>The name or file of the machine's zone if no IANA zone has its rules. <see cref="Id"/> is then the
    /// closest match.</summary>
    public string? UnknownName { get; private init; }

    /// <param name="variable">The value of <c>TZ</c>.</param>
    /// <param name="localTimeFile">Null if the system has no such file. The clock's zone then decides.</param>
    public static MachineZone Detect(TimeProvider clock, string? variable, string? localTimeFile)
    {
        var runtime = FromRuntime(clock.LocalTimeZone);
        var now = clock.GetUtcNow();
        var found = (localTimeFile is null ? "" : variable?.TrimStart(':') ?? localTimeFile) switch
        {
            "" or "UTC0" => runtime,
            var path when Path.IsPathRooted(path) => FromFile(path, runtime, now),
            var name => runtime.Id is null ? FromName(name, now) : runtime,
        };
        return found with { RuntimeId = runtime.Id };
    }

    private static MachineZone FromRuntime(TimeZoneInfo zone)
    {
        var rules = zone.GetAdjustmentRules();
        if (
            zone.BaseUtcOffset == TimeSpan.Zero
            && rules.All(rule => rule is { DaylightDelta.Ticks: 0, BaseUtcOffsetDelta.Ticks: 0 })
        )
            return new(Id: null);
        return TimeZones.FindForDisplay(zone.Id) is { } known ? new(known.Id) : Unknown(zone.Id);
    }

    private static MachineZone FromName(string name, DateTimeOffset now) =>
        TimeZones.Find(name.Replace("posix/", "", StringComparison.Ordinal)) is { } zone
            ? new(CountMatchingHours(zone, _ => 0, now) == ComparedHours ? null : zone.Id)
            : Unknown(name);

    private static MachineZone FromFile(string path, MachineZone runtime, DateTimeOffset now)
    {
        if (ZoneFile.Read(path) is not { } file)
            return new FileInfo(path).LinkTarget?.Split("zoneinfo/") is [_, var name] ? FromName(name, now) : runtime;
        if (CountMatchingHours(TimeZones.Load(runtime.Id ?? "UTC"), file.GetOffsetTicks, now) == ComparedHours)
            return new(runtime.Id);

        // The file holds no name, and may come from another tzdata release.
        var best = TimeZones
            .Ids.Union(TimeZones.BundledIds.Where(ZoneNames.IsIana))
            .Select(TimeZones.Load)
            .GroupBy(zone => CountMatchingHours(zone, file.GetOffsetTicks, now))
            .MaxBy(zones => zones.Key)!;
        if (best.Key == 0)
            return Unknown(path);
        var pastWeeks = Enumerable.Range(0, 50 * 52).Select(week => now.AddDays(-7 * week).UtcTicks);
        var closest = best.FirstOrDefault(zone => file.HasSameContentAs(zone.SourceFile))
            ?? best.MaxBy(zone => pastWeeks.Count(at => zone.OffsetAt(at) == file.GetOffsetTicks(at)))!;
        return new(closest.Id) { UnknownName = best.Key == ComparedHours ? null : path };
    }

    private static MachineZone Unknown(string name) => new(Id: null) { UnknownName = name };

    private static int CountMatchingHours(ZoneClock zone, Func<long, long> getOffset, DateTimeOffset from) =>
        Enumerable
            .Range(0, ComparedHours)
            .Select(hour => from.UtcTicks + (hour * TimeSpan.TicksPerHour))
            .TakeWhile(at => zone.OffsetAt(at) == getOffset(at))
            .Count();
}
