using Dcron.Core.Schedules;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>Tracks the machine's time zone from <c>TZ</c>, or else <c>/etc/localtime</c>.</summary>
internal sealed class MachineTimeZone(CrontabMachine machine, TimeProvider clock)
{
    private FileStatus? lastLocaltimeStatus;
    private TimeZoneInfo? zone;

    /// <summary>An IANA id, or null for UTC.</summary>
    public string? Id { get; private set; }

    public string? Problem { get; private set; }

    public void Refresh()
    {
        if (HasLocaltimeFileChanged() && zone is not null)
            TimeZoneInfo.ClearCachedData();
        if (ReferenceEquals(zone, clock.LocalTimeZone))
            return;
        zone = clock.LocalTimeZone;

        // The runtime silently uses UTC for a TZ value that it cannot find. So if the zone looks like UTC, take the
        // name from TZ itself.
        var isUtc =
            zone.BaseUtcOffset == TimeSpan.Zero
            && zone.GetAdjustmentRules().All(rule => rule is { DaylightDelta.Ticks: 0, BaseUtcOffsetDelta.Ticks: 0 });
        var name = isUtc
            ? machine.TimeZoneVariable?.TrimStart(':')
            : zone.Id.Replace("posix/", "", StringComparison.Ordinal);
        var isKnown =
            (isUtc && name is null or "" or "UTC0" or "Etc/UTC" or ['/', ..])
            || ScheduleParser.TryParse("@daily", name, JobId.Parse("job"), out _, out _);
        Id = isKnown && !isUtc ? name : null;
        Problem = isKnown
            ? null
            : $"The machine's time zone '{name}' is unknown, so crontabs use UTC. Set TZ to an IANA name such as Europe/Berlin, and install tzdata";
    }

    private bool HasLocaltimeFileChanged()
    {
        try
        {
            // Keep the previous status if /etc/localtime is missing, which happens briefly while the file is replaced.
            var before = lastLocaltimeStatus;
            lastLocaltimeStatus = FileStatus.ForPath(Path.Join(machine.RootDirectory, "etc/localtime"))
                ?? lastLocaltimeStatus;
            return lastLocaltimeStatus != before;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
