using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Crontabs;

/// <summary>The time zone that this machine's cron uses.</summary>
internal static class LocalZone
{
    /// <returns>An IANA ID, or null for UTC.</returns>
    /// <exception cref="Failure">The machine's zone has no IANA id.</exception>
    public static string? FindIanaId(Terminal terminal)
    {
        var zone = terminal.DetectTimeZone();
        if (zone is { Id: null, UnknownName: { } name } && !terminal.Clock.LocalTimeZone.HasSameRules(TimeZoneInfo.Utc))
            throw Failure.CreateUsageError(
                $"The local time zone '{name}' has no IANA name. Specify one, for example --timezone Europe/Berlin"
            );
        return zone.Id;
    }
}
