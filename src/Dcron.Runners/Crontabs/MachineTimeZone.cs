using Dcron.Core.Schedules;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Crontabs;

/// <summary>Tracks the machine's time zone from <c>TZ</c>, or else <c>/etc/localtime</c>.</summary>
/// <param name="keepsRuntimeZone">The initial value of <see cref="KeepsRuntimeZone"/>.</param>
internal sealed class MachineTimeZone(CrontabMachine machine, TimeProvider clock, bool keepsRuntimeZone = false)
{
    private readonly string localtimePath = Path.Join(machine.RootDirectory, "etc/localtime");
    private FileStatus? lastLocaltimeStatus;
    private TimeZoneInfo? runtimeZone;
    private int rulesVersion;

    /// <summary>An IANA id, or null for UTC.</summary>
    public string? Id { get; private set; }

    public string? Problem { get; private set; }

    /// <summary>Whether lines stay in <see cref="MachineZone.RuntimeId"/>, where releases up to 0.4.0 ran them, so that
    /// an upgrade does not move them. It ends once that is the machine's zone.</summary>
    public bool KeepsRuntimeZone { get; private set; } = keepsRuntimeZone;

    public void Refresh()
    {
        var hasChanged = HasLocaltimeFileChanged() || rulesVersion != TimeZones.Version;
        if (hasChanged && runtimeZone is not null)
            TimeZoneInfo.ClearCachedData();
        if (!hasChanged && ReferenceEquals(runtimeZone, clock.LocalTimeZone))
            return;
        runtimeZone = clock.LocalTimeZone;
        rulesVersion = TimeZones.Version;

        var zone = MachineZone.Detect(clock, machine.TimeZoneVariable, localtimePath);
        KeepsRuntimeZone &= zone.Id != zone.RuntimeId;
        Id = KeepsRuntimeZone ? zone.RuntimeId : zone.Id;
        Problem = DescribeProblem(zone, Id ?? "UTC");
    }

    private string? DescribeProblem(MachineZone zone, string used)
    {
        if (zone.UnknownName is { } name)
            return $"The machine's time zone '{name}' is unknown, so crontabs use {used}. Set TZ to an IANA name such as Europe/Berlin, and update tzdata";
        var actual = zone.Id ?? "UTC";
        return KeepsRuntimeZone
            ? $"The machine's time zone is {actual}, but crontabs still use {used}, as before the upgrade. "
                + $"To move them, restart the node with TZ={actual} and that zone's tzdata installed. To keep their times, use TZ={used}"
            : null;
    }

    private bool HasLocaltimeFileChanged()
    {
        try
        {
            // Keep the previous status if /etc/localtime is missing, which happens briefly while the file is replaced.
            var before = lastLocaltimeStatus;
            lastLocaltimeStatus = FileStatus.ForPath(localtimePath) ?? lastLocaltimeStatus;
            return lastLocaltimeStatus != before;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
