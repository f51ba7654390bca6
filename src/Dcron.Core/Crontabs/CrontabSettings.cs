using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>The section <c>dcron.crontabs</c>, which reference.conf describes. All paths are absolute.</summary>
public sealed record CrontabSettings
{
    public ImmutableArray<string> SystemPaths { get; init; } = [];

    public string? SpoolDirectory { get; init; }

    /// <summary>The user crontab of <c>dcrond --crontab</c>.</summary>
    public string? StandaloneCrontabPath { get; init; }

    public CronFlavor Flavor { get; init; } = CronFlavor.Debian;

    /// <summary>The detected flavor of the machine's cron, if none is configured and it is not Debian's.</summary>
    public CronFlavor? SuggestedFlavor { get; init; }

    public string OnceGroupName { get; init; } = "";

    public string? SendmailPath { get; init; }

    public bool WatchesAnyCrontab =>
        !SystemPaths.IsEmpty || SpoolDirectory is not null || StandaloneCrontabPath is not null;
}
