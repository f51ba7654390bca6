using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Schedules;

namespace Dcron.Cli.Crontabs;

/// <summary>The time zone that this machine's cron uses.</summary>
internal static class LocalZone
{
    /// <returns>An IANA ID, or null for UTC.</returns>
    /// <exception cref="Failure">The machine's zone has no IANA id.</exception>
    public static string? FindIanaId(Terminal terminal)
    {
        var zone = terminal.Clock.LocalTimeZone;
        if (zone.HasSameRules(TimeZoneInfo.Utc))
            return null;
        if (zone.HasIanaId && TimeZones.Find(zone.Id) is not null)
            return zone.Id;
        return TimeZones.WindowsToIana(zone.Id)
            ?? throw Failure.CreateUsageError(
                $"The local time zone '{zone.Id}' has no IANA name. Specify one, for example --timezone Europe/Berlin"
            );
    }
}
