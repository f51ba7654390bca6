using Dcron.Core.Schedules;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>Tracks the machine's time zone from <c>TZ</c>, or else <c>/etc/localtime</c>.</summary>
internal sealed class MachineZone(CrontabMachine machine, TimeProvider clock)
{
    private FileStatus? seen;
    private TimeZoneInfo? zone;

    /// <summary>An IANA id, or null for UTC.</summary>
    public string? Id { get; private set; }

    public string? Problem { get; private set; }

    public void Refresh()
    {
        if (HasFileChanged() && zone is not null)
            TimeZoneInfo.ClearCachedData();
        if (ReferenceEquals(zone, clock.LocalTimeZone))
            return;
        zone = clock.LocalTimeZone;

        // The runtime silently uses UTC for a TZ that it cannot find.
        var isUtc =
            zone.BaseUtcOffset == TimeSpan.Zero
            && zone.GetAdjustmentRules().All(rule => rule is { DaylightDelta.Ticks: 0, BaseUtcOffsetDelta.Ticks: 0 });
        var name = isUtc
            ? machine.ZoneVariable?.TrimStart(':')
            : zone.Id.Replace("posix/", "", StringComparison.Ordinal);
        var isKnown =
            (isUtc && name is null or "" or "UTC0" or "Etc/UTC" or ['/', ..])
            || ScheduleParser.TryParse("@daily", name, JobId.Of("job"), out _, out _);
        Id = isKnown && !isUtc ? name : null;
        Problem = isKnown
            ? null
            : $"The machine's time zone '{name}' is unknown, so crontabs use UTC. Set TZ to an IANA name such as Europe/Berlin, and install tzdata";
    }

    private bool HasFileChanged()
    {
        try
        {
            // The file is briefly missing while it is replaced.
            var before = seen;
            seen = FileStatus.ForPath(Path.Join(machine.Root, "etc/localtime")) ?? seen;
            return seen != before;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
